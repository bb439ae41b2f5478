#!/bin/sh
# Links an account in the container of compose-single.yml, replaces the container, and sends again without a new scan. It then does the
# same with the manual's docker run command, and tries the README's emulated container. compose-test.sh runs it once the images are built.
set -eu
cd "$(dirname "$0")/../.."
export PROJECT="session-manager-single-$$" PUBLIC_ADDRESS=127.0.0.1:0 ADMIN_KEY=
export COMPOSE_FILE=deploy/compose-single.yml:deploy/composetest/compose-single-emulator.yml
. deploy/composetest/compose.sh
. deploy/emulator.env
account=5491100000051
contact=5491100000001

fail() { echo "single-test: $*" >&2; docker logs --tail 40 "$container" >&2; exit 1; }
trap 'docker rm -f "$PROJECT" >/dev/null 2>&1 || true; compose down -v -t 5 >/dev/null 2>&1' EXIT
trap 'exit 130' INT TERM

# use CONTAINER waits until the container's node is ready, and directs later requests to it.
use() {
    container=$1
    url=http://$(docker port "$container" 3001)
    until_true 60 "the node" bin/session-manager health --url "$url" >/dev/null 2>&1 || fail "the node is not ready"
}
api() { path=$1; shift; curl -fsS "$url$path" -H "X-API-Key: $key" -H 'X-Cliente-Id: 51' "$@"; }
is_rejected() { [ "$(curl -s -o /dev/null -w '%{http_code}' "$url/cluster" -H "X-API-Key: $1")" = 401 ]; }
is_linked() { api /status | grep -q READY; }
has_arrived() { curl -fsS "$emulator/phones/$contact/inbox" | grep -qF "$1"; }

# check TEXT sends a message, and checks that the node neither works without a key nor logs it.
check() {
    until_true 60 "the account" is_linked || fail "$1: the account is not linked"
    api /send -o /dev/null -d "{\"to\":\"$contact\",\"message\":\"$1\"}" || fail "$1: sending failed"
    until_true 30 "the message" has_arrived "$1" || fail "$1: the message did not arrive"
    is_rejected "" || fail "$1: the API is open without a key"
    ! docker logs "$container" 2>&1 | grep -qF "$key" || fail "$1: the log has the key"
    echo "sent $1"
}

compose up -d --no-build
use "$(compose ps -q session-manager)"
docker logs "$container" 2>&1 | grep -q /data/admin_key || fail "the log doesn't name the key's file"
created=$(docker exec "$container" cat /data/admin_key)
key=$created
emulator=http://$(compose port emulator 4000)
for number in $account $contact; do
    curl -fsS -o /dev/null "$emulator/phones" -d "{\"number\":\"$number\"}"
done
api /session/qr | curl -fsS -o /dev/null "$emulator/phones/$account/scan" -d @- || fail "scanning the QR code failed"
check "from the first container"

ADMIN_KEY=key-from-a-variable-$PROJECT
key=$ADMIN_KEY
compose up -d --no-build --force-recreate session-manager
use "$(compose ps -q session-manager)"
check "from a new container, with the key in a variable"
is_rejected "$created" || fail "the key in the file still works"

# The manual's command, with this test's names, a free port and the emulator.
docker rm -f "$container" >/dev/null
emulated="--network ${PROJECT}_default -e SESSION_MANAGER_WHATSAPP_ENDPOINT=$WHATSAPP_ENDPOINT"
emulated="$emulated -e SESSION_MANAGER_WHATSAPP_ROOT_KEY=$WHATSAPP_ROOT_KEY"
sed -n '/^docker run -d --name session-manager /,/:local$/p' deploy/docs/docker.md |
    sed "s#--name session-manager#--name $PROJECT $emulated#; s#session-manager-data#${PROJECT}_data#; s#:3001:#:0:#" | sh -e >/dev/null
key=$created
use "$PROJECT"
check "from docker run, after a kill"

# run_emulated FLAGS runs the README's command, with this test's name and free ports.
run_emulated() {
    sed -n '/^\$ docker run /,/[^\\]$/p' README.md | sed "s#^. docker run#docker run --name $PROJECT $1#; s#:[0-9]*:#:0:#g" | sh -e
}
volume_files() {
    docker run --rm --network none -v "${PROJECT}_data:/data" --entrypoint find session-manager:local /data -printf '%p %s %T@\n'
}

docker rm -f "$PROJECT" >/dev/null
before=$(volume_files)
run_emulated "-v ${PROJECT}_data:/data" 2>&1 | grep -q "without that volume" || fail "the emulator accepted a real volume"
[ "$(volume_files)" = "$before" ] || fail "the emulator changed a real volume"

run_emulated -d >/dev/null
key=$(sed -n 's/.*ADMIN_KEY=\([^ ]*\).*/\1/p' README.md)
use "$PROJECT"
! docker port "$PROJECT" | grep -v ' 127.0.0.1:' || fail "a port is published on other addresses"
emulator=http://$(docker port "$PROJECT" 4000)
api /emulator/link -X POST -o /dev/null || fail "linking an emulated phone failed"
check "from the emulated container"
curl -fsS "$url/manual/operator/backups" -o /dev/null || fail "the image has no manual"
