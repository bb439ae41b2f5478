#!/bin/sh
# Requests the inventory's heartbeat_url if the whole cluster works, and otherwise says why not. It runs on node1, node2 and node3, and
# each of them checks all machines, because one request is enough to keep the monitor quiet.
set -eu
cd /etc/cluster-heartbeat
url=$(cat url)
[ -n "$url" ] || exit 0

fail() {
    echo "No heartbeat: $*" >&2
    exit 1
}

# A node that the operator has drained fails its own check, but nothing is wrong with it.
check_node() {
    report=$(session-manager status --check --url "https://$1:3001" --ca-file /etc/haproxy/node_ca --key-file admin_key 2>&1) ||
        echo "$report" | grep -qE "^$1 +drained " || fail "$1: $(echo "$report" | tail -n 1)"
}

certificate() { echo "$handshake" | openssl x509 -noout "$@"; }
certificate_time() { date -d "$(certificate "$1" | cut -d= -f2)" +%s; }

# The certificate's issuer isn't checked, because the machines needn't trust a company's own CA.
check_balancer() {
    code=$(curl -sSk -m 10 -o /dev/null -w '%{http_code}' --connect-to "::$1:" "https://$domain/livez") ||
        fail "HAProxy on $1 doesn't respond"
    [ "$code" -lt 500 ] || fail "HAProxy on $1 reaches no node"

    handshake=$(timeout 10 openssl s_client -connect "$1:443" -servername "$domain" </dev/null 2>/dev/null) || true
    certificate -checkhost "$domain" | grep -q 'does match' || fail "HAProxy on $1 has no certificate for $domain"

    # Renewal is due with a third of the lifetime left, so a short-lived certificate gets less than a week's notice.
    week=604800
    sixth=$((($(certificate_time -enddate) - $(certificate_time -startdate)) / 6))
    [ $(($(certificate_time -enddate) - $(date +%s))) -gt $((sixth < week ? sixth : week)) ] ||
        fail "the site's certificate on $1 expires on $(certificate -enddate | cut -d= -f2)"
}

domain=$(cat domain)
for node in $(cat nodes); do check_node "$node"; done
for balancer in node1 node2 node3; do check_balancer $balancer; done

# Only the primary knows whether backups work, so the standbys leave the heartbeat to it.
if [ -e /etc/pgbackrest/conf.d/bucket.conf ]; then
    ! ls ~postgres/*/*/standby.signal >/dev/null 2>&1 || exit 0
    find ~postgres -maxdepth 1 -name last-good-backup -mmin -3 | grep -q . ||
        fail "no backup check has passed for 3 minutes. See: journalctl -u database-backup"
fi

curl -fsSL -m 10 -o /dev/null "$url" || fail "the cluster works, but the request to heartbeat_url failed"
