#!/bin/sh
# Injects faults into the containers of $PROJECT, one at a time, and waits for the cluster to recover after each. Node faults target the
# node that owns the most accounts.
set -eu
cd "$(dirname "$0")/../.."
. deploy/composetest/compose.sh

busiest() { status | sort -k6,6nr | awk '$6 > 0 {print $1; exit}'; }
name() { docker inspect -f '{{.Name}}' "$1" | tr -d /; }
# disturb WHAT sets $node to the busiest node and announces the fault.
disturb() {
    until_true 30 "a node that owns an account" owned
    begun=$(date +%s)
    echo "$(date +%T) $1: $(name "$node"), owner of $(status | awk -v n="$node" '$1 == n {print $6}')"
}
# owned sets $node, and fails if no node owns an account. moved succeeds once $node owns none.
owned() { node=$(busiest) && [ -n "$node" ]; }
moved() { members=$(status) && ! echo "$members" | awk -v n="$node" '$1 == n && $6 > 0' | grep -q .; }
# back [N] waits until the cluster has recovered with N nodes, three by default.
back() { whole "${1:-3}"; echo "   recovered after $(($(date +%s) - begun)) s"; }

# scale N scales to N nodes, and deletes the volumes that Compose leaves behind when it removes a container.
scale() {
    # shellcheck disable=SC2046
    volumes=$(docker inspect -f '{{range .Mounts}}{{if eq .Type "volume"}}{{.Name}} {{end}}{{end}}' $(compose ps -q node))
    said=$(compose up -d --no-recreate --scale node="$1" 2>&1) || { echo "$said" >&2; return 1; }
    for volume in $volumes; do
        # This fails harmlessly for a volume that is still in use.
        docker volume rm "$volume" >/dev/null 2>&1 || true
    done
}

# crash kills a container's process directly, so that the restart policy has to bring it back. Without root it falls back to docker kill,
# which bypasses the policy and needs docker start. It waits for the new process, because the old one still looks healthy until Docker and
# the cluster notice the crash.
crash() {
    pid=$(process "$1")
    [ "$pid" -gt 1 ] || { echo "$(name "$1") is not running, so it cannot be crashed" >&2; return 1; }
    kill -9 "$pid" 2>/dev/null || { docker kill "$1" && docker start "$1"; } >/dev/null
    until_true 60 "$(name "$1") to restart" another "$1" "$pid"
}
process() { docker inspect -f '{{.State.Pid}}' "$1"; }
# another CONTAINER PID succeeds once the container runs a process other than PID.
another() { now=$(process "$1") && [ "$now" -gt 1 ] && [ "$now" != "$2" ]; }

# cut_off disconnects $node from both networks, and put_back reconnects it.
cut_off() { for network in front back; do docker network disconnect "${PROJECT}_$network" "$node"; done; }
put_back() { for network in front back; do docker network connect --alias node "${PROJECT}_$network" "$node"; done; }

# Never leave a node paused or disconnected when the script exits.
node=""
release() { docker unpause "$node" || put_back || true; }
trap 'release >/dev/null 2>&1' EXIT
trap 'exit 130' INT TERM

disturb "SIGKILL"
docker kill "$node" >/dev/null
until_true 30 "its accounts to move" moved
echo "   accounts moved within $(($(date +%s) - begun)) s"
docker start "$node" >/dev/null
back

disturb "crash"
crash "$node"
back

disturb "pause of 10 s"
# Retry, because runc can fail to freeze a container while a health check is starting.
until_true 30 "Docker to pause $(name "$node")" docker pause "$node" >/dev/null
sleep 10
docker unpause "$node" >/dev/null
back

disturb "network cut of 10 s"
cut_off
sleep 10
put_back
back

disturb "SIGTERM"
docker stop -t 40 "$node" >/dev/null
code=$(docker inspect -f '{{.State.ExitCode}}' "$node")
[ "$code" = 0 ] || { echo "the stopped node exited with $code, want 0" >&2; exit 1; }
echo "   exit 0 after $(($(date +%s) - begun)) s"
docker start "$node" >/dev/null
back

disturb "scale to five nodes"
scale 5
back 5
disturb "scale back to three nodes"
scale 3
back

disturb "crash of an etcd member"
crash "$(compose ps -q etcd1)"
back
