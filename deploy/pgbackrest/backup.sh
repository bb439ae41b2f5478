#!/bin/sh
# Checks that the primary's log reaches the bucket, makes a backup if one is due, and then sends the heartbeat. It does nothing on a
# standby. database-backup.service runs it as postgres on every machine.
set -eu
export PGBACKREST_STANZA=main
cd ~postgres

standby=$(psql -Atc 'SELECT pg_is_in_recovery()')
[ "$standby" = f ] || exit 0

# A failover or an outage can leave a gap in the bucket's log, which only a new backup bridges. The marker exists if there was neither:
# a failover changes the timeline, and a run that fails leaves no marker.
marker=backed-up-$(psql -Atc 'SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)')
if [ -e "$marker" ]; then gap=false; else gap=true; fi
rm -f backed-up-*

if $gap; then pgbackrest stanza-create; fi
pgbackrest check

backups=$(pgbackrest info)
case $backups in
*"full backup: $(date +%Y%m%d)-"*) if $gap; then pgbackrest backup --type=incr; fi ;;
*) pgbackrest backup --type=full ;;
esac
touch "$marker"
touch last-good-backup # for heartbeat.sh

url=$(cat /etc/pgbackrest/heartbeat_url)
[ -z "$url" ] || curl -fsS -m 10 -o /dev/null "$url" || echo "backup.sh: the backups work, but the heartbeat failed" >&2
