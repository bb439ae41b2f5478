#!/bin/sh
# Starts the unmodified docker-compose.yml with the emulator, sends traffic through the load balancer while disturb.sh kills, pauses and
# disconnects containers, and then tears everything down. It uses its own Compose project, on ports that Docker chooses.
set -eu
cd "$(dirname "$0")/.."
export PROJECT="session-manager-test-$$"
export PUBLIC_ADDRESS=127.0.0.1:0 EMULATOR_ADDRESS=127.0.0.1:0
work=$(mktemp -d)
# fail prints the reason immediately, and finish repeats it after the container logs.
fail() { reason=$*; echo "compose-test: $reason" >&2; exit 1; }
. deploy/composetest/compose.sh

deploy/scripts/install-dev-tools.sh docker curl jq ffmpeg
if ! docker info >/dev/null 2>&1; then
    [ "$(id -u)" = 0 ] || fail "cannot reach Docker: start the daemon, or give $(id -un) access to it"
    dockerd >"$work/dockerd" 2>&1 &
    daemon=$!
    until_true 60 "a Docker daemon" docker info >/dev/null 2>&1 || { tail -20 "$work/dockerd"; kill $daemon; exit 1; }
fi

finish() {
    code=$?
    trap - EXIT INT TERM
    if [ $code != 0 ]; then
        compose ps || true
        compose logs --no-color --tail=60 node lb postgres 2>&1 || true
    fi
    compose down -v -t 5 >"$work/down" 2>&1 || { reason="${reason:-} compose down failed: $(cat "$work/down")" code=1; }
    [ -z "${made_secrets:-}" ] || rm -rf deploy/secrets
    for kind in container volume network; do
        left=$(docker $kind ls -q --filter "label=com.docker.compose.project=$PROJECT")
        [ -z "$left" ] || { reason="${reason:-} left behind: $kind $left" code=1; }
    done
    [ -z "${daemon:-}" ] || { kill "$daemon"; wait "$daemon" || true; }
    rm -rf "$work"
    [ $code != 0 ] || { echo "compose-test: passed"; exit 0; }
    echo "compose-test: failed: ${reason:-exit code $code}" >&2
    exit $code
}
trap finish EXIT
trap 'exit 130' INT TERM

echo "== images"
[ -d deploy/secrets ] || made_secrets=1
deploy/standins/build.sh
compose run --rm secrets >"$work/secrets" 2>&1 || { tail -50 "$work/secrets"; fail "generating secrets failed"; }
# Build sequentially, so that the later builds reuse the first one's cache.
minimal=session-manager:local-minimal
{ compose build node && compose build emulator && docker build -f deploy/Dockerfile --target minimal -t $minimal .; } >"$work/build" 2>&1 ||
    { tail -50 "$work/build"; fail "building the images failed"; }
# check_image IMAGE MEGABYTES checks that an image is smaller than MEGABYTES, and runs the node as a user other than root.
check_image() {
    size=$(docker image inspect -f '{{.Size}}' "$1")
    user=$(docker image inspect -f '{{.Config.User}}' "$1")
    echo "$1: $size bytes, user $user"
    [ "$size" -lt "${2}000000" ] || fail "$1 is not under $2 MB"
    case $user in "" | 0 | 0:* | root*) fail "$1 runs as root" ;; esac
    docker run --rm --network none "$1" --version || fail "$1 does not run"
}
check_image session-manager:local 700
check_image $minimal 70

echo "== one container"
deploy/composetest/single-test.sh || fail "the single container failed"

echo "== backups"
deploy/composetest/backup-test.sh || fail "the single container's backups failed"

echo "== one server"
deploy/composetest/server-test.sh || fail "the server with HTTPS failed"

echo "== up"
compose up -d >"$work/up" 2>&1 || { cat "$work/up"; fail "compose up failed"; }
whole 3 2>"$work/whole" || fail "$(cat "$work/whole")"
for container in $(compose ps -q); do
    limits=$(docker inspect -f '{{.HostConfig.Memory}} {{.HostConfig.NanoCpus}} {{.HostConfig.RestartPolicy.Name}}' "$container")
    case " $limits " in *" 0 "* | *" no "*) fail "$(docker inspect -f '{{.Name}}' "$container"): missing resource limit or restart policy: $limits" ;; esac
    for secret in admin_key postgres_password; do
        ! docker inspect "$container" | grep -qF "$(cat deploy/secrets/$secret)" || fail "docker inspect $container reveals $secret"
    done
done

echo "== traffic with injected faults"
API_KEY=$(cat deploy/secrets/admin_key)
export API_KEY
api=http://$(compose port lb 3001) emulator=http://$(compose port emulator 4000)
# A pipeline returns tee's exit code, so record a failure in a file.
{ bin/bench smoke --url "$api" --emulator "$emulator" \
    --incoming "$work/acknowledged" deploy/composetest/disturb.sh 2>&1 || touch "$work/failed"; } | tee "$work/use"
[ ! -e "$work/failed" ] || fail "$(tail -n 25 "$work/use")"

# Every message that was acknowledged to WhatsApp must be stored as an event.
sort "$work/acknowledged" >"$work/want"
compose exec -T postgres psql -U session_manager -d session_manager -Atc "SELECT substr(identity, strpos(identity, '/') + 1) FROM events UNION SELECT message_id FROM outbox" | tr -d '\r' | sort >"$work/have"
lost=$(comm -23 "$work/want" "$work/have" | wc -l)
echo "events: $(wc -l <"$work/have") messages stored; $lost of $(wc -l <"$work/want") acknowledged messages are missing"
[ "$lost" = 0 ] || fail "incoming messages were lost"

echo "== conversion"
# Account 1, which the traffic test has linked, sends a WAV file as a voice note. Only ffmpeg in the container can make that Opus.
listener=5491199999997
ffmpeg -nostdin -v error -f lavfi -i sine=duration=2 "$work/tone.wav"
curl -fsS -o /dev/null "$emulator/phones" -d "{\"number\":\"$listener\"}" || fail "adding a phone failed"
sent=$(curl -sS --fail-with-body --max-time 60 "$api/send" -H "X-API-Key: $API_KEY" -H 'X-Cliente-Id: 1' \
    -F to=$listener -F type=voice -F "file=@$work/tone.wav") || fail "sending a WAV file as a voice note failed: $sent"
received() { inbox=$(curl -fsS "$emulator/phones/$listener/inbox") && echo "$inbox" | jq -e 'length > 0' >/dev/null; }
until_true 30 "the voice note" received || fail "the voice note did not arrive"
echo "$inbox" | jq -ce '.[0] | select(.type == "voice" and .problem == null) | .file |
    select(.mimetype == "audio/ogg; codecs=opus" and .problem == null)' || fail "the phone can't play the voice note: $inbox"
