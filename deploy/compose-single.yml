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
      SESSION_MANAGER_NODE_NAME: node1 # the default, the container's host name, changes when the container is replaced
      # If the variable is empty, the first start writes a random key to the file.
      SESSION_MANAGER_ADMIN_KEY: ${ADMIN_KEY:-}
      SESSION_MANAGER_ADMIN_KEY_FILE: /data/admin_key
      SESSION_MANAGER_API_KEY: ${ADMIN_KEY:-} # for commands in the container, such as status
      SESSION_MANAGER_PUBLIC_URL: ${PUBLIC_URL:-}
      SESSION_MANAGER_KEEP_ROLLBACK: ${KEEP_ROLLBACK:-false}
      MASTER_KEYS: ${MASTER_KEYS:-}
      DOMAIN: ${DOMAIN:-}
      COMPOSE_PROFILES: ${COMPOSE_PROFILES:-}
    # The node reads master keys only from a file, which stays in memory here. Docker chooses Caddy's address from the private networks.
    entrypoint:
      - /bin/sh
      - -ec
      - |
        chmod o= /data 2>/dev/null || true # a new volume is readable by everyone, which the node warns about
        if [ -n "$$MASTER_KEYS" ]; then
          export SESSION_MANAGER_STORE_KEY_FILE=/keys/master
          (umask 077 && echo "$$MASTER_KEYS" | tr ':,' ' \n' >/keys/master)
        fi
        case ,$$COMPOSE_PROFILES, in *,https,*)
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
    profiles: [https]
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
    profiles: [backup]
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
