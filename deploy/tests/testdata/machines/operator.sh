# The functions of the operator's shell.
whatsapp=http://10.0.0.100:4000
site=https://whatsapp.example
export VERSION=test # the clone has no changelog

. deploy/tests/testdata/machines/checks.sh
. deploy/tests/testdata/machines/traffic.sh
. deploy/tests/testdata/machines/servers.sh

fail() {
    echo "failed: $*" >&2
    exit 1
}

# not fails if a command succeeds. The shell's own "!" never ends a script.
not() { if "$@"; then fail "this should have failed: $*"; fi; }

# await repeats a command until it succeeds.
await() (
    set +x
    for _ in $(seq 300); do
        if "$@"; then return; fi
        sleep 1
    done
    fail "gave up waiting for: $*"
)

# prints PATTERN COMMAND... succeeds if a line of the command's output matches.
prints() (
    pattern=$1
    shift
    "$@" 2>&1 | grep -E -e "$pattern"
)

# via MACHINE COMMAND... runs curl or api through that machine's HAProxy.
via() (
    machine=$1
    shift
    "$@" --connect-timeout 3 --connect-to "::$machine:"
)

api() { curl -sSf -m 30 -H "X-API-Key: $(cat ~/cluster/admin_key)" -H "X-Cliente-Id: ${account:-51}" "$@"; }
status() { SESSION_MANAGER_API_KEY=$(cat ~/cluster/admin_key) bin/session-manager status --url $site; }
counter() { curl -sf $whatsapp/stats | jq -e ".$1"; }
root_key() { sed -n 's/.*root_key=//p' ~/emulator.log; }
sql() { echo "$2" | ssh "root@$1" 'cd /; runuser -u postgres -- psql -At -v ON_ERROR_STOP=1 session_manager'; }
primary() { ssh -n root@node2 patronictl list -f json | jq -er '.[] | select(.Role == "Leader").Member'; }

# logged MACHINE UNIT PATTERN succeeds if a service has logged a matching line.
logged() { ssh -n "root@$1" journalctl -o cat -u "$2" | grep -m 1 "$3"; }

address() { getent hosts "$1" | cut -d' ' -f1; }

# point NAME ADDRESS changes how the operator resolves a name.
point() { sed -i "s/.* $1\$/$2 $1/" /etc/hosts; }

# trust FILE makes the operator trust another CA.
trust() { cat "$1" >>/etc/ssl/certs/ca-certificates.crt; }

# running prints the addresses of the machines that are on.
running() { for file in "$MACHINES"/disks/*/pid; do basename "${file%/pid}"; done; }

destroy() {
    power off "$1"
    rm -r "$MACHINES/disks/$1"
}

# inventory writes cluster.yml for three machines, with the site's certificate from the test CA and the emulator's settings.
inventory() {
    cp deploy/ansible/cluster.example.yml ~/cluster/cluster.yml
    set_variable ansible_user admin
    unset_variable acme_email
    set_variable certificate_files "[$HOME/tls/site.pem, $HOME/tls/site.key]"
    settings
}

unset_variable() { sed -i "/^    $1:/d" ~/cluster/cluster.yml; }

set_variable() {
    unset_variable "$1"
    echo "    $1: $2" >>~/cluster/cluster.yml
}

# settings ['NAME: VALUE'] replaces the inventory's settings with the emulator's and the given one.
settings() {
    emulator="whatsapp-endpoint: 'ws://10.0.0.100:4000/ws/chat', whatsapp-root-key: '$(root_key)', webhook-allow-private: true"
    set_variable settings "{$emulator, ${1:-}}"
}

# emulator_defaults MACHINE points a node at the emulator without the inventory.
emulator_defaults() {
    ssh "root@$1" 'cat >/etc/default/session-manager' <<END
SESSION_MANAGER_WHATSAPP_ENDPOINT=ws://10.0.0.100:4000/ws/chat
SESSION_MANAGER_WHATSAPP_ROOT_KEY=$(root_key)
SESSION_MANAGER_WEBHOOK_ALLOW_PRIVATE=true
END
}

# cluster [VARIABLE=VALUE...] runs "make cluster", and copies its output to ~/output. No run may leave a temporary file.
cluster() {
    code=0
    TMPDIR=~/tmp bash -o pipefail -c '"$@" 2>&1 | tee ~/output' - make cluster INVENTORY=~/cluster/cluster.yml "$@" || code=$?
    [ -z "$(find ~/tmp ~/.ansible/tmp -type f 2>/dev/null)" ] || fail "the run has left temporary files"
    return $code
}

# cluster_on_terminal ANSWER [VARIABLE=VALUE...] is like cluster, but has a terminal, and answers the question.
cluster_on_terminal() {
    answer=$1
    shift
    : >~/output
    { await grep -qF '[y/N]' ~/output && sleep 3 && printf '%s\r' "$answer" && await grep -q 'PLAY RECAP' ~/output; } |
        ANSIBLE_NOCOLOR=1 script -qefc "make cluster INVENTORY=~/cluster/cluster.yml $*" ~/output
}
