# Patroni's settings for node1, node2 and node3 in docs/cluster.md. setup.sh adds machine.yml, with a machine's name, paths and passwords.
scope: session-manager
namespace: /patroni/

etcd3:
  hosts: [node1:2379, node2:2379, node3:2379]
  protocol: https
  cacert: /etc/patroni/etcd_ca
  cert: /etc/patroni/etcd_client_cert
  key: /etc/patroni/etcd_client_key

# Every request needs a certificate from Patroni's own CA.
restapi:
  listen: 0.0.0.0:8008
  verify_client: required
  cafile: /etc/patroni/patroni_ca
  certfile: /etc/patroni/patroni_cert
  keyfile: /etc/patroni/patroni_key
ctl:
  cacert: /etc/patroni/patroni_ca
  certfile: /etc/patroni/patroni_cert
  keyfile: /etc/patroni/patroni_key

log:
  deduplicate_heartbeat_logs: true

bootstrap:
  # Patroni copies these settings to etcd once. After that, change them with patronictl edit-config.
  dcs:
    # A silent primary is replaced after ttl seconds. Patroni needs a ttl of at least 20, and at least loop_wait + 2 * retry_timeout.
    ttl: 20
    loop_wait: 2
    retry_timeout: 8
    # A primary that hangs while it starts or stops is replaced after the same time.
    primary_start_timeout: 20
    primary_stop_timeout: 20

    # Each commit waits for either standby, even if both are down. A commit that is lost in a failover would break accounts' encryption.
    # docs/postgres.md describes the exception: a primary that starts alone.
    synchronous_mode: quorum
    synchronous_mode_strict: true
    synchronous_node_count: 1

    # Without etcd, the primary continues as long as it reaches Patroni on all other machines.
    failsafe_mode: true

    # The log that an absent standby needs is kept for this long, up to max_slot_wal_keep_size.
    member_slots_ttl: 7d

    postgresql:
      use_slots: true
      # A former primary discards what it never replicated, and rejoins. If that fails, it copies the new primary.
      use_pg_rewind: true
      remove_data_directory_on_rewind_failure: true
      parameters:
        max_connections: 200 # 20 per node, and room for the connections that a failed machine leaves behind
        max_slot_wal_keep_size: 4GB
        wal_keep_size: 1GB # pg_rewind reads the former primary's log back to the last common checkpoint
        wal_log_hints: "on" # for pg_rewind
        # With the default of a minute, a dead machine would look connected, and delay a switchover, for that long.
        wal_receiver_timeout: 10s
        wal_sender_timeout: 10s
        # docs/postgres.md#tuning gives the reasons for these.
        shared_buffers: 256MB
        wal_compression: lz4
