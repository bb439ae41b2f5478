# The checks of TestClusterBackups, which sources this file in the operator's shell.

heartbeats() { grep -c /heartbeat ~/requests; }

await_heartbeat() {
    before=$(heartbeats)
    until [ "$(heartbeats)" -gt "$before" ]; do sleep 1; done
}

# timed_traffic sends and receives a message about once a second, until ~/stop exists. The texts carry their time.
timed_traffic() (
    set +x
    until [ -e ~/stop ]; do
        now=$(date +%s)
        api -o /dev/null $site/send -d "{\"to\":\"5491100000001\",\"message\":\"out-$now\"}" || echo "$now" >>~/failed
        curl -sSf -o /dev/null $whatsapp/phones/5491100000001/messages -d "{\"to\":\"5491100000051\",\"text\":\"in-$now\"}"
        echo "in-$now" >>~/incoming
        sleep 1
    done
)

# stored prints the texts of timed_traffic that the cluster has in its event log.
stored() { sql "$(primary)" "SET bytea_output = escape; SELECT * FROM events" | grep -oE '\b(in|out)-[0-9]{10}' | sort -u; }

# await_incoming waits until the cluster has stored everything that the phone has sent so far.
await_incoming() {
    cp ~/incoming ~/expected
    until stored >~/stored && ! grep -vxFf ~/stored ~/expected; do sleep 1; done
}

# bucket_outage cuts off the bucket until the primary has discarded log, with a lower limit. No heartbeat may be sent meanwhile.
bucket_outage() {
    leader=$(primary)
    sed 's/^archive-push-queue-max=.*/archive-push-queue-max=32MB\nio-timeout=2/' deploy/pgbackrest/pgbackrest.conf |
        ssh "root@$leader" 'cat >/etc/pgbackrest/pgbackrest.conf'
    nft 'add table outage; add chain outage input { type filter hook input priority 0; }'
    nft 'add rule outage input tcp dport 443 reject with tcp reset'
    sleep 3 # for a run that has already passed its check
    before=$(heartbeats)

    for _ in 1 2 3 4; do sql "$leader" "SELECT pg_create_restore_point('filler'), pg_switch_wal()"; done
    await logged "$leader" patroni dropped.WAL.file
    await logged "$leader" database-backup ERROR:
    [ "$(heartbeats)" = "$before" ]

    ssh "root@$leader" 'cat >/etc/pgbackrest/pgbackrest.conf' <deploy/pgbackrest/pgbackrest.conf
    nft delete table outage
}

# start_copy_on_production_etcd starts the spare machine's node with production's configuration, except for the database.
start_copy_on_production_etcd() {
    grep node /etc/hosts | ssh "root@$spare" 'cat >>/etc/hosts; cp /etc/session-manager.yaml /root/'
    ssh -n root@node2 tar -C /etc -c session-manager | ssh "root@$spare" tar -C /etc -x
    ssh -n root@node2 cat /etc/session-manager.yaml | grep -v -e ^--- -e ^store -e sslmode -e ^tls- -e advertise -e ^name |
        ssh "root@$spare" 'cat >>/etc/session-manager.yaml'
    ssh -n "root@$spare" systemctl start --no-block session-manager
}

# check_loss SECONDS fails if a message of ~/before is gone that was older than that at the time $disaster.
check_loss() {
    stored >~/after
    [ -s ~/after ]
    oldest=$(comm -23 ~/before ~/after | cut -d- -f2 | sort | head -n 1)
    lost=$((disaster - ${oldest:-$disaster}))
    echo "lost the last $lost s"
    [ $lost -le "$1" ]
}
