# Helpers for the containers of the Compose project $PROJECT. Sourced by compose-test.sh and disturb.sh.
# shellcheck shell=sh

if docker compose version >/dev/null 2>&1; then
    compose() { docker compose -p "$PROJECT" --env-file deploy/emulator.env "$@"; }
else
    compose() { docker-compose -p "$PROJECT" --env-file deploy/emulator.env "$@"; }
fi

# until_true SECONDS WHAT COMMAND... retries COMMAND until it succeeds. After SECONDS it fails with a message that names WHAT.
until_true() {
    limit=$1 what=$2 since=$(date +%s)
    shift 2
    until "$@"; do
        [ $(($(date +%s) - since)) -lt "$limit" ] || { echo "timed out after $limit s waiting for $what" >&2; return 1; }
        sleep 1
    done
}

# ids [SERVICE] prints the IDs of the project's containers. The functions that poll use it instead of Compose, whose version 1 is a Python
# program that is expensive to start.
ids() {
    docker ps -aq --filter "label=com.docker.compose.project=$PROJECT" --filter "label=com.docker.compose.service${1:+=$1}"
}

# status prints one line per node, fetched through the load balancer: NODE STATE ALIVE ADDRESS SESSIONS OWNED ...
status() {
    balancer=$(docker port "$(ids lb)" 3001) || return 1
    SESSION_MANAGER_API_KEY=$(cat deploy/secrets/admin_key) bin/session-manager status --url "http://$balancer" 2>/dev/null |
        grep -E ' (true|false) '
}

# containers prints each container's state, health, name and recent failed health checks. One without a health check counts as healthy.
containers() {
    # shellcheck disable=SC2046
    docker inspect -f '{{.State.Status}} {{with .State.Health}}{{.Status}}{{else}}healthy{{end}} {{.Name}}{{with .State.Health}}{{range .Log}}{{if .ExitCode}} {{.ExitCode}} {{printf "%q" .Output}}{{end}}{{end}}{{end}}' $(ids)
}

# is_whole N succeeds if the cluster has exactly N nodes, all are ready and alive, and every container is healthy.
is_whole() {
    members=$(status) || return 1
    [ "$(echo "$members" | grep -cE ' ready +true ')" = "$1" ] && [ "$(echo "$members" | wc -l)" = "$1" ] || return 1
    states=$(containers) && ! echo "$states" | grep -qv '^running healthy '
}

# whole N waits until is_whole succeeds. The timeout allows a slow machine to start all containers.
whole() {
    until_true 120 "$1 ready and healthy nodes" is_whole "$1" && return
    { status || true; containers; } >&2
    return 1
}
