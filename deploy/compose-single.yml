# One node with SQLite, for Docker Compose, Portainer or Coolify. See docs/docker.md.
services:
  session-manager:
    image: session-manager:local
    build:
      context: ..
      dockerfile: deploy/Dockerfile
    restart: unless-stopped
    ports: ["${PUBLIC_ADDRESS:-127.0.0.1:3001}:3001"]
    environment:
      SESSION_MANAGER_LISTEN: 0.0.0.0:3001
      SESSION_MANAGER_NODE_NAME: node1 # the default, the container's host name, changes when the container is replaced
      # If the variable is empty, the first start writes a random key to the file.
      SESSION_MANAGER_ADMIN_KEY: ${ADMIN_KEY:-}
      SESSION_MANAGER_ADMIN_KEY_FILE: /data/admin_key
      SESSION_MANAGER_PUBLIC_URL: ${PUBLIC_URL:-}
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

volumes:
  data:
