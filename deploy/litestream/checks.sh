# Checks that the backup can be restored, and tells the node and the heartbeat's monitor. Sourced by entrypoint.sh.
# Litestream's own heartbeat only means that its staged files are uploaded, so it continues even after the backup is deleted.
# shellcheck shell=sh disable=SC2154

status=/data/backup-status.json
results=/data/.backup-checks # has a file for each result that outlasts a restart
trial=/data/trial-restore.db
socket=/dev/shm/litestream.sock
check_seconds=${BACKUP_CHECK_SECONDS:-45} # the node expects a status every minute
checks_per_listing=6 # listings cost money. A monitor that waits 5 minutes still reports a deleted backup within 10
reported=

# field NAME prints the values of a field in Litestream's indented JSON.
field() { sed -n "s/^ *\"$1\": \"\{0,1\}\([0-9a-f]*\).*/\1/p"; }

# briefly COMMAND... prints a command's output and errors, and ends it after 20 seconds. Litestream would retry for minutes.
briefly() {
    timeout -k 1 20 "$@" 2>&1 && return
    [ $? -lt 124 ] || echo "timed out after 20 seconds"
    return 1
}

# write_status PROBLEM replaces the file that the node reads.
write_status() {
    sqlite3 :memory: "SELECT json_object(
        'checked_at', unixepoch(),
        'good_at', CAST(ifnull(readfile('$results/good_at'), 0) AS INTEGER),
        'verified_at', CAST(ifnull(readfile('$results/verified_at'), 0) AS INTEGER),
        'problem', substr('$(printf %s "$1" | tr '\n' ' ' | sed "s/'/''/g")', 1, 600),
        'not_verified', CAST(ifnull(readfile('$results/not_verified'), '') AS TEXT))" >$status.new && mv $status.new $status
}

# report PROBLEM writes the status, and logs a change. PROBLEM is empty if the backup is good.
report() {
    [ "$1" = "$reported" ] || echo "backup: ${1:-the bucket has the recent changes}"
    reported=$1
    write_status "$1" || true # on a full volume, the node sees the status grow old
}

# check_bucket PASSED succeeds if the database's last commit is uploaded, and otherwise prints why not. PASSED counts the checks since the
# start or the last failure. At multiples of checks_per_listing, the bucket must also list an unbroken series of files up to that commit.
check_bucket() {
    if ! synced=$(briefly litestream sync -wait -json -socket $socket "$db"); then
        echo "the recent changes aren't in the bucket: $synced"
        return 1
    fi

    [ $(($1 % checks_per_listing)) = 0 ] || return 0

    if ! plan=$(briefly litestream restore -dry-run -json -o $trial.plan "$db"); then
        echo "the backup can't be restored: $plan"
        return 1
    fi

    committed=$(echo "$synced" | field txid)
    restorable=$((0x0$(echo "$plan" | field max_txid | head -n 1)))
    [ $restorable -ge "$committed" ] || { echo "the backup can't be restored beyond transaction $restorable of $committed"; return 1; }
}

# try_restore restores the backup beside the database, checks its integrity, and records the result. It leaves the node and Litestream
# room for another copy, and 100 MB.
try_restore() {
    needed=$((2 * $(du -cm --apparent-size "$db"* | tail -n 1 | cut -f 1) + 100))
    free=$(($(df -m --output=avail /data | tail -n 1)))
    if [ $free -lt $needed ]; then
        printf %s "a trial restore needs $needed MB, and the volume has $free MB free" >$results/not_verified
        return 1
    fi
    rm -f $results/not_verified

    if ! output=$(nice timeout -v 6h litestream restore -integrity-check full -o $trial "$db" 2>&1); then
        rm -f $trial*
        echo "the trial restore failed: $output" >$results/failure
        return 1
    fi
    rm -f $trial* $results/failure
    date +%s >$results/verified_at
}

# restore_and_pause tries a restore, and returns when the next one is due.
restore_and_pause() {
    if try_restore; then sleep 24h; else sleep 15m; fi
}

send_heartbeat() {
    [ -z "$BACKUP_HEARTBEAT_URL" ] || curl -fsSLg -m 10 -o /dev/null "$BACKUP_HEARTBEAT_URL" || echo "backup: the heartbeat failed" >&2
}

# keep_checking runs until the container stops. Trial restores run concurrently, because they can take longer than a monitor waits.
keep_checking() {
    set +e
    restorer=
    passed=0
    until [ -S $socket ]; do sleep 1; done

    while true; do
        sleep "$check_seconds" &
        timer=$!

        if problem=$(check_bucket $passed); then
            passed=$((passed + 1))
            date +%s >$results/good_at
            problem=$(cat $results/failure 2>/dev/null)
            if ! kill -0 "$restorer" 2>/dev/null; then
                restore_and_pause &
                restorer=$!
            fi
        else
            passed=0
        fi

        report "$problem"
        [ -n "$problem" ] || send_heartbeat
        wait $timer
    done
}
