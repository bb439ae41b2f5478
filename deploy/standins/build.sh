#!/bin/sh
# Builds substitutes for base images that cannot be pulled; see README.md. Needs root on Debian.
# Nothing runs inside a container. The file trees are built on the host and imported, which is much faster if Docker's file system is
# slow.
set -eu
cd "$(dirname "$0")"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

haproxy=haproxy:2.6
postgres=postgres:15
etcd=gcr.io/etcd-development/etcd:v3.7.5
golang=golang:1.26-bookworm
slim=debian:trixie-slim
litestream=$(sed -n 's/^FROM //p' ../litestream/Dockerfile)
caddy=$(sed -n 's/^FROM //p' ../caddy/Dockerfile)
debian=session-manager-standin:debian

present() { docker image inspect "$1" >/dev/null 2>&1; }
have() { present "$1" || timeout 120 docker pull -q "$1" >/dev/null 2>&1; }
build() { docker build -q --label session-manager.standin="${4:-1}" -t "$1" -f "$2.Dockerfile" "$3" >/dev/null && echo "built a stand-in for $1"; }
label() { docker image inspect -f '{{index .Config.Labels "session-manager.standin"}}' "$1" 2>/dev/null || true; }

# bootstrap SUITE ROOT [OPTION...] creates a minimal Debian system in the directory ROOT.
bootstrap() {
    suite=$1
    target=$2
    shift 2
    ../scripts/install-dev-tools.sh debootstrap >/dev/null
    debootstrap --variant=minbase "$@" "$suite" "$target" http://deb.debian.org/debian >"$work/log" 2>&1 || { cat "$work/log" >&2; exit 1; }
}

# import ROOT IMAGE [OPTION...] turns the directory ROOT into an image, and deletes the directory.
import() {
    tree=$1 image=$2
    shift 2
    # Every file slows down every layer, so remove documentation and package archives.
    rm -rf "$tree"/usr/share/doc "$tree"/usr/share/man "$tree"/usr/share/locale "$tree"/usr/share/zoneinfo/right \
        "$tree"/var/cache/apt/archives "$tree"/var/cache/apt/*.bin "$tree"/var/lib/apt/lists
    tar -C "$tree" -c . | docker import "$@" - "$image" >/dev/null
    rm -rf "$tree"
}

# need_debian builds the base image that the haproxy, postgres and Go images share.
need_debian() {
    present $debian && return
    root=$work/debian
    bootstrap bookworm "$root" --include=ca-certificates,haproxy,postgresql-15
    # Remove the default Postgres cluster and Postgres's JIT.
    rm -rf "$root"/var/lib/postgresql/15 "$root"/etc/postgresql/15 \
        "$root"/usr/lib/postgresql/15/lib/bitcode "$root"/usr/lib/postgresql/15/lib/llvmjit* "$root"/usr/lib/x86_64-linux-gnu/libLLVM*
    import "$root" $debian
}

if ! have $haproxy; then
    need_debian
    build $haproxy haproxy .
fi

if ! have $postgres; then
    need_debian
    build $postgres postgres .
fi

if ! have $etcd; then
    mkdir "$work/etcd" "$work/etcdctl"
    (cd ../.. && CGO_ENABLED=0 go build -trimpath -o "$work/etcd/etcd" go.etcd.io/etcd/server/v3)
    # "go install" rejects etcdctl's module because it has replace directives, so build it from a temporary module.
    (cd "$work/etcdctl" && go mod init etcdctl && go get go.etcd.io/etcd/etcdctl/v3@v3.7.5 &&
        CGO_ENABLED=0 go build -trimpath -o "$work/etcd/etcdctl" go.etcd.io/etcd/etcdctl/v3) >"$work/log" 2>&1 ||
        { cat "$work/log" >&2; exit 1; }
    build $etcd etcd "$work/etcd"
fi

# Like the node's base image below, this one already has what our Dockerfile installs, and no package sources.
case $(label "$litestream") in "" | curl) ;; *) docker image rm -f "$litestream" >/dev/null ;; esac
if ! have "$litestream"; then
    ../scripts/install-dev-tools.sh litestream
    root=$work/litestream
    bootstrap bookworm "$root" --include=ca-certificates,sqlite3,curl
    rm "$root"/etc/apt/sources.list
    cp "$(command -v litestream)" "$root"/usr/local/bin/
    import "$root" "$litestream" --change "LABEL session-manager.standin=curl"
    echo "built a stand-in for $litestream"
fi

if ! have "$caddy"; then
    need_debian
    ../scripts/install-dev-tools.sh caddy
    mkdir "$work/caddy"
    cp "$(command -v caddy)" "$work/caddy/"
    build "$caddy" caddy "$work/caddy"
fi

# The node's base image already has the packages that the Dockerfile installs, because builds may not reach Debian's archive. It has no
# package sources, so apt-get succeeds without a network. Rebuild it when the packages change.
packages=$(sed -n 's/.*apt-get install -y --no-install-recommends \(.*\) \\$/\1/p' ../Dockerfile)
case $(label $slim) in "" | "$packages") ;; *) docker image rm -f $slim >/dev/null ;; esac
if ! have $slim; then
    root=$work/slim
    bootstrap trixie "$root"
    # debootstrap's --include can't resolve ffmpeg's dependencies.
    # shellcheck disable=SC2086
    DEBIAN_FRONTEND=noninteractive chroot "$root" apt-get install -qy --no-install-recommends $packages >"$work/log" 2>&1 ||
        { cat "$work/log" >&2; exit 1; }
    rm "$root"/etc/apt/sources.list
    import "$root" $slim --change "LABEL session-manager.standin=\"$packages\""
    echo "built a stand-in for $slim"
fi

# The Go image includes the modules of go.mod, because builds may not reach a module proxy. Rebuild it when the modules change.
modules=$(cat ../../go.mod ../../go.sum | sha256sum | cut -c1-16)
case $(label $golang) in "" | "$modules") ;; *) docker image rm -f $golang >/dev/null ;; esac
if ! have $golang; then
    need_debian
    mkdir -p "$work/go/usr/local/go" "$work/go/go/pkg/mod/cache"
    (cd ../.. && go mod download)
    tar -C "$(go env GOROOT)" -c --exclude=./test --exclude=./api --exclude=./doc --exclude='./src/*/testdata' . |
        tar -C "$work/go/usr/local/go" -x
    cp -a "$(go env GOMODCACHE)/cache/download" "$work/go/go/pkg/mod/cache/download"
    build $golang golang "$work/go" "$modules"
fi
