#!/bin/sh
# hosts.sh NAME LINES names this machine, and replaces the cluster's lines in /etc/hosts. They go to the top, because Postgres admits a
# machine by the first name of its address. They also go into the templates from which cloud-init rewrites that file at boot.
set -eu
umask 022

echo "$1" >/etc/hostname
hostname "$1"
printf %s "$2" >/etc/hosts.cluster
[ ! -d /etc/cloud/cloud.cfg.d ] || echo 'preserve_hostname: true' >/etc/cloud/cloud.cfg.d/99-hostname.cfg

for file in /etc/cloud/templates/hosts.*.tmpl /etc/hosts; do
    [ ! -e "$file" ] || sed -i -E -e '1r /etc/hosts.cluster' -e '/^[0-9.]+\s+node[0-9]+\s*$/d' "$file"
done
