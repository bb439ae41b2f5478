#!/bin/sh
# Writes the cluster's secrets that node1, node2 or node3 has to standard output, as a tar archive. See docs/cluster-backups.md.
set -eu
umask 077
dir=$(mktemp -d)
trap 'rm -r "$dir"' EXIT
cd "$dir"

for file in /etc/session-manager/* /etc/etcd/etcd_* /etc/haproxy/node_ca /etc/haproxy/site.pem; do cp "$file" .; done # names repeat
if [ -d /etc/patroni ]; then cp /etc/patroni/patroni_* /etc/patroni/rewind_password /etc/postgresql-common/postgres_* .; fi

bucket=/etc/pgbackrest/conf.d/bucket.conf
if [ -e $bucket ]; then sed -n 's/^repo1-cipher-pass=//p' $bucket >backup_password; fi

# These belong to a managed Postgres, and get the names that the manual's inventory uses.
if [ ! -d /etc/patroni ]; then
    mv postgres_password database_password
    mv postgres_ca database_ca.pem
fi

tar -c ./*
