# Caddy with its configuration, for the service "caddy" of compose-single.yml.
FROM caddy:2.11
COPY Caddyfile /etc/caddy/
