# An erasure and a rehearsal work under traffic, and a slip in the rehearsal doesn't harm production.
# shellcheck shell=sh disable=SC2034,SC2154

erased=5491100000002
start_production
add_phones $erased
api "$node" /webhooks -o /dev/null -d '{"url":"http://receiver:8080/hook","events":["*"]}'
start_traffic
await "a heartbeat" has_logged "$PROJECT-receiver" "GET /ping"
await "a webhook" has_logged "$PROJECT-receiver" "from $node POST /hook"

echo "-- erase a person"
write $erased xyzzy
await "the person's message" shows "$node" /chats/$erased/messages xyzzy
has_secret session-manager || fail "the files don't have the text that is to be erased"
api "$node" /contacts/$erased/data -X DELETE -D headers -w 'responded after %{time_total} s\n'
is_erased() { [ "$(sql 'SELECT finished FROM erasures')" = 1 ]; }
! grep ERASURE_PENDING headers || await "the erasure" is_erased
! has_secret session-manager || fail "the erased text is still in the files"

echo "-- rehearse a restore"
cp rounds expected
await_backup
logins=$(emulator /stats | jq .logins)
manual "Rehearse a restore" 1
copy=$(node_of drill)
await "the copy's messages" has_rounds "$copy" expected
await "the hold" shows "$copy" /sessions ON_HOLD
! has_secret drill || fail "the erased text is in the restored database"
want_refusal drill restore "the node is running"
want_refusal session-manager restore "another backup container"

echo "-- start the copy's backups with production's key"
project drill up -d backup
await "the copy's backups to wait" has_logged "$(container drill backup)" "backups continue after"
project drill stop session-manager
project drill run --rm -T session-manager resume </dev/null
await "the refusal of the copy" has_logged "$(container drill backup)" "has the backup of another database file"
! has_logged "$PROJECT-receiver" "from $copy " || fail "the copy called the webhook"
project drill rm -sf backup

echo "-- skip accept-backup"
drill run --rm backup restore </dev/null
drill up -d session-manager
copy=$(node_of drill)
demands_acceptance() { curl -s "http://$copy:3001/readyz" | grep -q accept-backup; }
await "the copy to demand accept-backup" demands_acceptance
sleep 15 # time for the copy to do harm
manual "Rehearse a restore" 2
stop_traffic
[ ! -e interrupted ] || fail "production failed a request"
await "production's messages" has_rounds "$node" rounds
want_stats ".logins == $logins and .connected == 1 and .conflicts == 0"
! has_logged "$PROJECT-receiver" "from $copy " || fail "the copy called the webhook"

echo "-- a volume that root owns"
project session-manager stop
docker run --rm --network none --user 0 --entrypoint chown -v "$volume:/data" $tools -R 0:0 /data
for key in "" "$(cat "key-$node")"; do # without the variable, the key's file is the first to fail
    (export ADMIN_KEY="$key" && project session-manager up -d session-manager)
    await "the remedy" has_logged "$(container session-manager session-manager)" "chown -R 65532:65532 /data"
done
sed -n "/--entrypoint chown/s/VOLUME/$volume/p" deploy/docs/docker.md | sh -e
project session-manager restart session-manager
await "the account" shows "$(node_of session-manager)" /status READY
