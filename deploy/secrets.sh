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
# The operator may have created the directory, for the inventory. A group that shares it keeps its access.
[ -z "$(find "$dir/." -prune -perm -001)" ] || chmod go= "$dir"

random() { head -c "$1" /dev/urandom | od -An -tx1 | tr -d ' \n'; }

[ -s "$dir/cluster" ] || head -c 32 /dev/urandom >"$dir/cluster"
[ -s "$dir/postgres_password" ] || random 24 >"$dir/postgres_password"
[ -s "$dir/rewind_password" ] || random 24 >"$dir/rewind_password"
[ -s "$dir/backup_password" ] || random 32 >"$dir/backup_password"
[ -s "$dir/pgpass" ] || printf '*:*:*:session_manager:%s\n' "$(cat "$dir/postgres_password")" >"$dir/pgpass"
if [ ! -s "$dir/api_keys" ]; then
    "$manager" keys make --file "$dir/api_keys" --name admin --clientes '*,operator' >"$dir/admin_key"
fi

# quietly COMMAND... shows a command's messages only if it fails.
quietly() { messages=$("$@" 2>&1) || { echo "$messages" >&2; exit 1; }; }

# sign NAME SUBJECT OPTION... creates the key NAME_key, and a certificate with the extensions on its input. It leaves nothing to defaults:
# LibreSSL would write explicit curve parameters, which Go rejects, and no key identifiers, which Python 3.13 requires.
sign() {
    file=$dir/$1
    subject=$2
    shift 2

    { cat; printf 'subjectKeyIdentifier=hash\nauthorityKeyIdentifier=keyid:always\n'; } >"${file}_extensions"
    quietly openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve -nodes -subj "/CN=$subject" \
        -keyout "${file}_key" -out "${file}_request"
    quietly openssl x509 -req -in "${file}_request" -sha256 -set_serial "0x$(random 16)" -days 3650 -extfile "${file}_extensions" "$@"
    rm "${file}_request" "${file}_extensions"
}

# authority NAME creates a dedicated CA. Any certificate that it signs grants access, so it must not be shared with other services.
authority() {
    [ -s "$dir/$1_ca" ] || sign "$1_ca" "$1 of session-manager" -signkey "$dir/$1_ca_key" -out "$dir/$1_ca" <<END
basicConstraints=critical,CA:TRUE
keyUsage=critical,keyCertSign,cRLSign
END
}

# certificate AUTHORITY NAME USES NAMES creates a key and a certificate signed by AUTHORITY.
certificate() {
    [ -s "$dir/$2_cert" ] || sign "$2" "$2" -CA "$dir/$1_ca" -CAkey "$dir/$1_ca_key" -out "$dir/$2_cert" <<END
basicConstraints=critical,CA:FALSE
keyUsage=critical,digitalSignature
extendedKeyUsage=$3
subjectAltName=$4
END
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
