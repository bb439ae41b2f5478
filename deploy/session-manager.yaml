# Each key is a flag of "session-manager serve" without the leading dashes; see "session-manager serve --help". As shipped, this file runs
# a single node, which needs neither etcd nor Postgres.
listen: 127.0.0.1:3001

# The node converts outgoing files with the ffmpeg on its PATH, if there is one. Name another program here, or "off".
#ffmpeg: /usr/bin/ffmpeg

# Keep secrets in /etc/session-manager, readable only by root (0600). When the service starts, systemd copies /etc/session-manager/NAME to
# /run/credentials/session-manager.service/secrets_NAME. Uncomment the lines that you need.
#api-keys-file: /run/credentials/session-manager.service/secrets_api_keys
#store-key-file: /run/credentials/session-manager.service/secrets_store_keys
#tls-cert-file: /run/credentials/session-manager.service/secrets_cert
#tls-key-file: /run/credentials/session-manager.service/secrets_key

# For a cluster: this node's name (default: the host name), its addresses, and the shared secret that authenticates nodes to each other.
#node-name: node1
#peer-listen: 10.0.0.1:7001
#gossip-listen: 10.0.0.1:7946
#cluster-secret-file: /run/credentials/session-manager.service/secrets_cluster

# TLS between nodes. Enable it on all nodes or on none. For a running cluster, follow the steps in deploy/docs/security.md.
#peer-tls-ca-file: /run/credentials/session-manager.service/secrets_peer_ca
#peer-tls-cert-file: /run/credentials/session-manager.service/secrets_peer_cert
#peer-tls-key-file: /run/credentials/session-manager.service/secrets_peer_key

# The cluster's etcd and Postgres. Use http:// if etcd doesn't use TLS.
#etcd: [https://10.0.0.11:2379, https://10.0.0.12:2379, https://10.0.0.13:2379]
#etcd-ca-file: /run/credentials/session-manager.service/secrets_etcd_ca
#etcd-cert-file: /run/credentials/session-manager.service/secrets_etcd_client_cert
#etcd-key-file: /run/credentials/session-manager.service/secrets_etcd_client_key
#store: postgres://session_manager@10.0.0.21/session_manager
#store-password-file: /run/credentials/session-manager.service/secrets_postgres_password
