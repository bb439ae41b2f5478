#!/bin/sh
# etcd-member.sh OTHER asks the etcd on the machine OTHER to replace this machine's member with an empty one.
set -eu
umask 022
other=$1
url=https://$(hostname):2380
cd /etc/etcd

# etcd rejects a change for some seconds after a member has connected.
member() {
    curl -fsS -m 10 --retry 15 --retry-delay 2 --retry-all-errors --cacert etcd_ca --cert etcd_cert --key etcd_key \
        "https://$other:2379/v3/cluster/member/$1" -d "$2"
}

members=$(member list '{}')
id=$(echo "$members" | python3 -c '
import json, sys
print(*(m["ID"] for m in json.load(sys.stdin)["members"] if sys.argv[1] in m["peerURLs"]))' "$url")

[ -z "$id" ] || member remove "{\"ID\":\"$id\"}"
member add "{\"peerURLs\":[\"$url\"]}"

# Only the first start needs this. etcd.yml removes it, so that the member can later be part of a new etcd.
mkdir -p /etc/systemd/system/etcd.service.d
printf '[Service]\nEnvironment=ETCD_INITIAL_CLUSTER_STATE=existing\n' >/etc/systemd/system/etcd.service.d/join.conf
