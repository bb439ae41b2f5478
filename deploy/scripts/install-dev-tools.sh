#!/bin/sh
# Installs missing dependencies of the tests and benchmarks. Needs Debian, and root or sudo. It changes no existing configuration.
#   install-dev-tools.sh gcc postgres network docker nginx haproxy node-express npm python systemd openssl pgbouncer chromium
#                        promtool curl jq node php debootstrap rpm libdeflate ffmpeg patroni ssh pebble machines litestream seaweedfs caddy
#                        newest-python
# The last four don't come from Debian: litestream needs Go, and the others need micromamba.
set -eu
deploy=$(dirname "$0")/..

sudo=""
if [ "$(id -u)" != 0 ]; then
    sudo=sudo
fi

# from_conda PACKAGE VERSION PROGRAM installs a package from conda-forge under /opt, and links its program into /usr/local/bin.
from_conda() {
    ! command -v "$3" >/dev/null || return 0
    if ! micromamba=$(command -v micromamba); then
        echo "install-dev-tools.sh: put $3 $2 on PATH, or install micromamba, which gets it from conda-forge" >&2
        exit 1
    fi
    $sudo "$micromamba" create --quiet --yes --prefix "/opt/$1-$2" --override-channels --channel conda-forge "$1=$2"
    $sudo ln -sf "/opt/$1-$2/bin/$3" /usr/local/bin/
}

need=""
for what in "$@"; do
    case $what in
    gcc) command -v gcc >/dev/null || need="$need gcc libc6-dev" ;;
    postgres) ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 || command -v initdb >/dev/null || need="$need postgresql" ;;
    network) { command -v ip && command -v nft && command -v unshare; } >/dev/null || need="$need iproute2 nftables util-linux" ;;
    docker) command -v docker >/dev/null && { docker compose version >/dev/null 2>&1 || command -v docker-compose >/dev/null; } ||
        need="$need docker.io docker-compose" ;;
    openssl | pgbouncer | curl | jq | debootstrap | rpm) command -v "$what" >/dev/null || [ -x "/usr/sbin/$what" ] || need="$need $what" ;;
    pebble) command -v "$what" >/dev/null || need="$need $what" ;;
    ssh) command -v ssh >/dev/null || need="$need openssh-client" ;;
    machines)
        "$0" debootstrap python network ssh openssl curl jq postgres pebble newest-python
        $sudo "$deploy/tests/testdata/machines/image.sh"
        ;;
    litestream)
        version=v$(sed -n 's#^FROM litestream/litestream:##p' "$deploy/litestream/Dockerfile")
        [ "$(litestream version 2>/dev/null)" != "$version" ] || continue
        built=$(mktemp -d)
        CGO_ENABLED=0 GOBIN=$built go install -trimpath -ldflags "-s -w -X main.Version=$version" \
            "github.com/benbjohnson/litestream/cmd/litestream@$version"
        $sudo install "$built/litestream" /usr/local/bin/
        rm -r "$built"
        ;;
    newest-python) from_conda python 3.15 python3.15 ;;
    seaweedfs) from_conda seaweedfs 4.18 weed ;;
    caddy) from_conda caddy "$(sed -n 's/^FROM caddy://p' "$deploy/caddy/Dockerfile")" caddy ;;
    chromium) command -v chromium >/dev/null || need="$need chromium" ;;
    promtool) command -v promtool >/dev/null || need="$need prometheus" ;;
    libdeflate) command -v libdeflate-gzip >/dev/null || need="$need libdeflate-tools" ;;
    # ffmpeg includes the HEIC tools. Nodes decode with heif-convert, and tests create their samples with heif-enc.
    ffmpeg)
        { command -v ffmpeg && command -v ffprobe; } >/dev/null || need="$need ffmpeg"
        { heif-convert --list-decoders | grep libde265 && heif-enc --list-encoders | grep x265; } >/dev/null 2>&1 ||
            need="$need libheif-examples"
        ;;
    nginx | haproxy) [ -x "/usr/sbin/$what" ] || command -v "$what" >/dev/null || need="$need $what" ;;
    node-express) command -v node >/dev/null && [ -d /usr/share/nodejs/express ] || need="$need node-express" ;;
    node) command -v node >/dev/null || need="$need nodejs" ;;
    php) php -m 2>/dev/null | grep -qx curl || need="$need php-cli php-curl" ;;
    npm) { command -v node && command -v npm; } >/dev/null || need="$need npm" ;;
    systemd) command -v systemd-analyze >/dev/null || need="$need systemd" ;;
    python) python3 -c 'import ensurepip, venv' 2>/dev/null || need="$need python3-venv" ;;
    patroni)
        PATH=/usr/bin:$PATH "$0" python # Patroni runs on the system's Python
        $sudo "$deploy/patroni/install.sh"
        ;;
    *) echo "install-dev-tools.sh: unknown dependency: $what" >&2; exit 2 ;;
    esac
done
[ -n "$need" ] || exit 0

if ! command -v apt-get >/dev/null; then
    echo "install-dev-tools.sh: apt-get is not available; install these packages manually:$need" >&2
    exit 1
fi

# temporary FILE MODE writes its input to a file that is removed when the script ends. An existing file is left alone.
created=""
trap '$sudo rm -f $created' EXIT
trap 'exit 1' HUP INT TERM
temporary() {
    [ ! -e "$1" ] || return 0
    created="$created $1"
    $sudo mkdir -p "$(dirname "$1")"
    $sudo tee "$1" >/dev/null
    $sudo chmod "$2" "$1"
}

# Tests and benchmarks start their own servers, so keep the new packages from starting any, both during installation and at boot.
temporary /usr/sbin/policy-rc.d 755 <<END
#!/bin/sh
exit 101
END
case $need in
*postgresql*)
    temporary /etc/postgresql-common/createcluster.d/session-manager-tests.conf 644 <<END
create_main_cluster = false
END
    ;;
esac

export DEBIAN_FRONTEND=noninteractive
apt="$sudo apt-get -o Acquire::Retries=5 -o DPkg::Lock::Timeout=300"
$apt update -q
# Since Debian 13 and Ubuntu 24.04, libheif's HEVC codecs are separate packages.
case $need in
*libheif-examples*) ! apt-cache depends libheif1 | grep -q libheif-plugin || need="$need libheif-plugin-libde265 libheif-plugin-x265" ;;
esac
# shellcheck disable=SC2086
$apt install -qy --no-install-recommends $need
if [ -d /run/systemd/system ]; then
    for what in $need; do
        case $what in
        nginx | haproxy | pgbouncer | prometheus) $sudo systemctl disable --now "$what" ;;
        esac
    done
fi
