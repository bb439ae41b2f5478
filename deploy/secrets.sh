#!/bin/sh
# Generates a cluster's secrets in DIR. Existing secrets are kept, so it is safe to run again.
#   secrets.sh [PROGRAM [DIR [NAMES [MACHINE...]]]]
# PROGRAM is the session-manager binary, and NAMES are the subject alternative names of the cluster's machines. The
# defaults suit docker-compose.yml. Only its owner can enter DIR, but the mounted files are world-readable because the containers run as
# different users. Each further MACHINE runs only a node, and gets a certificate of its own.
set -eu
manager=${1:-$(dirname "$0")/../bin/session-manager}
dir=${2:-$(dirname "$0")/secrets}
names=${3:-DNS:etcd1,DNS:etcd2,DNS:etcd3}
shift $(($# < 3 ? $# : 3))
umask 077
command -v openssl >/dev/null || "$(dirname "$0")/scripts/install-dev-tools.sh" openssl
mkdir -p "$dir"

random() { head -c "$1" /dev/urandom | od -An -tx1 | tr -d ' \n'; }

[ -s "$dir/cluster" ] || head -c 32 /dev/urandom >"$dir/cluster"
[ -s "$dir/postgres_password" ] || random 24 >"$dir/postgres_password"
[ -s "$dir/rewind_password" ] || random 24 >"$dir/rewind_password"
[ -s "$dir/backup_password" ] || random 32 >"$dir/backup_password"
[ -s "$dir/pgpass" ] || printf '*:*:*:session_manager:%s\n' "$(cat "$dir/postgres_password")" >"$dir/pgpass"
if [ ! -s "$dir/api_keys" ]; then
    "$manager" keys make --file "$dir/api_keys" --name admin --clientes '*,operator' >"$dir/admin_key"
fi

# authority NAME creates a dedicated CA. Any certificate that it signs grants access, so it must not be shared with other services.
authority() {
    [ ! -s "$dir/$1_ca" ] || return 0
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 -subj "/CN=$1 of session-manager" \
        -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,cRLSign \
        -keyout "$dir/$1_ca_key" -out "$dir/$1_ca" 2>/dev/null
}
# certificate AUTHORITY NAME USES NAMES creates a key and a certificate signed by AUTHORITY.
certificate() {
    [ ! -s "$dir/$2_cert" ] || return 0
    openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "/CN=$2" -keyout "$dir/$2_key" -out "$dir/$2_request" 2>/dev/null
    printf 'basicConstraints=critical,CA:FALSE\nkeyUsage=critical,digitalSignature\nextendedKeyUsage=%s\nsubjectAltName=%s\n' "$3" "$4" >"$dir/$2_extensions"
    openssl x509 -req -in "$dir/$2_request" -CA "$dir/$1_ca" -CAkey "$dir/$1_ca_key" -set_serial "0x$(random 16)" -days 3650 -extfile "$dir/$2_extensions" \
        -out "$dir/$2_cert" 2>/dev/null
    rm "$dir/$2_request" "$dir/$2_extensions"
}
authority etcd
certificate etcd etcd serverAuth,clientAuth "$names,DNS:localhost,IP:127.0.0.1"
certificate etcd etcd_client clientAuth DNS:node
authority peer
certificate peer peer serverAuth,clientAuth DNS:node
authority patroni
certificate patroni patroni serverAuth,clientAuth "$names"
authority postgres
certificate postgres postgres serverAuth "$names"
authority node
certificate node node serverAuth "$names"
for machine; do certificate node "$machine" serverAuth "DNS:$machine"; done

cd "$dir"
chmod 0444 etcd_ca etcd_cert etcd_key etcd_client_cert etcd_client_key peer_ca peer_cert peer_key
cd - >/dev/null
chmod 0444 "$dir/cluster" "$dir/postgres_password" "$dir/pgpass"
chmod 0644 "$dir/api_keys"
# In a container this script runs as root, so give the files to the owner of the repository.
[ "$(id -u)" != 0 ] || chown -R --reference="$(dirname "$0")" "$dir"
echo "Secrets are in $dir. The operator's API key is in $dir/admin_key."
