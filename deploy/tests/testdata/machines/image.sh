#!/bin/sh
# Builds the machines' disk image, unless it is up to date. Needs root, debootstrap, pip and the internet. The image has two layers:
#   debian    Debian 13, with a package repository in /srv/packages
#   patroni   Patroni's Python packages in /srv/wheels, and Patroni installed from them
# After you change the steps below, delete the image.
set -eu
umask 022
image=/var/cache/session-manager-machines
patroni=$(cd "$(dirname "$0")/../../../patroni" && pwd)
export DEBIAN_FRONTEND=noninteractive LC_ALL=C.UTF-8

# The second line has only dependencies of the available packages, which would take each machine long to install.
installed="systemd-sysv dbus openssh-server sudo python3 python3-apt ca-certificates iproute2 procps ffmpeg libheif-examples
    perl locales libllvm19 libxslt1.1 libpq5 libcurl4t64 libjson-perl python3-certbot ssl-cert ucf netbase"
available="postgresql haproxy python3-venv curl certbot pgbackrest acl needrestart docker.io docker-cli docker-compose busybox-static"

# layer NAME INPUTS runs build_NAME, unless the layer was built from the same inputs.
layer() {
    [ "$(cat "$image/$1.inputs" 2>/dev/null)" != "$2" ] || return 0
    root=$image/$1
    rm -rf "$root" "$root.inputs"
    "build_$1"
    echo "$2" >"$root.inputs"
}

# shellcheck disable=SC2086
build_debian() {
    mkdir -p "$root/etc/dpkg/dpkg.cfg.d" "$root/srv/packages/partial"
    printf '%s\n' force-unsafe-io 'path-exclude=/usr/share/locale/*/*' >"$root/etc/dpkg/dpkg.cfg.d/quick"
    unshare --mount debootstrap --variant=minbase trixie "$root" http://deb.debian.org/debian
    echo 'APT::Install-Recommends false;' >"$root/etc/apt/apt.conf.d/quick"
    printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$root/usr/sbin/policy-rc.d"
    cp /etc/hosts "$root/etc/"
    chroot "$root" apt-get install -qy apt-utils $installed
    chroot "$root" apt-get install -qy --download-only -o Dir::Cache::Archives=/srv/packages $available

    chroot "$root" sh -e <<'END'
cd /srv/packages
apt-ftparchive packages . >Packages
apt-ftparchive -o APT::FTPArchive::Release::Codename=trixie release . >../Release
mv ../Release .
echo 'deb [trusted=yes] file:/srv/packages ./' >/etc/apt/sources.list
apt-get clean
rm -r /var/lib/apt/lists/* /usr/sbin/policy-rc.d /etc/apt/apt.conf.d/70debconf
truncate -s 0 /etc/machine-id /etc/resolv.conf /etc/hosts
rm -f /var/lib/dbus/machine-id
echo LANG=C.UTF-8 >/etc/default/locale
systemctl mask systemd-sysctl systemd-binfmt systemd-modules-load systemd-pstore proc-sys-fs-binfmt_misc.automount getty.target \
    console-getty apt-daily.timer apt-daily-upgrade.timer e2scrub_all.timer e2scrub_reap fstrim.timer sys-fs-fuse-connections.mount
END
}

build_patroni() {
    mkdir -p "$root/etc" "$root/opt"
    printf '[global]\nno-index = true\nfind-links = /srv/wheels\n' >"$root/etc/pip.conf"
    work=$(mktemp -d)
    python3 -m venv "$work/venv"
    "$work/venv/bin/pip" install -q -r "$patroni/build-requirements.txt"
    "$work/venv/bin/pip" download -q --no-deps --use-pep517 --no-build-isolation --python-version 3.13 -d "$root/srv/wheels" \
        -r "$patroni/build-requirements.txt" -r "$patroni/requirements.txt"

    # The installation runs in a scratch layer, so that machines don't get python3-venv with it.
    mkdir "$work/upper" "$work/work" "$work/root"
    cp -r "$patroni" "$work/upper/"
    unshare --mount --net sh -e <<END
mount -t overlay -o "lowerdir=$root:$image/debian,upperdir=$work/upper,workdir=$work/work" overlay "$work/root"
chroot "$work/root" env -i PATH=/usr/sbin:/usr/bin sh -ec 'apt-get update -q; apt-get install -qy python3-venv; /patroni/install.sh'
END
    (cd "$work/upper" && cp -a --parents opt/patroni usr/local/bin "$root")
    rm -r "$work"
}

mkdir -p $image
exec 9>$image/lock
flock 9
layer debian "$installed $available"
layer patroni "$(cat "$patroni"/*requirements.txt "$patroni/install.sh" | sha256sum)"
