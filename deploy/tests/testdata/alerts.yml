# Input for promtool test rules: no alert fires in a healthy cluster, and each alert fires when its metric is bad.
rule_files: [../../alerts.yml]
evaluation_interval: 1m

tests:
  - name: all is well
    interval: 1m
    input_series:
      - {series: 'up{job="session-manager", instance="n1"}', values: 1x120}
      - {series: 'session_manager_ready{job="session-manager", instance="n1"}', values: 1x120}
      - {series: 'session_manager_store_writable{job="session-manager", instance="n1"}', values: 1x120}
      - {series: 'session_manager_riding{job="session-manager", instance="n1"}', values: 0x120}
      - {series: 'session_manager_whatsapp_reachable{job="session-manager", instance="n1"}', values: 1x120}
      - {series: 'session_manager_cut_off{job="session-manager", instance="n1", from="store"}', values: 0x120}
      - {series: 'session_manager_disk_free_bytes{job="session-manager", instance="n1", directory="data"}', values: 9e9x120}
      - {series: 'session_manager_cleanup_behind_seconds{job="session-manager", instance="n1", table="events"}', values: 0+60x120}
      - {series: 'session_manager_certificate_expires_seconds{job="session-manager", instance="n1", port="public"}', values: 9e6x120}
      - {series: 'session_manager_clientes_unowned{job="session-manager", instance="n1"}', values: 0x30 7x2 0x90} # a failover
      - {series: 'session_manager_accounts_to_pair{job="session-manager", instance="n1", why="unlinked"}', values: 0x120}
      - {series: 'session_manager_accounts_to_pair{job="session-manager", instance="n1", why="banned"}', values: 0x120}
      - {series: 'session_manager_offline_accounts{job="session-manager", instance="n1", days="20"}', values: 3x120}
      - {series: 'session_manager_offline_accounts{job="session-manager", instance="n1", days="27"}', values: 0x120}
      - {series: 'session_manager_sessions_outdated{job="session-manager", instance="n1"}', values: 0x120}
      - {series: 'session_manager_sends_total{job="session-manager", instance="n1", outcome="sent"}', values: 0+100x120}
      - {series: 'session_manager_sends_total{job="session-manager", instance="n1", outcome="failed"}', values: 0+1x120}
      - {series: 'session_manager_sends_total{job="session-manager", instance="n1", outcome="refused"}', values: 0+1x120}
      - {series: 'session_manager_outbox_stuck_accounts{job="session-manager", instance="n1"}', values: 0x30 1x3 0x90} # a short outage
      - {series: 'session_manager_webhook_lag_seconds{job="session-manager", instance="n1"}', values: 2x120}
      - {series: 'session_manager_webhook_dead_total{job="session-manager", instance="n1"}', values: 5x120}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[2h])', eval_time: 2h}

  - name: at night, two of a few messages fail, and two are refused
    interval: 1m
    input_series:
      - {series: 'session_manager_sends_total{job="session-manager", instance="n1", outcome="sent"}', values: 5x60 6x60}
      - {series: 'session_manager_sends_total{job="session-manager", instance="n1", outcome="failed"}', values: 0x60 1 2x60}
      - {series: 'session_manager_sends_total{job="session-manager", instance="n1", outcome="refused"}', values: 0x60 1 2x60}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[2h])', eval_time: 2h}

  - name: all goes wrong
    interval: 1m
    input_series:
      - {series: 'up{job="session-manager", instance="n2"}', values: 0x120}
      - {series: 'session_manager_ready{job="session-manager", instance="n1"}', values: 0x120}
      - {series: 'session_manager_store_writable{job="session-manager", instance="n1"}', values: 0x120}
      - {series: 'session_manager_riding{job="session-manager", instance="n1"}', values: 1x120}
      - {series: 'session_manager_whatsapp_reachable{job="session-manager", instance="n1"}', values: 0x120}
      - {series: 'session_manager_cut_off{job="session-manager", instance="n1", from="whatsapp"}', values: 1x120}
      - {series: 'session_manager_disk_free_bytes{job="session-manager", instance="n1", directory="data"}', values: 1073741824x120}
      - {series: 'session_manager_disk_free_bytes{job="session-manager", instance="n1", directory="media"}', values: 1073741824x120}
      - {series: 'session_manager_certificate_expires_seconds{job="session-manager", instance="n1", port="public"}', values: 93600x120}
      - {series: 'session_manager_cleanup_behind_seconds{job="session-manager", instance="n1", table="events"}', values: 25200x120}
      - {series: 'session_manager_clientes_unowned{job="session-manager", instance="n1"}', values: 7x120}
      - {series: 'session_manager_clientes_unowned{job="session-manager", instance="n2"}', values: 7x120}
      - {series: 'session_manager_accounts_to_pair{job="session-manager", instance="n1", why="unlinked"}', values: 2x120}
      - {series: 'session_manager_accounts_to_pair{job="session-manager", instance="n1", why="banned"}', values: 1x120}
      - {series: 'session_manager_offline_accounts{job="session-manager", instance="n1", days="27"}', values: 4x120}
      - {series: 'session_manager_offline_accounts{job="session-manager", instance="n2", days="27"}', values: 0x120}
      - {series: 'session_manager_sessions_outdated{job="session-manager", instance="n1"}', values: 3x120}
      - {series: 'session_manager_sends_total{job="session-manager", instance="n1", outcome="sent"}', values: 0+60x120}
      - {series: 'session_manager_sends_total{job="session-manager", instance="n1", outcome="store_unavailable"}', values: 0+30x120}
      - {series: 'session_manager_sends_total{job="session-manager", instance="n1", outcome="refused"}', values: 0+10x120}
      - {series: 'session_manager_outbox_stuck_accounts{job="session-manager", instance="n1"}', values: 2x120}
      - {series: 'session_manager_outbox_stuck_accounts{job="session-manager", instance="n2"}', values: 2x120}
      - {series: 'session_manager_webhook_lag_seconds{job="session-manager", instance="n1"}', values: 0+60x120}
      - {series: 'session_manager_webhook_dead_total{job="session-manager", instance="n1"}', values: 0+1x120}
    promql_expr_test:
      - {expr: 'count(ALERTS{alertstate="firing", severity="critical"})', eval_time: 30s}
    alert_rule_test:
      - alertname: SessionManagerDown
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: critical, job: session-manager, instance: n2}
            exp_annotations:
              summary: "n2 is down"
              row: "Node is down"
      - alertname: SessionManagerNotReady
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: critical, job: session-manager, instance: n1}
            exp_annotations:
              summary: "n1 is not ready"
              row: "Node is not ready"
      - alertname: SessionManagerStoreReadOnly
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: critical, job: session-manager, instance: n1}
            exp_annotations:
              summary: "n1 cannot write to the database, so it cannot send messages"
              row: "Database rejects writes"
      - alertname: SessionManagerWithoutEtcd
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: critical, job: session-manager, instance: n1}
            exp_annotations:
              summary: "n1 cannot reach etcd, so it cannot take over accounts from a failed node"
              row: "etcd is unreachable"
      - alertname: SessionManagerWhatsAppUnreachable
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: critical, job: session-manager, instance: n1}
            exp_annotations:
              summary: "n1 cannot reach WhatsApp"
              row: "WhatsApp is unreachable"
      - alertname: SessionManagerCutOff
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager, instance: n1, from: whatsapp}
            exp_annotations:
              summary: "n1 cannot reach whatsapp; other nodes have taken over its accounts"
              row: "Node state is `cutoff`"
      - alertname: SessionManagerDiskFills
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager, instance: n1, directory: data}
            exp_annotations:
              summary: "n1 has 1GiB free for its data directory"
              row: "Disk is almost full"
          - exp_labels: {severity: warning, job: session-manager, instance: n1, directory: media}
            exp_annotations:
              summary: "n1 has 1GiB free for its media directory"
              row: "Disk is almost full"
      - alertname: SessionManagerCleanupBehind
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager, table: events}
            exp_annotations:
              summary: "The cleanup of events is 7h 0m 0s behind, so the database is growing"
              row: "Cleanup is behind"
      - alertname: SessionManagerCertificateEnds
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager, instance: n1, port: public}
            exp_annotations:
              summary: "The public certificate of n1 expires in 1d 0h 0m 0s"
              row: "Certificate expires soon"
      - alertname: SessionManagerAccountsWithoutOwner
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: critical, job: session-manager}
            exp_annotations:
              summary: "Linked accounts that no node is running: 7"
              row: "Account has no owner"
      - alertname: SessionManagerAccountsUnlinked
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "Unlinked accounts that need a new QR scan: 2"
              row: "Account is unlinked"
      - alertname: SessionManagerAccountsBanned
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "Accounts banned or locked by WhatsApp: 1"
              row: "Account is banned"
      - alertname: SessionManagerAccountsOffline
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "Accounts offline for 27 days (WhatsApp unlinks them after 30): 4"
              row: "Account has been offline for 27 days"
      - alertname: SessionManagerOutdated
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: critical, job: session-manager}
            exp_annotations:
              summary: "Accounts offline because the WhatsApp Web version is outdated: 3"
              row: "WhatsApp Web version is outdated"
      - alertname: SessionManagerSendsFail
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: critical, job: session-manager}
            exp_annotations:
              summary: "30% of outgoing messages are failing"
              row: "Messages fail"
      - alertname: SessionManagerSendsRefused
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "WhatsApp is rejecting 10% of outgoing messages"
              row: "WhatsApp rejects messages"
      - alertname: SessionManagerOutboxStuck
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "Accounts whose outbox has due messages that no node is sending: 2"
              row: "Outbox is stuck"
      - alertname: SessionManagerWebhooksLag
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "The oldest undelivered webhook event has been queued for 2h 0m 0s"
              row: "Webhook endpoint is down"
      - alertname: SessionManagerDeadLetters
        eval_time: 2h
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "Webhook events that became dead letters in the last hour: 60"
              row: "Dead letters"

  - name: a reboot, a single node and a managed database raise no alert about redundancy
    interval: 1m
    input_series:
      - {series: 'session_manager_survives_machine_loss{job="reboot", instance="n1"}', values: 1x10 0x6 1x20}
      - {series: 'session_manager_redundancy_expected{job="reboot", instance="n1"}', values: 1x30}
      - {series: 'session_manager_redundancy_problems{job="reboot", instance="n1", kind="asynchronous"}', values: 0x30}
      - {series: 'session_manager_redundancy_problems{job="reboot", instance="n1", kind="primaries"}', values: 0x14 1 0x15}
      - {series: 'session_manager_survives_machine_loss{job="single", instance="n1"}', values: 0x30}
      - {series: 'session_manager_redundancy_expected{job="single", instance="n1"}', values: 0x30}
      - {series: 'session_manager_redundancy_problems{job="single", instance="n1", kind="asynchronous"}', values: 1x30}
      - {series: 'session_manager_survives_machine_loss{job="managed", instance="n1"}', values: NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN NaN}
      - {series: 'session_manager_redundancy_expected{job="managed", instance="n1"}', values: 1x30}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m}

  - name: redundancy stays lost while the nodes restart in turn
    interval: 1m
    input_series:
      - {series: 'session_manager_survives_machine_loss{job="session-manager", instance="n1"}', values: 0x24 NaN 0x5}
      - {series: 'session_manager_redundancy_expected{job="session-manager", instance="n1"}', values: 1x24 0 1x5}
      - {series: 'session_manager_survives_machine_loss{job="session-manager", instance="n2"}', values: 0x26 NaN 0x3}
      - {series: 'session_manager_redundancy_expected{job="session-manager", instance="n2"}', values: 1x26 0 1x3}
      - {series: 'session_manager_redundancy_problems{job="session-manager", instance="n1", kind="asynchronous"}', values: 1x30}
      - {series: 'session_manager_redundancy_problems{job="session-manager", instance="n1", kind="primaries"}', values: 1x30}
    alert_rule_test:
      - alertname: SessionManagerRedundancyLost
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "The cluster would not survive the loss of a machine; run session-manager status"
              row: "Redundancy is lost"
      - alertname: SessionManagerAsynchronousReplication
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "Postgres replicates asynchronously, so a failover can lose messages and encryption keys"
              row: "Postgres replicates asynchronously"
      - alertname: SessionManagerTwoPrimaries
        eval_time: 30m
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager}
            exp_annotations:
              summary: "Two Postgres hosts accept writes"
              row: "Two Postgres hosts accept writes"

  - name: only a large share of accounts that stay offline alerts
    interval: 1m
    input_series:
      - {series: 'session_manager_sessions{job="all", instance="n1", state="ERROR"}', values: 4x30}
      - {series: 'session_manager_accounts_expected{job="all", instance="n1"}', values: 4x30}
      - {series: 'session_manager_sessions{job="half", instance="n1", state="READY"}', values: 1x30}
      - {series: 'session_manager_accounts_expected{job="half", instance="n1"}', values: 4x30}
      - {series: 'session_manager_sessions{job="half", instance="n2", state="READY"}', values: 1x30}
      - {series: 'session_manager_accounts_expected{job="half", instance="n2"}', values: 4x30}
      - {series: 'session_manager_sessions{job="few", instance="n1", state="READY"}', values: 4x30}
      - {series: 'session_manager_accounts_expected{job="few", instance="n1"}', values: 10x30}
      - {series: 'session_manager_sessions{job="few", instance="n2", state="READY"}', values: 4x30}
      - {series: 'session_manager_accounts_expected{job="few", instance="n2"}', values: 10x30}
      - {series: 'session_manager_sessions{job="stopped", instance="n1", state="READY"}', values: 4x9 0x20}
      - {series: 'session_manager_accounts_expected{job="stopped", instance="n1"}', values: 4x11 0x18}
      - {series: 'session_manager_sessions{job="brief", instance="n1", state="READY"}', values: 4x19 0x6 4x3}
      - {series: 'session_manager_accounts_expected{job="brief", instance="n1"}', values: 4x30}
    alert_rule_test:
      - alertname: SessionManagerAccountsNotReady
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: critical, job: all}
            exp_annotations:
              summary: "100% of the accounts that should be running are not READY"
              row: "Many accounts are not ready"
          - exp_labels: {severity: critical, job: half}
            exp_annotations:
              summary: "50% of the accounts that should be running are not READY"
              row: "Many accounts are not ready"

  - interval: 1m
    input_series:
      - {series: 'session_manager_backup_failing{job="sm", instance="failing"}', values: 1x10}
      - {series: 'session_manager_backup_failing{job="sm", instance="brief"}', values: 0x7 1x2}
      - {series: 'session_manager_backup_failing{job="sm", instance="good"}', values: 0x10}
    alert_rule_test:
      - alertname: SessionManagerBackupFailing
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: sm, instance: failing}
            exp_annotations:
              summary: "The backup of failing is old or has failed its check; run session-manager status"
              row: "Backup is failing"

  - name: health checks fail
    interval: 1m
    input_series:
      - {series: 'session_manager_health_check_failing{job="session-manager", instance="n1", check="store"}', values: 1x20}
      - {series: 'session_manager_health_check_failing{job="session-manager", instance="n1", check="whatsapp"}', values: 1x20}
      - {series: 'session_manager_health_check_failing{job="session-manager", instance="n1", check="flags"}', values: 1x20}
      - {series: 'session_manager_health_check_failing{job="session-manager", instance="n1", check="memory"}', values: 0x20}
      - {series: 'session_manager_health_check_failing{job="session-manager", instance="n1", check="peers"}', values: 1x10 0x10}
      - {series: 'session_manager_health_check_failing{job="session-manager", instance="n1", check="crashes"}', values: 0x7 1 stale}
    alert_rule_test:
      - alertname: SessionManagerHealthCheckFailing
        eval_time: 10m
        exp_alerts:
          - exp_labels: {severity: warning, job: session-manager, instance: n1, check: peers}
            exp_annotations:
              summary: "n1 has failed its peers check; run session-manager status"
              row: Node fails a health check
          - exp_labels: {severity: warning, job: session-manager, instance: n1, check: crashes}
            exp_annotations:
              summary: "n1 has failed its crashes check; run session-manager status"
              row: Node fails a health check
      - alertname: SessionManagerHealthCheckFailing
        eval_time: 20m
        exp_alerts: []
