# Prometheus alerting rules. See "Alerts" in deploy/README.md for setup. The `row` annotation names the matching row in that page's
# troubleshooting table. Severity is critical if messages are lost or delayed, and warning if the problem can wait until morning.
groups:
  - name: session-manager
    rules:
      - alert: SessionManagerDown
        expr: up{job="session-manager"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          row: it does not answer
      - alert: SessionManagerNotReady
        expr: session_manager_ready == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          row: it is not ready
      - alert: SessionManagerStoreReadOnly
        expr: session_manager_store_writable == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "The database takes no writes of {{ $labels.instance }}: no message can be sent"
          row: the credential store takes no writes
      - alert: SessionManagerWithoutEtcd
        expr: session_manager_riding == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} lives on without etcd: accounts of a node that dies now stay offline"
          row: only the store vouches for it
      - alert: SessionManagerWhatsAppUnreachable
        expr: session_manager_whatsapp_reachable == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot reach WhatsApp"
          row: it cannot reach WhatsApp
      - alert: SessionManagerCutOff
        expr: session_manager_cut_off == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot reach {{ $labels.from }}, and other nodes run its accounts"
          row: "`cutoff`"
      - alert: SessionManagerDiskFills
        expr: session_manager_disk_free_bytes < 2e9
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B free for its {{ $labels.directory }} directory"
          row: its disk fills
      - alert: SessionManagerCertificateEnds
        expr: session_manager_certificate_expires_seconds - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The {{ $labels.port }} certificate of {{ $labels.instance }} ends in {{ $value | humanizeDuration }}"
          row: its certificate ends soon

      - alert: SessionManagerAccountsWithoutOwner
        expr: max by (job) (session_manager_clientes_unowned) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "Accounts that should run, and that no node has: {{ $value }}"
          row: no node has it
      - alert: SessionManagerAccountsUnlinked
        expr: sum by (job) (session_manager_accounts_to_pair{why="unlinked"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Accounts that were unlinked, and whose owners have to scan a code: {{ $value }}"
          row: code `LOGGED_OUT`
      - alert: SessionManagerAccountsBanned
        expr: sum by (job) (session_manager_accounts_to_pair{why="banned"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Accounts that WhatsApp has banned or locked: {{ $value }}"
          row: "`DISCONNECTED_BANNED`"
      - alert: SessionManagerAccountsOffline
        expr: sum by (job) (session_manager_offline_accounts{days="27"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Accounts away for 27 days, which WhatsApp unlinks after 30: {{ $value }}"
          row: away for 27 days
      - alert: SessionManagerOutdated
        expr: sum by (job) (session_manager_sessions_outdated) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "Accounts that wait, as WhatsApp refuses the version of their node: {{ $value }}"
          row: code `CLIENT_OUTDATED`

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
          summary: "{{ $value | humanizePercentage }} of all messages fail"
          row: messages fail
      - alert: SessionManagerSendsRefused
        expr: >-
          sum by (job) (rate(session_manager_sends_total{outcome=~"refused|throttled"}[30m]))
          / sum by (job) (rate(session_manager_sends_total[30m])) > 0.05 and
          sum by (job) (increase(session_manager_sends_total{outcome=~"refused|throttled"}[30m])) >= 3
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "WhatsApp refuses {{ $value | humanizePercentage }} of all messages"
          row: WhatsApp refuses messages

      - alert: SessionManagerWebhooksLag
        expr: max by (job) (session_manager_webhook_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Events have waited for a webhook for {{ $value | humanizeDuration }}"
          row: the endpoint of a webhook is down
      - alert: SessionManagerDeadLetters
        expr: sum by (job) (increase(session_manager_webhook_dead_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Events of the last hour that webhooks did not take, and that are given up: {{ $value | humanize }}"
          row: dead letters
