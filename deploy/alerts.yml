# Prometheus alerting rules. See deploy/docs/monitoring.md for setup. The `row` annotation names the row of deploy/docs/troubleshooting.md
# that explains the alert. Severity is critical if messages are lost or delayed, and warning if the problem can wait until morning.
groups:
  - name: session-manager
    rules:
      - alert: SessionManagerDown
        expr: up{job="session-manager"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is down"
          row: Node is down
      - alert: SessionManagerNotReady
        expr: session_manager_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          row: Node is not ready
      - alert: SessionManagerStoreReadOnly
        expr: session_manager_store_writable == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot write to the database, so it cannot send messages"
          row: Database rejects writes
      - alert: SessionManagerWithoutEtcd
        expr: session_manager_riding == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach etcd, so it cannot take over accounts from a failed node"
          row: etcd is unreachable
      - alert: SessionManagerWhatsAppUnreachable
        expr: session_manager_whatsapp_reachable == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach WhatsApp"
          row: WhatsApp is unreachable
      - alert: SessionManagerCutOff
        expr: session_manager_cut_off == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.from }}; other nodes have taken over its accounts"
          row: Node state is `cutoff`
      # The database and WhatsApp have their own alerts, and different flags may be intended. The rule looks back instead of waiting,
      # because a node that keeps crashing is never up for long.
      - alert: SessionManagerHealthCheckFailing
        expr: max_over_time(session_manager_health_check_failing{check!~"store|whatsapp|flags"}[5m]) == 1
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has failed its {{ $labels.check }} check; run session-manager status"
          row: Node fails a health check
      - alert: SessionManagerDiskFills
        expr: session_manager_disk_free_bytes < 2e9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B free for its {{ $labels.directory }} directory"
          row: Disk is almost full
      # A burst of traffic can put the cleanup behind for some hours, a week later.
      - alert: SessionManagerCleanupBehind
        expr: max by (job, table) (session_manager_cleanup_behind_seconds) > 6 * 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The cleanup of {{ $labels.table }} is {{ $value | humanizeDuration }} behind, so the database is growing"
          row: Cleanup is behind
      - alert: SessionManagerCertificateEnds
        expr: session_manager_certificate_expires_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.port }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
          row: Certificate expires soon
      - alert: SessionManagerBackupFailing
        expr: session_manager_backup_failing == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The backup of {{ $labels.instance }} is old or has failed its check; run session-manager status"
          row: Backup is failing

      # Ten minutes leave time for a reboot.
      - alert: SessionManagerRedundancyLost
        expr: count by (job) (session_manager_survives_machine_loss == 0 and session_manager_redundancy_expected == 1) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The cluster would not survive the loss of a machine; run session-manager status"
          row: Redundancy is lost
      - alert: SessionManagerAsynchronousReplication
        expr: >-
          max by (job) (session_manager_redundancy_problems{kind="asynchronous"}) > 0 and
          max by (job) (session_manager_redundancy_expected) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Postgres replicates asynchronously, so a failover can lose messages and encryption keys"
          row: Postgres replicates asynchronously
      - alert: SessionManagerTwoPrimaries
        expr: >-
          max by (job) (session_manager_redundancy_problems{kind="primaries"}) > 0 and
          max by (job) (session_manager_redundancy_expected) == 1
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Two Postgres hosts accept writes"
          row: Two Postgres hosts accept writes

      - alert: SessionManagerAccountsWithoutOwner
        expr: max by (job) (session_manager_clientes_unowned) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Linked accounts that no node is running: {{ $value }}"
          row: Account has no owner
      # A node has no series for READY until its first account connects.
      - alert: SessionManagerAccountsNotReady
        expr: >-
          1 - (sum by (job) (session_manager_sessions{state="READY"}) or 0 * max by (job) (session_manager_accounts_expected))
          / (max by (job) (session_manager_accounts_expected) > 0) > 0.25
        for: 10m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the accounts that should be running are not READY"
          row: Many accounts are not ready
      - alert: SessionManagerAccountsUnlinked
        expr: sum by (job) (session_manager_accounts_to_pair{why="unlinked"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Unlinked accounts that need a new QR scan: {{ $value }}"
          row: Account is unlinked
      - alert: SessionManagerAccountsBanned
        expr: sum by (job) (session_manager_accounts_to_pair{why="banned"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Accounts banned or locked by WhatsApp: {{ $value }}"
          row: Account is banned
      - alert: SessionManagerAccountsOffline
        expr: sum by (job) (session_manager_offline_accounts{days="27"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Accounts offline for 27 days (WhatsApp unlinks them after 30): {{ $value }}"
          row: Account has been offline for 27 days
      - alert: SessionManagerOutdated
        expr: sum by (job) (session_manager_sessions_outdated) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "Accounts offline because the WhatsApp Web version is outdated: {{ $value }}"
          row: WhatsApp Web version is outdated

      # Require at least three failures, because at low volume a single one exceeds 5 percent.
      - alert: SessionManagerSendsFail
        expr: >-
          sum by (job) (rate(session_manager_sends_total{outcome=~"failed|unknown|no_answer|reached_nobody|upload_failed|store_.*"}[10m]))
          / sum by (job) (rate(session_manager_sends_total[10m])) > 0.05 and
          sum by (job) (increase(
          session_manager_sends_total{outcome=~"failed|unknown|no_answer|reached_nobody|upload_failed|store_.*"}[10m])) >= 3
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $value | humanizePercentage }} of outgoing messages are failing"
          row: Messages fail
      - alert: SessionManagerSendsRefused
        expr: >-
          sum by (job) (rate(session_manager_sends_total{outcome=~"refused|throttled"}[30m]))
          / sum by (job) (rate(session_manager_sends_total[30m])) > 0.05 and
          sum by (job) (increase(session_manager_sends_total{outcome=~"refused|throttled"}[30m])) >= 3
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "WhatsApp is rejecting {{ $value | humanizePercentage }} of outgoing messages"
          row: WhatsApp rejects messages
      # Every node reports the whole cluster, and counts an account after 5 minutes.
      # This is only a warning, because one tenant's stopped account shouldn't page anyone.
      - alert: SessionManagerOutboxStuck
        expr: max by (job) (session_manager_outbox_stuck_accounts) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Accounts whose outbox has due messages that no node is sending: {{ $value }}"
          row: Outbox is stuck

      - alert: SessionManagerWebhooksLag
        expr: max by (job) (session_manager_webhook_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The oldest undelivered webhook event has been queued for {{ $value | humanizeDuration }}"
          row: Webhook endpoint is down
      - alert: SessionManagerDeadLetters
        expr: sum by (job) (increase(session_manager_webhook_dead_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Webhook events that became dead letters in the last hour: {{ $value | humanize }}"
          row: Dead letters
