#!/bin/sh
# Runs Litestream on the node's volume. See ../docs/backups.md.
#   replicate            copies the database to BACKUP_URL until it is stopped
#   restore [FLAG...]    replaces the database with the backup, and takes the flags of "litestream restore"
set -eu
umask 077
cd /data
db=/data/store.db
staged=/data/.store.db-litestream

. /checks.sh

fail() { echo "backup: $*" >&2; exit 1; }

# claim prints BACKUP_URL with the database's inode number and creation time, which a copy doesn't share. store.db.backup has the claim of
# the file that may write to that URL.
claim() { echo "$BACKUP_ENDPOINT $BACKUP_URL $(stat -c '%i %W' $db)"; }

# last_in_bucket LEVEL prints the ID of the bucket's last transaction in hexadecimal, nothing if the bucket has none, or an error.
last_in_bucket() {
    files=$(briefly litestream ltx -json -level "$1" $db) || { echo "$files"; return 1; }
    echo "$files" | field max_txid | sort | tail -n 1
}

# last_in_volume prints the ID of the last transaction that this volume has restored or staged.
last_in_volume() {
    { cat $db.restored || true; ls $staged/ltx/0; } 2>/dev/null | cut -c 1-16 | sort | tail -n 1
}

# claim_url succeeds if the database may write to BACKUP_URL, and otherwise prints why not. Litestream would append any database to a
# backup, even an empty one, and later delete the older snapshots. So a database may start at an empty URL, or continue the backup that it
# wrote or was restored from, if no other database has continued it since.
claim_url() {
    last=$(last_in_bucket all) || { echo "the bucket can't be read: $last"; return 1; }
    if [ -z "$last" ]; then
        rm -rf $staged $db.restored "${results:?}"/* && claim >$db.backup && sync $db.backup
        return
    fi

    if [ "$(cat $db.backup 2>/dev/null)" != "$(claim)" ] || [ $((0x$last)) -gt $((0x0$(last_in_volume))) ]; then
        echo "$BACKUP_URL has the backup of another database file. Restore it (deploy/docs/backups.md#recover), or use a new BACKUP_URL"
        return 1
    fi
}

# is_in_service succeeds unless the database is missing or on hold, so that a rehearsal never becomes the latest backup.
is_in_service() {
    query="SELECT count(*) FROM birth WHERE backup = 'made' OR suspended"
    if [ ! -s $db ] || ! held=$(sqlite3 -cmd '.timeout 5000' $db "$query" 2>/dev/null); then
        echo "the node's database isn't ready, or can't be read"
        return 1
    fi
    [ "$held" = 0 ] || { echo "the database was restored, and backups continue after accept-backup and resume"; return 1; }
}

# truncate_log makes Litestream upload the whole database. If SQLite has restarted its log while Litestream was stopped, Litestream can
# skip commits without noticing, but it does notice a truncated log.
truncate_log() {
    result=$(sqlite3 -cmd '.timeout 200' $db 'PRAGMA wal_checkpoint(TRUNCATE)') || return 1
    [ "$result" = '0|0|0' ] || { echo "the database is too busy to start its backup"; return 1; }
}

# retry SECONDS STEP repeats a step until it succeeds, and reports its output as the problem.
retry() {
    until problem=$($2 2>&1); do
        report "$problem"
        sleep "$1" &
        wait $! # unlike sleep, a signal interrupts it
    done
}

replicate() {
    trap 'exit 0' INT TERM
    rm -f $trial*
    mkdir -p $results
    report "the first check hasn't finished yet"

    retry 2 is_in_service
    retry 15 claim_url
    retry 1 truncate_log

    echo "backup: copying the database to $BACKUP_URL"
    keep_checking &
    exec litestream replicate
}

restore() {
    exec 8>>lock # the node's lock on its data directory
    flock -n 8 || fail "the node is running on this volume; stop it first"

    # Litestream continues after the last file of level 0.
    last=$(last_in_bucket 0) || fail "the bucket can't be read: $last"
    rm -f restored.db* $trial*
    litestream restore -integrity-check full -o /data/restored.db "$@" $db
    [ -s restored.db ] || fail "nothing was restored"

    # With the mark of "session-manager backup", a node starts no account and calls no webhook until accept-backup.
    sqlite3 restored.db "UPDATE birth SET backup = 'made'"
    as_of=$(sqlite3 restored.db "SELECT strftime('%Y-%m-%dT%H:%M:%SZ', advanced_at / 1000000, 'unixepoch') FROM birth")

    # etcd goes too, because a node that was started on an empty volume has made it that of another cluster.
    if [ -e $db ]; then
        previous=$(mktemp -d /data/before-restore-XXXX)
        find . -maxdepth 1 \( -name 'store.db*' -o -name .store.db-litestream -o -name etcd \) -exec mv -t "$previous" {} +
        echo "backup: moved the previous database to $previous"
    fi
    rm -rf store.db* $staged $results $status
    mv restored.db $db
    echo "$last" >$db.restored
    claim >$db.backup
    sync $db.restored $db.backup
    echo "backup: restored $BACKUP_URL as of about $as_of. The database passed the integrity check"
}

exec 9>>backup.lock
flock -n 9 || fail "another backup container is running on this volume; stop it first"

if [ -z "$BACKUP_URL" ]; then
    [ "$1" != replicate ] || write_status "BACKUP_URL is not set"
    fail "BACKUP_URL is not set"
fi

case $1 in
replicate | restore) "$@" ;;
*) fail "unknown command $1; use replicate or restore" ;;
esac
