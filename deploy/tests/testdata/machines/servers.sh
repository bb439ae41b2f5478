# The operator's functions that start other companies' servers.

# start_s3 serves the manual's bucket with its two keys. pgBackRest requires HTTPS.
start_s3() {
    mkdir ~/s3
    cat >~/s3.json <<'END'
{"identities": [
  {"name": "writer", "credentials": [{"accessKey": "WRITER_ID", "secretKey": "WRITER_SECRET"}], "actions": ["List", "Read", "Write"]},
  {"name": "reader", "credentials": [{"accessKey": "READER_ID", "secretKey": "READER_SECRET"}], "actions": ["List", "Read"]}
]}
END
    weed server -dir ~/s3 -ip 10.0.0.100 -master.volumeSizeLimitMB 100 -volume.max 30 -s3 -s3.config ~/s3.json \
        -s3.port.https 443 -s3.cert.file ~/tls/servers.pem -s3.key.file ~/tls/servers.key >~/s3.log 2>&1 &
    await curl -s -o /dev/null https://s3.example
    echo 's3.bucket.create -name whatsapp-backups' | weed shell -master 10.0.0.100:9333

    # Just after its start, SeaweedFS can accept an object and then fail to return it.
    await probe_s3 -X PUT -H 'Content-Type: text/plain' -d probe
    await probe_s3
}

probe_s3() {
    curl -sSf --aws-sigv4 aws:amz:us-east-1:s3 -u WRITER_ID:WRITER_SECRET -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' "$@" \
        https://s3.example/whatsapp-backups/probe
}

# start_pebble serves ACME at https://acme.example:14000/dir. Each order needs a new challenge. Everyone trusts the certificates.
start_pebble() {
    cat >~/pebble.json <<END
{"pebble": {"listenAddress": "10.0.0.100:14000", "managementListenAddress": "10.0.0.100:15000", "httpPort": 80, "tlsPort": 443,
  "certificate": "$HOME/tls/servers.pem", "privateKey": "$HOME/tls/servers.key"}}
END
    PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 PEBBLE_AUTHZREUSE=0 pebble -config ~/pebble.json >~/pebble.log 2>&1 &
    await curl -sf -o ~/tls/pebble.pem https://acme.example:15000/roots/0

    trust ~/tls/pebble.pem
    for machine in $(running); do
        ssh "root@$machine" 'tee /usr/local/share/ca-certificates/pebble.crt >>/etc/ssl/certs/ca-certificates.crt' <~/tls/pebble.pem
    done
}

# start_managed_postgres serves postgres://app@db.example/whatsapp, only over TLS. The role's password is in ~/database_password.
start_managed_postgres() {
    echo 'p@ss/word: #1' >~/database_password
    power on 10.0.0.9
    scp ~/tls/servers.* root@db.example:/srv/
    ssh -n root@db.example 'apt-get update -q && apt-get install -qy postgresql'
    ssh root@db.example sh -e <<END
cd /etc/postgresql/*/main
chown postgres /srv/servers.*
pg_conftool set listen_addresses '*'
pg_conftool set ssl_cert_file /srv/servers.pem
pg_conftool set ssl_key_file /srv/servers.key
echo 'hostssl whatsapp app 10.0.0.0/24 scram-sha-256' >>pg_hba.conf
runuser -u postgres -- psql -c "CREATE USER app PASSWORD '$(cat ~/database_password)'" -c 'CREATE DATABASE whatsapp OWNER app'
systemctl restart 'postgresql@*'
END
}

# start_receiver logs heartbeats and webhook calls with their source in ~/requests. It fails every POST, so events stay undelivered.
start_receiver() {
    mkdir ~/receiver
    touch ~/receiver/heartbeat ~/receiver/cluster
    python3 -m http.server --bind 10.0.0.100 --directory ~/receiver 8000 >~/requests 2>&1 &
}

# prepare_compose_server installs what docs/server.md needs on the machine "server", whose API will be at $server.
server=http://10.0.0.6:3001
prepare_compose_server() {
    power on 10.0.0.6
    echo '10.0.0.6 server' >>/etc/hosts
    tar -ch deploy/compose-single.yml bin/session-manager | ssh server 'mkdir session-manager; tar -x -C session-manager'
    ssh server 'cat >session-manager/deploy/.env' <<END
PUBLIC_ADDRESS=${server#http://}
SESSION_MANAGER_WHATSAPP_ENDPOINT=ws://10.0.0.100:4000/ws/chat
SESSION_MANAGER_WHATSAPP_ROOT_KEY=$(root_key)
SESSION_MANAGER_WEBHOOK_ALLOW_PRIVATE=true
END

    # Docker changes the settings of the machine's own network, and its storage can't be on the machine's overlay. The image is a stand-in.
    ssh root@server sh -e <<'END'
mount --bind /proc/sys/net /proc/sys/net
mount -o remount,bind,rw /proc/sys/net
mount --mkdir -t tmpfs docker /var/lib/docker
apt-get update -q
apt-get install -qy docker.io docker-cli docker-compose busybox-static </dev/null

install -D -t image/bin /bin/busybox
chroot image /bin/busybox --install -s /bin
install -d -o 65532 -g 65532 image/data
install ~admin/session-manager/bin/session-manager image/
tar -C image -c . | docker import -c 'USER 65532:65532' -c 'ENV SESSION_MANAGER_DATA=/data TMPDIR=/data' \
    -c 'ENTRYPOINT ["/session-manager"]' - session-manager:local
END
}
