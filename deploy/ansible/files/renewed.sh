#!/bin/sh
# Gives HAProxy a new certificate. certbot runs this after each renewal.
set -eu
umask 077

cat "$RENEWED_LINEAGE/fullchain.pem" "$RENEWED_LINEAGE/privkey.pem" >/etc/haproxy/site.pem.new
mv /etc/haproxy/site.pem.new /etc/haproxy/site.pem
systemctl reload haproxy
