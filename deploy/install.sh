#!/bin/sh
# Installs missing dependencies of the tests and benchmarks. Needs Debian, and root or sudo.
#   install.sh gcc postgres network docker nginx haproxy node-express npm python systemd openssl pgbouncer chromium promtool curl
#              jq node debootstrap rpm libdeflate ffmpeg
set -eu

need=""
for what in "$@"; do
    case $what in
    gcc) command -v gcc >/dev/null || need="$need gcc libc6-dev" ;;
    postgres) ls /usr/lib/postgresql/*/bin/initdb >/dev/null 2>&1 || command -v initdb >/dev/null || need="$need postgresql" ;;
    network) { command -v ip && command -v nft && command -v unshare; } >/dev/null || need="$need iproute2 nftables util-linux" ;;
    docker) command -v docker >/dev/null && { docker compose version >/dev/null 2>&1 || command -v docker-compose >/dev/null; } ||
        need="$need docker.io docker-compose" ;;
    openssl | pgbouncer | curl | jq | debootstrap | rpm) command -v "$what" >/dev/null || [ -x "/usr/sbin/$what" ] || need="$need $what" ;;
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
    npm) { command -v node && command -v npm; } >/dev/null || need="$need npm" ;;
    systemd) command -v systemd-analyze >/dev/null || need="$need systemd" ;;
    python) python3 -c 'import ensurepip, venv' 2>/dev/null || need="$need python3-venv" ;;
    *) echo "install.sh: unknown dependency: $what" >&2; exit 2 ;;
    esac
done
[ -n "$need" ] || exit 0

if ! command -v apt-get >/dev/null; then
    echo "install.sh: apt-get is not available; install these packages manually:$need" >&2
    exit 1
fi
sudo=""
if [ "$(id -u)" != 0 ]; then
    sudo=sudo
fi
# Tests and benchmarks start their own servers, so keep Debian's packages from starting any, both during installation and at boot.
policy=/usr/sbin/policy-rc.d
if [ ! -e $policy ]; then
    trap '$sudo rm -f $policy' EXIT
    trap 'exit 1' INT TERM
    printf '#!/bin/sh\nexit 101\n' | $sudo tee $policy >/dev/null
    $sudo chmod 755 $policy
fi
export DEBIAN_FRONTEND=noninteractive
apt="$sudo apt-get -o Acquire::Retries=5 -o DPkg::Lock::Timeout=300"
$apt update -q
# Since Debian 13 and Ubuntu 24.04, libheif's HEVC codecs are separate packages.
case $need in
*libheif-examples*) ! apt-cache depends libheif1 | grep -q libheif-plugin || need="$need libheif-plugin-libde265 libheif-plugin-x265" ;;
esac
$sudo mkdir -p /etc/postgresql-common
echo "create_main_cluster = false" | $sudo tee /etc/postgresql-common/createcluster.conf >/dev/null
# shellcheck disable=SC2086
$apt install -qy --no-install-recommends $need
if [ -d /run/systemd/system ]; then
    for what in $need; do
        case $what in
        nginx | haproxy | pgbouncer | prometheus) $sudo systemctl disable --now "$what" ;;
        esac
    done
fi
