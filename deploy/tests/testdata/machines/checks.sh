# The operator's functions that check a cluster.

has_standbys() { [ "$(ssh -n root@node2 patronictl list | grep -c 'Quorum Standby | streaming')" = 2 ]; }
is_on_hold() { api $site/sessions | grep -q ON_HOLD; }
encryption() { sql "$(primary)" 'SELECT mode FROM encryption'; }

# all_nodes_run PROGRAMS succeeds if each machine's node is ready and has that directory's version.
all_nodes_run() {
    version=$("$1/session-manager" version | awk 'NR == 1 { print $2 }')
    [ "$(status | grep -E '^node[0-9]+ +ready +true ' | grep -cF " $version")" = "$(running | wc -l)" ]
}

# served_certificate MACHINE prints the fingerprint of the site's certificate, and fails unless the certificate is valid.
served_certificate() {
    via "$1" curl -sSf -o /dev/null $site/livez &&
        openssl s_client -connect "$1:443" -servername whatsapp.example </dev/null 2>/dev/null | openssl x509 -noout -fingerprint
}

serves() { [ "$(served_certificate "$1")" = "$(openssl x509 -noout -fingerprint -in "$2")" ]; }

# processes [UNIT...] prints a line for each machine, which changes when one of these services restarts. The default is all of ours.
processes() {
    for machine in $(running); do
        echo "$machine $(ssh -n "root@$machine" systemctl show -P InvocationID "${*:-session-manager etcd patroni haproxy}" | xargs)"
    done
}

# changes_nothing COMMAND... fails if the playbook that the command runs reports a change, or restarts a service.
changes_nothing() {
    processes >~/processes
    "$@"
    grep -q ' changed=0 ' ~/output
    not grep ' changed=[1-9]' ~/output
    processes | diff ~/processes -
}

# refuses PATTERN expects "make cluster" to fail without a change, and with a matching reason.
refuses() {
    changes_nothing not cluster
    sed -n '/^fatal:\|^failed:\|ERROR/,$p' ~/output | grep -iE "$1"
}

journals() {
    for machine in $(running); do
        for unit in session-manager etcd patroni haproxy database-backup cluster-heartbeat; do
            ssh -n "root@$machine" journalctl -q -n 15 -u $unit || true
        done
    done
}

# beats succeeds if a run of the heartbeat on all machines requests the monitor's URL. Their reasons are in ~/reasons.
beats() {
    before=$(grep -c /cluster ~/requests) || true
    for machine in node1 node2 node3; do ssh -n root@$machine /etc/cluster-heartbeat/heartbeat.sh || true; done >~/reasons 2>&1
    cat ~/reasons
    [ "$(grep -c /cluster ~/requests)" -gt "$before" ]
}

# is_silent REASON succeeds if no machine sends the heartbeat, and one gives that reason.
is_silent() { ! beats && grep -q "$1" ~/reasons; }

# strand MACHINE keeps a machine's Postgres stopped until the primary has removed the log that it needs, with lower limits.
strand() {
    ssh -n "root@$1" systemctl stop patroni
    ssh -n root@node2 patronictl edit-config --force --quiet --pg max_slot_wal_keep_size=16MB --pg wal_keep_size=16MB
    await has_other_primary "$1"
    await prints ^16MB sql "$(primary)" 'SHOW wal_keep_size'
    for _ in $(seq 8); do sql "$(primary)" "SELECT pg_create_restore_point('filler'), pg_switch_wal(); CHECKPOINT"; done

    ssh -n root@node2 patronictl edit-config --force --quiet --pg max_slot_wal_keep_size=4GB --pg wal_keep_size=1GB
    ssh -n "root@$1" systemctl start patroni
    await logged "$1" patroni 'has.already.been.removed'
}

has_other_primary() { leader=$(primary) && [ "$leader" != "$1" ]; }
