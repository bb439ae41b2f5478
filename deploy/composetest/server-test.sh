#!/bin/sh
# Runs the commands of docs/server.md, and the rehearsal and recovery of docs/backups.md, with Caddy and its local CA, Litestream and
# SeaweedFS's S3 on a network without a route out. compose-test.sh runs it once NODE_IMAGE and EMULATOR_IMAGE are built.
set -eu
cd "$(dirname "$0")/../.."
export PROJECT="session-manager-server-$$" PUBLIC_ADDRESS=127.0.0.1:0
. deploy/composetest/compose.sh
. deploy/emulator.env
export WHATSAPP_ENDPOINT WHATSAPP_ROOT_KEY
unset COMPOSE_PROFILES DOMAIN ADMIN_KEY MASTER_KEYS PUBLIC_URL CLONE_ROOT KEEP_ROLLBACK
unset BACKUP_URL BACKUP_ENDPOINT BACKUP_REGION BACKUP_KEY_ID BACKUP_SECRET BACKUP_HEARTBEAT_URL BACKUP_RETENTION
image=${NODE_IMAGE:-session-manager:local}
domain=gateway.localhost
account=5491100000051
contact=5491100000001

deploy/scripts/install-dev-tools.sh seaweedfs openssl

# Work in a copy, because the clone may have a deploy/.env of its own. Its Dockerfile reuses the node's image.
work=$(mktemp -d)
cp -r --parents deploy/compose-single.yml deploy/caddy deploy/litestream deploy/composetest/compose-single-*.yml deploy/docs "$work"
cd "$work"
echo "FROM $image" >deploy/Dockerfile

program="docker compose"
$program version >/dev/null 2>&1 || program=docker-compose
files="-f deploy/compose-single.yml -f deploy/composetest/compose-single-backup.yml -f deploy/composetest/compose-single-server.yml"
# shellcheck disable=SC2086
project() { name=$1; shift; $program -p "$PROJECT-$name" $files "$@"; }

fail() { echo "server-test: $*" >&2; project session-manager logs --tail 30 >&2; exit 1; }
finish() {
    set +e
    for name in drill session-manager; do project $name down -v -t 1; done
    docker rm -fv "$PROJECT-s3" "$PROJECT-emulator" "$PROJECT-plain"
    docker volume rm "$PROJECT-plain"
    docker network rm "$PROJECT"
    docker image rm "$PROJECT:node" "$PROJECT:caddy" "$PROJECT:backup"
    rm -rf "$work"
}
trap 'finish >/dev/null 2>&1' EXIT
trap 'exit 130' INT TERM

# block PAGE HEADING N prints the Nth code block after a heading of a page.
block() {
    awk -v heading="## $2" -v n="$3" '$0 == heading { on = 1 } on && /^```/ { fences++; next } fences == 2 * n - 1' "deploy/docs/$1.md"
}

# manual PAGE HEADING N runs that block, with this test's names and a free port, and without a terminal or downloads.
manual() {
    commands=$(block "$@" | sed -E "s#docker compose -p ([a-z-]*) -f [^ ]*#$program -p $PROJECT-\1 $files#
        s#(docker stop|docker rm|-v) session-manager(-data)?([ :])#\1 $PROJECT-plain\3#g; s#session-manager_data#$PROJECT-&#
        s#session-manager:local#$image#; s#:3002#:0#; s# exec (-T )?# exec -T #; s# --pull##; /^git pull/d")
    eval "${commands:?}" </dev/null || fail "block $3 of \"$2\" failed"
}

await() { until_true 90 "$@" || fail "gave up waiting"; }
container() { (PROJECT=$PROJECT-$1 && ids "$2"); }
address() { docker inspect -f '{{range .NetworkSettings.Networks}}{{.IPAddress}}{{end}}' "$1"; }
has_logged() { docker logs "$(container session-manager "$1")" 2>&1 | grep -qF "$2"; }
request() { curl -fs -m 300 --noproxy '*' --cacert root.crt --connect-to "$domain::$caddy:" "$@"; }
api() { path=$1; shift; request "$url$path" -H "X-API-Key: $key" -H 'X-Cliente-Id: 51' "$@"; }
shows() { api "$1" | grep -qF "$2"; }
is_healthy() { (manual server "Check it" 1) >/dev/null 2>&1; }
emulator() { path=$1; shift; curl -fs "http://$emulator:4000$path" "$@"; }
write() { emulator /phones/$contact/messages -o /dev/null -d "{\"to\":\"$account\",\"text\":\"$1\"}"; }
has_arrived() { emulator /phones/$contact/inbox | grep -qF "$1"; }
weed() { echo "$1" | docker exec -i "$PROJECT-s3" timeout 20 /weed shell -master s3:9333; }
create_bucket() { weed 's3.bucket.create -name my-bucket' 2>&1 | grep -q 'created bucket'; }
serve() { name=$1; shift; docker run -d --name "$PROJECT-$name" --network "$PROJECT" --network-alias "$name" "$@" >/dev/null; }
volume_has() { docker run --rm --network none -v "$PROJECT-$1:/data" --entrypoint grep "$image" -rqaF "$2" /data; }
backup_has() { project drill run --rm -T backup restore </dev/null && volume_has drill_data "$1"; }

# use_https directs later requests to Caddy, and trusts only its CA.
use_https() {
    proxy=$(container session-manager caddy)
    await "Caddy's CA" docker cp "$proxy:/data/caddy/pki/authorities/local/root.crt" .
    caddy=$(address "$proxy")
    url=https://$domain
    await "HTTPS" api /readyz -o /dev/null
}

# link_account also adds a webhook with "xyzzy" in its URL, which encryption must hide.
link_account() {
    api /session/qr | emulator /phones/$account/scan -o /dev/null -d @- || fail "linking failed"
    await "the account" shows /status READY
    api /webhooks -o /dev/null -d '{"url":"http://emulator:4000/xyzzy","events":["contact.opted_out"]}' || fail "adding a webhook failed"
}

want_delivery() {
    await "the account" shows /status READY
    api /send -o /dev/null -d "{\"to\":\"$contact\",\"message\":\"$1\"}" || fail "sending failed $1"
    await "the message $1" has_arrived "$1"
}

# want_settings checks that the node has its setting from .env, but not the bucket's key.
want_settings() {
    api /sessions -o /dev/null || fail "listing the accounts failed"
    await "the access log" has_logged session-manager /sessions
    ! docker inspect "$(container session-manager session-manager)" | grep WRITE_ || fail "the node has the bucket's key"
}

echo "-- a bucket and the emulator"
docker network create --internal "$PROJECT" >/dev/null
cat >s3.json <<END
{"identities": [
  {"name": "write", "credentials": [{"accessKey": "WRITE_ID", "secretKey": "WRITE_SECRET"}], "actions": ["List", "Read", "Write"]},
  {"name": "read", "credentials": [{"accessKey": "READ_ID", "secretKey": "READ_SECRET"}], "actions": ["List", "Read"]}
]}
END
chmod a+r s3.json
serve s3 -v "$(realpath "$(which weed)"):/weed:ro" -v "$work/s3.json:/s3.json:ro" --entrypoint /weed "$image" \
    server -dir /data -ip s3 -master.telemetry=false -master.volumeSizeLimitMB 64 -volume.max 32 -s3 -s3.config /s3.json
serve emulator "${EMULATOR_IMAGE:-session-manager-emulator:local}" --listen 0.0.0.0:4000 --root-seed "$WHATSAPP_ROOT_SEED"
emulator=$(address "$PROJECT-emulator")
await "the bucket" create_bucket
for number in $account $contact; do emulator /phones -o /dev/null -d "{\"number\":\"$number\"}"; done

echo "-- set up the server"
block server "Set it up" 1 |
    sed "s#gateway.example.com#$domain#; s#https://s3.example.com#http://s3:8333#; s#https://monitor.*#http://s3:8333/status#" >deploy/.env
sed -i 's/^COMPOSE_PROFILES=.*/COMPOSE_PROFILES=backup, https/' deploy/.env
printf '%s\n' SESSION_MANAGER_ACCESS_LOG=true PORT=80 SESSION_MANAGER_URL=http://127.0.0.1:1 SESSION_MANAGER_API_KEY=other >>deploy/.env
manual server "Set it up" 2
key=$(sed -n 's/^ADMIN_KEY=//p' deploy/.env)
use_https
[ "$(request -w '%{redirect_url}' "http://$domain/")" = "$url/" ] || fail "HTTP doesn't redirect to HTTPS"
want_settings

echo "-- the linking URL"
link=$(api /session/link -H "Origin: $url" -d '{}' | jq -r .url)
[ "${link%#*}" = "$url/link" ] || fail "the linking URL is $link"
request -o /dev/null "$link" || fail "the linking page doesn't load"
request -o /dev/null "$url/link/status" -H "Authorization: Bearer ${link#*#}" || fail "the linking page's token doesn't work"
link_account

echo "-- the caller's address"
caller=$(api /session/link -X DELETE -H 'X-Forwarded-For: 192.0.2.1' -o /dev/null -w '%{local_ip}')
await "the audit log" shows /audit DELETE
audited=$(api /audit | jq -r '.acts[] | select(.method == "DELETE") | .from')
[ "$audited" = "$caller" ] || fail "the audit log has the address $audited instead of $caller"
! request "$url/cluster" || fail "the API is open without a key"
await "the rejected caller's address" has_logged session-manager "path=/cluster from=$caller "

echo "-- an event stream"
api /events -N -D stream-headers >stream &
await "the stream" test -s stream-headers
write "a streamed text"
await "the event" grep -q "a streamed text" stream

echo "-- a large upload"
head -c 95000000 /dev/urandom >large.bin
api /send -o /dev/null -F to=$contact -F type=document -F file=@large.bin || fail "the upload failed"
await "the file" has_arrived large.bin
rm large.bin
for service in session-manager caddy backup; do
    for process in $(docker top "$(container session-manager $service)" -o pid | sed 1d); do
        grep -s VmHWM "/proc/$process/status" || true
    done | awk -v service=$service '{ sum += $2 } END { printf "peak memory of %s: %d MiB\n", service, sum / 1024 }'
done

echo "-- restart the same containers, as a reboot does"
project session-manager restart
use_https
want_delivery "after the restart"
! has_logged session-manager "accessible to other users" || fail "the node warns about its files' modes"

echo "-- check the server"
await "status --check" is_healthy

echo "-- upgrade"
previous=$(container session-manager session-manager)
echo "LABEL release=next" >>deploy/Dockerfile
manual server Upgrade 1
[ "$(container session-manager session-manager)" != "$previous" ] || fail "the node wasn't replaced"
use_https
want_delivery "after the upgrade"

echo "-- rotate the master key"
master=$(openssl rand -base64 32)
sed -i "/^MASTER_KEYS=/s#\$#,2:$master#" deploy/.env
manual server "Rotate the master key" 1
want_delivery "after the rotation"
! volume_has session-manager_data "$master" || fail "the master key is in the volume"

echo "-- the backup is encrypted"
await "the backup" backup_has "after the rotation"
! volume_has drill_data xyzzy || fail "the backup has the webhook's URL unencrypted"
(export MASTER_KEYS= && project drill run --rm -T session-manager accept-backup --hold --yes </dev/null 2>&1) |
    grep "the database is encrypted" || fail "the backup opens without the master key"
project drill down -v

echo "-- rehearse a restore"
manual backups "Rehearse a restore" 1
url=http://$(address "$(container drill session-manager)"):3001
await "the copy's webhook" shows /webhooks xyzzy
[ "$(container drill '')" = "$(container drill session-manager)" ] || fail "the rehearsal started more than a node"
! $program -f deploy/compose-single.yml config | grep subnet || fail "a rehearsal would need production's subnet"
manual backups "Rehearse a restore" 2

echo "-- Caddy logs no keys"
use_https
docker kill "$(container session-manager session-manager)" >/dev/null
! api "/status?access_token=$key" || fail "a killed node responded"
await "Caddy's error" has_logged caddy '"status":502'
! has_logged caddy "$key" || fail "Caddy's log has the API key"

echo "-- lose the volumes, and recover"
project session-manager down -v
manual backups Recover 1
manual backups Recover 2
use_https
want_delivery "after the recovery"
want_settings

echo "-- start from an existing container"
project session-manager down -v
serve plain -v "$PROJECT-plain:/data" -e SESSION_MANAGER_ADMIN_KEY="$key" "$image" serve --listen 0.0.0.0:3001 --node-name node1 \
    --whatsapp-endpoint "$WHATSAPP_ENDPOINT" --whatsapp-root-key "$WHATSAPP_ROOT_KEY" --webhook-allow-private
url=http://$(address "$PROJECT-plain"):3001
await "the plain container" api /readyz -o /dev/null
link_account
volume_has plain xyzzy || fail "an unencrypted database doesn't show the webhook's URL"

sed -i 's/=backup, /=/; /^MASTER_KEYS=/d' deploy/.env
manual server "Start from an existing container" 1
manual server "Set it up" 2
use_https
manual server "Start from an existing container" 2
want_delivery "after the move"
! volume_has session-manager_data xyzzy || fail "the moved database is not encrypted"
echo "server-test: passed"
