#!/bin/sh
# Sets up Postgres on node1, node2 and node3 for docs/postgres.md: one primary and two standbys, with each commit waiting for one standby.
# Run it as root on those Debian machines:
#   ssh root@node1 sh -s primary < deploy/postgres.sh    sets up the primary, with the nodes' role and database
#   ssh root@node2 sh -s standby < deploy/postgres.sh    deletes the local Postgres data and clones the current primary
#   ssh root@node2 sh -s promote < deploy/postgres.sh    promotes a standby; the old primary must be down
#   ssh root@node2 sh -s status < deploy/postgres.sh     prints the machine's role
set -eu

as_postgres() { runuser -u postgres -- "$@"; }

configure() {
    for setting in "listen_addresses *" "synchronous_standby_names ANY 1 ($others)" "primary_conninfo $primary" \
        "shared_buffers 256MB" "wal_compression lz4" \
        "wal_receiver_timeout 5s" "wal_keep_size 1GB"; do # how far a disconnected standby may fall behind
        pg_conftool "$version" "$name" set "${setting%% *}" "${setting#* }"
    done
    grep -q session_manager "$hba" || for host in node1 node2 node3; do
        echo "hostssl session_manager session_manager $host scram-sha-256"
        echo "hostssl replication standby $host scram-sha-256"
    done >>"$hba"
    install -m 600 -o postgres -g postgres /dev/null /var/lib/postgresql/.pgpass
    echo "*:*:*:standby:$password" >/var/lib/postgresql/.pgpass
}

main() {
    cd /
    me=$(hostname)
    others=$(printf '%s\n' node1 node2 node3 | grep -vx "$me" | paste -sd, -)
    password=$(cat /etc/session-manager/postgres_password)
    # A standby follows whichever other machine is the primary, and gives up on a dead one after 2 s.
    primary="host=$others user=standby sslmode=require application_name=$me target_session_attrs=primary tcp_user_timeout=2000"
    read -r version name _ _ _ data _ <<END
$(pg_lsclusters -h)
END
    hba=/etc/postgresql/$version/$name/pg_hba.conf
    if [ "$1" != status ] && [ -e "/etc/postgresql/$version/$name/postgresql.base.conf" ]; then
        echo "postgres.sh: Patroni manages Postgres on $me, so use patronictl" >&2
        exit 1
    fi

    case $1 in
    primary)
        configure
        pg_ctlcluster "$version" "$name" restart
        # There is no standby yet, so a synchronous commit would block.
        as_postgres env PGOPTIONS='-c synchronous_commit=local' psql -q -v ON_ERROR_STOP=1 <<END
CREATE ROLE session_manager LOGIN PASSWORD '$password' IN ROLE pg_read_all_stats;
CREATE ROLE standby LOGIN REPLICATION PASSWORD '$password';
CREATE DATABASE session_manager OWNER session_manager;
END
        ;;
    standby)
        configure
        pg_ctlcluster "$version" "$name" stop || [ $? = 2 ] # 2 means that it wasn't running
        find "$data" -mindepth 1 -delete
        as_postgres pg_basebackup --pgdata="$data" --dbname="$primary" --checkpoint=fast
        as_postgres touch "$data/standby.signal"
        pg_ctlcluster "$version" "$name" start
        until [ "$(as_postgres psql -Atc "SELECT status FROM pg_stat_wal_receiver")" = streaming ]; do sleep 0.2; done
        ;;
    promote)
        as_postgres psql -Atc "SELECT CASE WHEN pg_promote() THEN '$me is the primary' ELSE '$me is not the primary yet' END"
        ;;
    status)
        as_postgres psql -At <<END
SELECT '$me: ' || CASE WHEN pg_is_in_recovery()
THEN 'standby, has received ' || greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())
ELSE 'primary, standbys: ' || coalesce((SELECT string_agg(application_name, ', ' ORDER BY application_name) FROM pg_stat_replication), 'none') END
END
        ;;
    *)
        echo "usage: postgres.sh primary|standby|promote|status" >&2
        exit 2
        ;;
    esac
}

main "$@"
