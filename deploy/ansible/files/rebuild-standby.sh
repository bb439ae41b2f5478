#!/bin/sh
# Replaces the data of a standby that can't catch up with a copy of the primary. It leaves a standby alone that is making progress.
set -eu
cd /etc/patroni
me=$(hostname)

fail() {
    echo "$*" >&2
    exit 1
}

# ask HOST PATH requests a path of a machine's Patroni, which fails for a role that the machine doesn't have.
ask() { curl -sf -m 5 --cacert patroni_ca --cert patroni_cert --key patroni_key "https://$1:8008/$2"; }
has_role() { ask "$1" "$2" >/dev/null; }
position() { ask "$me" patroni | grep -o '"replayed_location": [0-9]*' || true; }
is_copying() { pgrep -x 'pg_basebackup|pg_rewind' >/dev/null; }

# catches_up succeeds once this machine is a synchronous standby, and fails after a minute without progress.
catches_up() {
    idle=0
    last=""
    until has_role "$me" quorum; do
        now=$(position)
        if is_copying || [ "${now:-$last}" != "$last" ]; then idle=0; else idle=$((idle + 2)); fi
        [ $idle -lt 60 ] || return 1
        last=${now:-$last}
        sleep 2
    done
}

if catches_up; then exit; fi

# Every commit is on both other machines, so this copy has nothing that they lack.
others=$(for host in node1 node2 node3; do
    for role in primary quorum; do [ $host = "$me" ] || ! has_role $host $role || echo $role; done
done | sort | xargs)
[ "$others" = "primary quorum" ] || fail "The other two machines are no longer healthy, so $me keeps its data."

patronictl reinit --force session-manager "$me"
catches_up || fail "Postgres on $me still doesn't follow the primary. See: journalctl -u patroni"
