# A backup that release 1.0's containers wrote can be restored and continued.
# shellcheck shell=sh disable=SC2034,SC2154

release10=ceffbacb
if ! docker image inspect session-manager:release-1.0 >/dev/null 2>&1; then
    mkdir release image
    git -C "$clone" archive $release10 | tar -C release -x
    CGO_ENABLED=0 go -C release build -trimpath -o ../image/ ./cmd/session-manager
    printf 'FROM session-manager:local\nCOPY session-manager /\n' >image/Dockerfile
    docker build -q -t session-manager:release-1.0 image >/dev/null
fi
git -C "$clone" archive $release10:deploy/litestream | docker build -q -t session-manager-backup:release-1.0 - >/dev/null

export IMAGE_TAG=release-1.0
start_production
unset IMAGE_TAG
converse
cp "key-$node" admin_key
enqueue $contact reminder 40

is_in_bucket() {
    docker exec "$(container session-manager backup)" sh -c \
        'litestream restore -force -o /data/probe.db /data/store.db && sqlite3 /data/probe.db "SELECT count(*) FROM outbox_items"' |
        grep -qx 1
}
await "the reminder's backup" is_in_bucket
lose_volume

manual "A backup from release 1.0" 1
restore
resume
await "the reminder" has_arrived reminder
await "a trial restore" status_is '.verified_at > 0'

echo "-- go back to an earlier time, and continue from there"
earlier=$(date -u +%Y-%m-%dT%H:%M:%SZ)
sql 'CREATE TABLE mistake AS SELECT zeroblob(2000000)'
await_backup
sed -i "s/production run --rm backup restore/& -timestamp $earlier/" deploy/docs/backups.md
restore
cp "$clone/deploy/docs/backups.md" deploy/docs/
resume
lose_volume
restore
[ -z "$(sql '.tables mistake')" ] || fail "the backup has a change that the recovery had undone"
