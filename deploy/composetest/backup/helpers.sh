# Helpers for the parts of backup-test.sh.
# shellcheck shell=sh disable=SC2034,SC2154

program="docker compose"
$program version >/dev/null 2>&1 || program=docker-compose
# shellcheck disable=SC2086
project() { name=$1; shift; $program -p "$PROJECT-$name" ${files:-} "$@"; }

fail() { echo "backup-test: $*" >&2; project session-manager logs --tail 30 >&2; exit 1; }

# block HEADING N prints the Nth code block after a heading of the page.
block() {
    awk -v heading="^#+ $1$" -v n="$2" '$0 ~ heading { on = 1 } on && /^```/ { fences++; next } fences == 2 * n - 1' deploy/docs/backups.md
}

# manual HEADING N runs that block, with this test's project names and a free port, and without a terminal.
manual() {
    commands=$(block "$@" |
        sed "s#docker compose -p \([a-z-]*\) -f [^ ]*#$program -p $PROJECT-\1 $files#; s#:3002#:0#; s# exec # exec -T #")
    eval "${commands:?}" </dev/null || fail "block $2 of \"$1\" failed"
}

await() { until_true 90 "$@" || fail "gave up waiting"; }
container() { (PROJECT=$PROJECT-$1 && ids "$2"); }
address() { docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$1"; }
has_logged() { docker logs "$1" 2>&1 | grep -qF "$2"; }
api() { host=$1 path=$2; shift 2; curl -fs -m 30 "http://$host:3001$path" -H "X-API-Key: $(cat "key-$host")" -H 'X-Cliente-Id: 51' "$@"; }
shows() { api "$1" "$2" | grep -qF "$3"; }
emulator() { path=$1; shift; curl -fs "http://$emulator:4000$path" "$@"; }
write() { emulator "/phones/$1/messages" -o /dev/null -d "{\"to\":\"$account\",\"text\":\"$2\"}"; }
send() { api "$node" /send -o /dev/null -d "{\"to\":\"$contact\",\"message\":\"$1\"}"; }
has_arrived() { emulator /phones/$contact/inbox | grep -qF "$1"; }
want_stats() { emulator /stats | jq -e "$1" >/dev/null || fail "want $1, got $(emulator /stats)"; }
has_secret() { docker exec "$(container "$1" session-manager)" grep -qa xyzzy /data/store.db /data/store.db-wal; }
sql() { docker run --rm --network none -v "$volume:/data" --entrypoint sqlite3 $tools -cmd '.timeout 5000' /data/store.db "$1"; }
weed() { echo "$1" | docker exec -i "$PROJECT-s3" timeout 20 /weed shell -master s3:9333; }
create_bucket() { weed 's3.bucket.create -name my-bucket' 2>&1 | grep -q 'created bucket'; }

# start_traffic exchanges messages in both directions until stop_traffic. It lists the finished rounds in the file "rounds".
start_traffic() {
    : >rounds
    touch running
    while [ -e running ]; do
        round=$(date +%s.%N)
        if write $contact "in $round" && send "out $round"; then echo "$round" >>rounds; else touch interrupted; fi
        sleep 0.2
    done &
}
stop_traffic() { rm running; wait; }

# has_rounds HOST FILE succeeds if a node has both messages of every round in FILE.
has_rounds() {
    page=$(api "$1" "/chats/$contact/messages?limit=100") || return 1
    echo "$page" >chat
    while cursor=$(printf %s "$page" | jq -er .next_cursor); do
        page=$(api "$1" "/chats/$contact/messages?limit=100&cursor=$cursor") || return 1
        echo "$page" >>chat
    done
    grep -oE '(in|out) [0-9.]+' chat >stored && [ -s "$2" ] && ! sed 's/.*/in &\nout &/' "$2" | grep -qvxFf stored
}


# node_of PROJECT prints the address of a project's node once it responds, and saves its generated key for api.
node_of() {
    id=$(container "$1" session-manager)
    await "the node" curl -s -o /dev/null "http://$(address "$id"):3001/readyz"
    docker exec "$id" cat /data/admin_key >"key-$(address "$id")"
    address "$id"
}

in_node() { docker exec "$(container session-manager session-manager)" "$@"; }
backup() { docker "$1" "$(container session-manager backup)" >/dev/null; }
status_is() { in_node cat /data/backup-status.json 2>/dev/null | jq -en "input | $1" >/dev/null 2>&1; }
check() { in_node sh -c 'SESSION_MANAGER_API_KEY=$(cat /data/admin_key) /session-manager status --check --url http://127.0.0.1:3001'; }
check_passes() { check >findings 2>&1; }
check_says() { ! check_passes && grep -E "$1" findings; }
heartbeats() { docker logs "$PROJECT-receiver" 2>&1 | grep -c 'GET /ping' || true; }
has_more_heartbeats() { [ "$(heartbeats)" -gt "$1" ]; }
add_phones() { for number in "$@"; do emulator /phones -o /dev/null -d "{\"number\":\"$number\"}"; done; }
enqueue() { api "$node" /outbox -o /dev/null -d "{\"to\":\"$1\",\"message\":\"$2\",\"tag\":\"$2\",\"send_at\":$(($(date +%s) + $3))}"; }
batch_is() { api "$node" "/batches/$1" | jq -en "input | $2" >/dev/null; }
use_path() { sed -i "s#my-bucket/.*#my-bucket/$1#" deploy/.env; }

# await_backup waits until the bucket has everything so far. The first heartbeat may be that of an earlier check.
await_backup() { await "two heartbeats" has_more_heartbeats $(($(heartbeats) + 1)); }

# want_refusal PROJECT COMMAND TEXT checks that a command of the service "backup" ends with an error that has TEXT.
want_refusal() {
    ! project "$1" run --rm -T backup "$2" >refusal 2>&1 </dev/null || fail "$2 didn't fail"
    grep -qF "$3" refusal || fail "want \"$3\", got $(cat refusal)"
}

serve() { name=$1; shift; docker run -d --name "$PROJECT-$name" --network "$PROJECT" --network-alias "$name" "$@" >/dev/null; }

start_bucket() {
    cat >s3.json <<END
{"identities": [
  {"name": "write", "credentials": [{"accessKey": "WRITE_ID", "secretKey": "WRITE_SECRET"}], "actions": ["List", "Read", "Write"]},
  {"name": "read", "credentials": [{"accessKey": "READ_ID", "secretKey": "READ_SECRET"}], "actions": ["List", "Read"]}
]}
END
    chmod a+r s3.json
    serve s3 -v "$(realpath "$(which weed)"):/weed:ro" -v "$work/s3.json:/s3.json:ro" --entrypoint /weed $tools \
        server -dir /data -ip s3 -master.telemetry=false -master.volumeSizeLimitMB 64 -volume.max 32 -s3 -s3.config /s3.json
    await "the bucket" create_bucket
}

# start_receiver logs webhooks and heartbeats.
start_receiver() {
    # shellcheck disable=SC2016
    serve receiver --entrypoint perl $tools -MIO::Socket::INET -e '
        $server = IO::Socket::INET->new(LocalPort => 8080, Listen => 64);
        while ($client = $server->accept) {
            print STDERR "from ", $client->peerhost, " ", scalar <$client>;
            print $client "HTTP/1.0 204 No Content\r\n\r\n";
            1 while <$client>;
        }'
}

# start_production turns backups on as the manual says, at a path of the part's own, and links an account.
start_production() {
    start_receiver
    serve emulator session-manager-emulator:local --listen 0.0.0.0:4000 --root-seed "$WHATSAPP_ROOT_SEED"
    emulator=$(address "$PROJECT-emulator")

    block "Turn backups on" 1 |
        sed 's#https://s3.example.com#http://s3:8333#; s#https://monitor.example.com#http://receiver:8080#' >deploy/.env
    use_path "$part"
    manual "Turn backups on" 2
    node=$(node_of session-manager)
    await "the node" api "$node" /readyz -o /dev/null

    add_phones $account $contact
    api "$node" /session/qr | emulator /phones/$account/scan -o /dev/null -d @-
    await "the account" shows "$node" /status READY
}

# remove_production deletes everything that a part has started.
remove_production() {
    rm -f running interrupted
    wait
    for name in drill session-manager; do project $name down -v -t 1 || true; done
    docker rm -fv "$PROJECT-emulator" "$PROJECT-receiver" || true
}

lose_volume() {
    docker rm -f "$(container session-manager backup)" "$(container session-manager session-manager)" >/dev/null
    docker volume rm "$volume" >/dev/null
}

# converse exchanges messages with the contact, and adds their rounds to the file "expected".
converse() {
    start_traffic
    await "a round of messages" test -s rounds
    stop_traffic
    await "the contact's message" has_rounds "$node" rounds
    await "the account's message" has_arrived "out $(tail -n 1 rounds)"
    cat rounds >>expected
}

# restore and resume are the manual's two steps of a recovery.
restore() {
    manual Recover 1
    node=$(node_of session-manager)
    await "the restored messages" has_rounds "$node" expected
}

resume() {
    manual Recover 2
    await "the account" shows "$node" /status READY
    converse
    want_stats '.ratchet_forks == 0 and .undecryptable == 0'
    await_backup
}
