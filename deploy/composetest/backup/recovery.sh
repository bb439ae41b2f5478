# A recovery keeps the queued work, and its backups continue, so that a second recovery has the latest data.
# shellcheck shell=sh disable=SC2034,SC2154

start_production
recipients=$(seq 5491100001001 5491100001194)
objectors=$(seq 5491100001195 5491100001200)
# shellcheck disable=SC2086
add_phones $recipients $objectors
configure() { api "$node" /session/settings -X PATCH -o /dev/null -d "$1"; }
want_offers() { [ "$(emulator "/phones/$1/inbox" | grep -o '"offer"' | wc -l)" = "$2" ] || fail "$1 doesn't show $2 offers"; }

# These people have encryption sessions, which the recovery resets.
for number in $objectors; do
    write "$number" hello
    api "$node" /send -o /dev/null -d "{\"to\":\"$number\",\"message\":\"welcome\"}"
done
converse
await_backup

echo "-- commit and restart the log while Litestream is stopped"
sql 'CREATE TABLE missed (x); CREATE TABLE padding AS SELECT zeroblob(2000000)' # so that the new log stays shorter than the old one
backup stop
sql 'INSERT INTO missed VALUES (1); PRAGMA wal_checkpoint(RESTART); INSERT INTO padding VALUES (1)' >/dev/null
backup start

echo "-- lose the volume during a batch of 200"
configure '{"opt_out_keywords":["stop"],"outbox_pace_ms":1000}'
for number in $recipients $objectors; do enqueue "$number" offer 0; done
enqueue $contact reminder 75
enqueue $contact tomorrow 86400
await_backup
backup kill
await "messages that the backup lacks" batch_is offer ".counts.sent > $(api "$node" /batches/offer | jq .counts.sent) + 2"
lose_volume
for number in $objectors; do write "$number" STOP; done

restore
[ "$(sql 'SELECT x FROM missed')" = 1 ] || fail "the backup lacks the commit from while Litestream was stopped"
resume
configure '{"outbox_pace_ms":1}'
await "the batch" batch_is offer '.counts.queued + .counts.sending == 0'
batch_is offer '.counts.sent == 194' || fail "want 194 sent, got $(api "$node" /batches/offer)"
for number in $recipients; do want_offers "$number" 1; done
for number in $objectors; do want_offers "$number" 0; done
await "the reminder" has_arrived reminder

echo "-- start on an empty volume by mistake, and recover again"
await_backup
lose_volume
project session-manager up -d
await "the refusal of the empty volume" check_says "has the backup of another database file"
restore
batch_is offer '.counts.sent == 194' || fail "the second recovery lacks the finished batch"
resume
batch_is tomorrow '.counts.queued == 1' || fail "tomorrow's reminder isn't queued"
await "a trial restore" status_is '.verified_at > 0'
await "a status without findings" check_passes
