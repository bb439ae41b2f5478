# One node with SQLite, for Docker Compose, Portainer or Coolify. See docs/server.md.
x-logging: &logging
  driver: json-file
  options: {max-size: 20m, max-file: "3"}

services:
  session-manager:
    image: session-manager:local
    build:
      context: ${CLONE_ROOT:-..}
      dockerfile: deploy/Dockerfile
    restart: unless-stopped
    logging: *logging
    ports: ["${PUBLIC_ADDRESS:-127.0.0.1:3001}:3001"]
    environment:
      SESSION_MANAGER_LISTEN: 0.0.0.0:3001
      SESSION_MANAGER_NODE_NAME: ${SESSION_MANAGER_NODE_NAME:-node1} # the host name changes when the container is replaced
      # If the variable is empty, the first start writes a random key to the file.
      ADMIN_KEY: ${ADMIN_KEY:-}
      SESSION_MANAGER_ADMIN_KEY_FILE: ${SESSION_MANAGER_ADMIN_KEY_FILE:-/data/admin_key}
      SESSION_MANAGER_API_KEY: ${ADMIN_KEY:-} # for commands in the container, such as status
      PUBLIC_URL: ${PUBLIC_URL:-}
      KEEP_ROLLBACK: ${KEEP_ROLLBACK:-}
      MASTER_KEYS: ${MASTER_KEYS:-}
      DOMAIN: ${DOMAIN:-}
      COMPOSE_PROFILES: ${COMPOSE_PROFILES:-}
      # Compose passes each of these only if .env sets it. With env_file, the node would get the backup's secrets too.
      <<:
        # generated: settings
        GOGC:
        GOMEMLIMIT:
        SESSION_MANAGER_ACCESS_LOG:
        SESSION_MANAGER_ACCOUNT_STORAGE:
        SESSION_MANAGER_ADMIN_KEY:
        SESSION_MANAGER_ALLOWED_HOST:
        SESSION_MANAGER_API_KEYS_FILE:
        SESSION_MANAGER_CLUSTER_SECRET_FILE:
        SESSION_MANAGER_CLUSTER_SECRET_SECOND_FILE:
        SESSION_MANAGER_CORS_ORIGIN:
        SESSION_MANAGER_DEFAULT_CLIENTE:
        SESSION_MANAGER_DEVICE_NAME:
        SESSION_MANAGER_DRAIN_GRACE:
        SESSION_MANAGER_DRAIN_TIMEOUT:
        SESSION_MANAGER_ETCD_CA_FILE:
        SESSION_MANAGER_ETCD_CERT_FILE:
        SESSION_MANAGER_ETCD_KEY_FILE:
        SESSION_MANAGER_ETCD_PASSWORD_FILE:
        SESSION_MANAGER_ETCD_PREFIX:
        SESSION_MANAGER_ETCD_USER:
        SESSION_MANAGER_EVENTS_RETENTION:
        SESSION_MANAGER_FFMPEG:
        SESSION_MANAGER_FILES_ALLOW_PRIVATE:
        SESSION_MANAGER_GOSSIP_ADVERTISE:
        SESSION_MANAGER_GOSSIP_LISTEN:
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
        SESSION_MANAGER_PEER_ADVERTISE:
        SESSION_MANAGER_PEER_LISTEN:
        SESSION_MANAGER_PEER_TLS:
        SESSION_MANAGER_PEER_TLS_CA_FILE:
        SESSION_MANAGER_PEER_TLS_CERT_FILE:
        SESSION_MANAGER_PEER_TLS_KEY_FILE:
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
        SESSION_MANAGER_WHATSAPP_ENDPOINT:
        SESSION_MANAGER_WHATSAPP_ROOT_KEY:
        SESSION_MANAGER_WHATSAPP_VERSION:
        # end: settings
    # The node reads master keys only from a file, which stays in memory here. Docker chooses Caddy's address from the private networks.
    entrypoint:
      - /bin/sh
      - -ec
      - |
        chmod o= /data 2>/dev/null || true # a new volume is readable by everyone, which the node warns about
        [ -z "$$ADMIN_KEY" ] || export SESSION_MANAGER_ADMIN_KEY="$$ADMIN_KEY"
        [ -z "$$PUBLIC_URL" ] || export SESSION_MANAGER_PUBLIC_URL="$$PUBLIC_URL"
        [ -z "$$KEEP_ROLLBACK" ] || export SESSION_MANAGER_KEEP_ROLLBACK="$$KEEP_ROLLBACK"
        if [ -n "$$MASTER_KEYS" ]; then
          export SESSION_MANAGER_STORE_KEY_FILE=/keys/master
          (umask 077 && echo "$$MASTER_KEYS" | tr ':,' ' \n' >/keys/master)
        fi
        case ,$$(echo "$$COMPOSE_PROFILES" | tr -d '[:space:]'), in *,https,* | *,'*',*)
          export SESSION_MANAGER_PUBLIC_URL="$${SESSION_MANAGER_PUBLIC_URL:-https://$${DOMAIN:?the profile https needs it}}"
          export SESSION_MANAGER_TRUSTED_PROXY="$${SESSION_MANAGER_TRUSTED_PROXY:-10.0.0.0/8,172.16.0.0/12,192.168.0.0/16}"
        esac
        exec /session-manager "$$@"
      - session-manager
    command: [serve]
    tmpfs: ["/keys:uid=65532"] # the node must own it, because a restart can reset its mode to 0755
    volumes: ["data:/data"]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 40s # longer than the node's drain timeout
    healthcheck:
      test: [CMD, /session-manager, health]
      interval: 10s
      timeout: 3s
      start_period: 30s

  # HTTPS for DOMAIN, with COMPOSE_PROFILES=https.
  caddy:
    profiles: [https, " https"] # older versions of Compose keep the space in "backup, https"
    image: session-manager-caddy:local
    build: ${CLONE_ROOT:-..}/deploy/caddy
    restart: unless-stopped
    logging: *logging
    ports: ["80:80", "443:443"]
    environment:
      DOMAIN: ${DOMAIN:-}
    volumes: ["certificates:/data"]
    read_only: true
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 40s # longer than the Caddyfile's grace period

  # Continuous backups to S3, with COMPOSE_PROFILES=backup. See docs/backups.md.
  backup:
    profiles: [backup, " backup"]
    image: session-manager-backup:local
    build: ${CLONE_ROOT:-..}/deploy/litestream
    restart: unless-stopped
    logging: *logging
    environment:
      BACKUP_URL: ${BACKUP_URL:-}
      BACKUP_ENDPOINT: ${BACKUP_ENDPOINT:-}
      BACKUP_REGION: ${BACKUP_REGION:-}
      BACKUP_RETENTION: ${BACKUP_RETENTION:-168h}
      BACKUP_HEARTBEAT_URL: ${BACKUP_HEARTBEAT_URL:-}
      AWS_ACCESS_KEY_ID: ${BACKUP_KEY_ID:-}
      AWS_SECRET_ACCESS_KEY: ${BACKUP_SECRET:-}
    volumes: ["data:/data"]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    stop_grace_period: 40s # Litestream retries its last upload for 30 seconds

volumes:
  data:
  certificates:
