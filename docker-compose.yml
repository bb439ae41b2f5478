# Runs a cluster on one machine: HAProxy on 127.0.0.1:3001, three nodes, three etcd members and Postgres. See deploy/docs/docker.md.
#   docker compose run --rm secrets                        run once to generate deploy/secrets
#   docker compose up                                      connect to the real WhatsApp
#   docker compose --env-file deploy/emulator.env up       connect to the emulator
# To add nodes, repeat the same "up" command with --scale node=5. Works with docker-compose 1.29 and Compose v2.
#
# Client traffic uses the "front" network. etcd and Postgres are only on "back", which has no external access.
# Connections from nodes to etcd, and between nodes, use mutual TLS with separate CAs.

x-logging: &logging
  driver: json-file
  options: {max-size: 20m, max-file: "3"}

x-etcd: &etcd
  image: gcr.io/etcd-development/etcd:v3.7.5 # etcd publishes no tags for minor versions
  restart: unless-stopped
  mem_limit: 512m
  cpus: 1.0
  stop_grace_period: 10s
  networks: [back]
  secrets: [etcd_ca, etcd_cert, etcd_key, etcd_client_cert, etcd_client_key]
  logging: *logging
  healthcheck:
    test: [CMD, /usr/local/bin/etcdctl, --endpoints=https://127.0.0.1:2379, --cacert=/run/secrets/etcd_ca, --cert=/run/secrets/etcd_client_cert,
      --key=/run/secrets/etcd_client_key, endpoint, health]
    interval: 5s
    timeout: 3s
    retries: 6

services:
  lb:
    image: haproxy:2.6
    restart: unless-stopped
    ports: ["${PUBLIC_ADDRESS:-127.0.0.1:3001}:3001"]
    volumes: ["./deploy/haproxy.cfg:/usr/local/etc/haproxy/haproxy.cfg:ro"]
    depends_on: [node]
    networks: [front]
    mem_limit: 256m
    cpus: 1.0
    stop_grace_period: 5s
    logging: *logging
    # Healthy once the load balancer has a ready node.
    healthcheck:
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/127.0.0.1/3001 && printf 'GET /readyz HTTP/1.0\\r\\n\\r\\n' >&3 && grep -q '200 OK' <&3"]
      interval: 5s
      timeout: 3s
      retries: 6
      start_period: 10s

  node:
    image: session-manager:local
    build:
      context: .
      dockerfile: deploy/Dockerfile
    command: [serve]
    scale: 3
    restart: unless-stopped
    environment:
      SESSION_MANAGER_LISTEN: 0.0.0.0:3001
      SESSION_MANAGER_PEER_LISTEN: 0.0.0.0:7001
      SESSION_MANAGER_GOSSIP_LISTEN: 0.0.0.0:7946
      SESSION_MANAGER_ETCD: https://etcd1:2379,https://etcd2:2379,https://etcd3:2379
      SESSION_MANAGER_ETCD_CA_FILE: /run/secrets/etcd_ca
      SESSION_MANAGER_ETCD_CERT_FILE: /run/secrets/etcd_client_cert
      SESSION_MANAGER_ETCD_KEY_FILE: /run/secrets/etcd_client_key
      SESSION_MANAGER_PEER_TLS_CA_FILE: /run/secrets/peer_ca
      SESSION_MANAGER_PEER_TLS_CERT_FILE: /run/secrets/peer_cert
      SESSION_MANAGER_PEER_TLS_KEY_FILE: /run/secrets/peer_key
      SESSION_MANAGER_STORE: postgres://session_manager@postgres:5432/session_manager?sslmode=disable&passfile=/run/secrets/pgpass
      SESSION_MANAGER_CLUSTER_SECRET_FILE: /run/secrets/cluster
      SESSION_MANAGER_API_KEYS_FILE: /run/secrets/api_keys
      SESSION_MANAGER_WHATSAPP_ENDPOINT: ${WHATSAPP_ENDPOINT:-}
      SESSION_MANAGER_WHATSAPP_ROOT_KEY: ${WHATSAPP_ROOT_KEY:-}
      # Compose passes each of these only if .env sets it. With env_file, older versions would require that file.
      <<:
        # generated: settings
        GOGC:
        GOMEMLIMIT:
        SESSION_MANAGER_ACCESS_LOG:
        SESSION_MANAGER_ACCOUNT_STORAGE:
        SESSION_MANAGER_ADMIN_KEY:
        SESSION_MANAGER_ADMIN_KEY_FILE:
        SESSION_MANAGER_ALLOWED_HOST:
        SESSION_MANAGER_CLUSTER_SECRET_SECOND_FILE:
        SESSION_MANAGER_CORS_ORIGIN:
        SESSION_MANAGER_DEFAULT_CLIENTE:
        SESSION_MANAGER_DEVICE_NAME:
        SESSION_MANAGER_DRAIN_GRACE:
        SESSION_MANAGER_DRAIN_TIMEOUT:
        SESSION_MANAGER_ETCD_PASSWORD_FILE:
        SESSION_MANAGER_ETCD_PREFIX:
        SESSION_MANAGER_ETCD_USER:
        SESSION_MANAGER_EVENTS_RETENTION:
        SESSION_MANAGER_FFMPEG:
        SESSION_MANAGER_FILES_ALLOW_PRIVATE:
        SESSION_MANAGER_IDEMPOTENCY_RETENTION:
        SESSION_MANAGER_IDLE_TIMEOUT:
        SESSION_MANAGER_INSECURE:
        SESSION_MANAGER_KEEP_ROLLBACK:
        SESSION_MANAGER_LEASE_TTL:
        SESSION_MANAGER_LOG_FORMAT:
        SESSION_MANAGER_LOG_LEVEL:
        SESSION_MANAGER_MAX_CONNECTIONS:
        SESSION_MANAGER_MAX_CONNECTIONS_PER_SOURCE:
        SESSION_MANAGER_MAX_SESSIONS:
        SESSION_MANAGER_MAX_UNPAIRED:
        SESSION_MANAGER_MCP_OAUTH:
        SESSION_MANAGER_MCP_OAUTH_REDIRECT:
        SESSION_MANAGER_MEDIA_CACHE:
        SESSION_MANAGER_MEDIA_DIR:
        SESSION_MANAGER_MEDIA_MAX:
        SESSION_MANAGER_MEDIA_SPACE:
        SESSION_MANAGER_PEER_TLS:
        SESSION_MANAGER_PPROF_LISTEN:
        SESSION_MANAGER_PROXY:
        SESSION_MANAGER_PROXY_ALLOW_PRIVATE:
        SESSION_MANAGER_PUBLIC_URL:
        SESSION_MANAGER_RATE_LIMIT:
        SESSION_MANAGER_REBALANCE_RATE:
        SESSION_MANAGER_SEND_PACE:
        SESSION_MANAGER_START_RATE:
        SESSION_MANAGER_STORE_CONNECTIONS:
        SESSION_MANAGER_STORE_KEY_FILE:
        SESSION_MANAGER_STORE_PASSWORD_FILE:
        SESSION_MANAGER_TLS_CERT_FILE:
        SESSION_MANAGER_TLS_KEY_FILE:
        SESSION_MANAGER_TRANSCRIBE_KEY_FILE:
        SESSION_MANAGER_TRANSCRIBE_MINUTES:
        SESSION_MANAGER_TRANSCRIBE_MODEL:
        SESSION_MANAGER_TRANSCRIBE_URL:
        SESSION_MANAGER_TRUSTED_LISTEN:
        SESSION_MANAGER_TRUSTED_PROXY:
        SESSION_MANAGER_WEBHOOK_ALLOW_PRIVATE:
        SESSION_MANAGER_WEBHOOK_DEFER:
        SESSION_MANAGER_WEBHOOK_MAX_AGE:
        SESSION_MANAGER_WEBHOOK_PROBE:
        SESSION_MANAGER_WEBHOOK_RETRY:
        SESSION_MANAGER_WEBHOOK_TIMEOUT:
        SESSION_MANAGER_WHATSAPP_VERSION:
        # end: settings
    secrets: [cluster, pgpass, api_keys, etcd_ca, etcd_client_cert, etcd_client_key, peer_ca, peer_cert, peer_key]
    networks: [front, back]
    volumes: ["/data"]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    depends_on: [etcd1, etcd2, etcd3, postgres]
    mem_limit: 2560m # 2 GB for the node, and 512 MB for the programs that convert files
    cpus: 2.0
    # Longer than the node's drain timeout, so that a node is never killed while it drains.
    stop_grace_period: 40s
    logging: *logging
    healthcheck:
      test: [CMD, /session-manager, health]
      interval: 5s
      timeout: 3s
      retries: 6
      start_period: 10s

  etcd1:
    <<: *etcd
    command:
      - /usr/local/bin/etcd
      - --name=etcd1
      - --data-dir=/etcd-data
      - --listen-client-urls=https://0.0.0.0:2379
      - --advertise-client-urls=https://etcd1:2379
      - --client-cert-auth
      - --trusted-ca-file=/run/secrets/etcd_ca
      - --cert-file=/run/secrets/etcd_cert
      - --key-file=/run/secrets/etcd_key
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://etcd1:2380
      - --initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
      - --auto-compaction-retention=1h
    volumes: ["etcd1:/etcd-data"]
  etcd2:
    <<: *etcd
    command:
      - /usr/local/bin/etcd
      - --name=etcd2
      - --data-dir=/etcd-data
      - --listen-client-urls=https://0.0.0.0:2379
      - --advertise-client-urls=https://etcd2:2379
      - --client-cert-auth
      - --trusted-ca-file=/run/secrets/etcd_ca
      - --cert-file=/run/secrets/etcd_cert
      - --key-file=/run/secrets/etcd_key
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://etcd2:2380
      - --initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
      - --auto-compaction-retention=1h
    volumes: ["etcd2:/etcd-data"]
  etcd3:
    <<: *etcd
    command:
      - /usr/local/bin/etcd
      - --name=etcd3
      - --data-dir=/etcd-data
      - --listen-client-urls=https://0.0.0.0:2379
      - --advertise-client-urls=https://etcd3:2379
      - --client-cert-auth
      - --trusted-ca-file=/run/secrets/etcd_ca
      - --cert-file=/run/secrets/etcd_cert
      - --key-file=/run/secrets/etcd_key
      - --listen-peer-urls=http://0.0.0.0:2380
      - --initial-advertise-peer-urls=http://etcd3:2380
      - --initial-cluster=etcd1=http://etcd1:2380,etcd2=http://etcd2:2380,etcd3=http://etcd3:2380
      - --auto-compaction-retention=1h
    volumes: ["etcd3:/etcd-data"]

  postgres:
    image: postgres:15
    restart: unless-stopped
    command: # deploy/docs/postgres.md#tuning gives the reasons
      - postgres
      - --max_connections=300 # 20 per node, enough for --scale node=14
      - --shared_buffers=256MB # a quarter of mem_limit
      - --wal_compression=lz4
      - --checkpoint_timeout=15min
    environment:
      POSTGRES_USER: session_manager
      POSTGRES_DB: session_manager
      POSTGRES_PASSWORD_FILE: /run/secrets/postgres_password
    secrets: [postgres_password]
    networks: [back]
    volumes: ["postgres:/var/lib/postgresql/data"]
    mem_limit: 1g
    cpus: 2.0
    shm_size: 128m
    stop_grace_period: 30s
    logging: *logging
    healthcheck:
      test: [CMD-SHELL, pg_isready -U session_manager -d session_manager]
      interval: 5s
      timeout: 3s
      retries: 12

  emulator:
    image: session-manager-emulator:local
    build:
      context: .
      dockerfile: deploy/Dockerfile
      target: emulator
    profiles: [emulator]
    networks: [front]
    command: [--listen, "0.0.0.0:4000", --root-seed, "${WHATSAPP_ROOT_SEED:-}"]
    restart: unless-stopped
    ports: ["${EMULATOR_ADDRESS:-127.0.0.1:4000}:4000"]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 2g
    cpus: 2.0
    stop_grace_period: 2s
    logging: *logging

  # Generates the secrets, using the tools in the Dockerfile's build stage.
  secrets:
    image: session-manager-build:local
    build:
      context: .
      dockerfile: deploy/Dockerfile
      target: build
    profiles: [secrets]
    network_mode: none
    entrypoint: [sh, /deploy/secrets.sh, /out/session-manager]
    volumes: ["./deploy:/deploy"]
    mem_limit: 256m
    cpus: 1.0
    logging: *logging

networks:
  front: {}
  back:
    internal: true

secrets:
  cluster: {file: ./deploy/secrets/cluster}
  etcd_ca: {file: ./deploy/secrets/etcd_ca}
  etcd_cert: {file: ./deploy/secrets/etcd_cert}
  etcd_key: {file: ./deploy/secrets/etcd_key}
  etcd_client_cert: {file: ./deploy/secrets/etcd_client_cert}
  etcd_client_key: {file: ./deploy/secrets/etcd_client_key}
  peer_ca: {file: ./deploy/secrets/peer_ca}
  peer_cert: {file: ./deploy/secrets/peer_cert}
  peer_key: {file: ./deploy/secrets/peer_key}
  pgpass: {file: ./deploy/secrets/pgpass}
  postgres_password: {file: ./deploy/secrets/postgres_password}
  api_keys: {file: ./deploy/secrets/api_keys}

volumes:
  etcd1:
  etcd2:
  etcd3:
  postgres:
