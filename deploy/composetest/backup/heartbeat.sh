# The heartbeat stops when the backup can't be restored, and the node says why.
# shellcheck shell=sh disable=SC2034,SC2154

# want_silence PATTERN checks that "status --check" reports a problem, and that the next check sends no heartbeat.
want_silence() {
    await "the problem: $1" status_is ".problem | test(\"$1\")"
    before=$(heartbeats)
    await "another check" status_is ".checked_at > $(date +%s)"
    await "the finding: $1" check_says "$1"
    [ "$(heartbeats)" = "$before" ] || fail "the heartbeat continued"
}

want_health() {
    await_backup
    await "a status without findings" check_passes
}

# leave_free MB fills the rest of the volume.
leave_free() { in_node sh -c "rm -f /data/filler; fallocate -l \$((\$(df -m --output=avail /data | tail -n 1) - $1))M /data/filler"; }

files="$files -f deploy/composetest/compose-single-small.yml"
start_production
await "a trial restore" status_is '.verified_at > 0'
want_health

echo "-- S3 is down"
docker pause "$PROJECT-s3" >/dev/null
want_silence "timed out"
docker unpause "$PROJECT-s3" >/dev/null
want_health

echo "-- the path is deleted"
weed "fs.rm -rf /buckets/my-bucket/$part" >/dev/null 2>&1
want_silence "can't be restored"
sleep 15 # longer than the time between two listings of a good backup
[ "$(heartbeats)" = "$before" ] || fail "the heartbeat returned without a listing"
use_path "$part-2"
manual "Turn backups on" 2
want_health

echo "-- the backup has all its files, but fails the integrity check"
backup stop
sql 'CREATE TABLE damaged (x CHECK (x > 0)); PRAGMA ignore_check_constraints = 1; INSERT INTO damaged VALUES (0)'
backup start
want_silence "the trial restore failed"

echo "-- no room to stage a copy"
backup stop
sql 'DROP TABLE damaged; CREATE TABLE padding AS SELECT randomblob(20000000); PRAGMA wal_checkpoint(TRUNCATE)' >/dev/null
leave_free 10
backup start
want_silence "no space left"
in_node rm /data/filler
want_health

echo "-- no room for a trial restore"
leave_free 90
backup restart
await "the skipped trial restore" status_is '.not_verified != ""'
want_health
