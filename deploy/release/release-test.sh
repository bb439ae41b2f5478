#!/bin/sh
# Tests the output of make release the way users install it: the .deb on a minimal Debian without Go, the .rpm, the image, the tarball,
# and a build from a clone. Needs root. Servers run in an isolated network namespace.
#   release-test.sh [DEBIAN]    # an existing debootstrap tree, created as below; the test modifies it
set -eu
cd "$(dirname "$0")/../.."
out=$PWD/bin/release
version=$(basename "$out"/session-manager_*_amd64.deb _amd64.deb | cut -d_ -f2)
arch=$(dpkg --print-architecture)
fail() { echo "release-test: $*" >&2; exit 1; }
say() { echo "== $*"; }

work=$(mktemp -d)
chmod 755 "$work"
trap 'rm -rf "$work"' EXIT
trap 'exit 1' INT TERM
debian=${1:-$work/debian}
if [ ! -d "$debian" ]; then
    say "create a minimal Debian"
    debootstrap --variant=minbase --include=curl,systemd bookworm "$debian" http://deb.debian.org/debian >"$work/log" 2>&1 ||
        { tail -20 "$work/log"; fail "debootstrap failed"; }
fi

# in_tree runs a command as root in a chroot, and kills any processes that it leaves behind. alone also isolates the network.
in_tree() {
    # shellcheck disable=SC2016
    unshare --mount --pid --fork sh -ec 'mount -t proc proc "$0/proc"; exec chroot "$0" "$@"' "$@"
}
alone() {
    # shellcheck disable=SC2016
    unshare --net --mount --pid --fork sh -ec 'ip link set lo up; mount -t proc proc "$0/proc"; exec chroot "$0" "$@"' "$@"
}
# inside runs a shell command in the Debian tree.
inside() { alone "$debian" sh -ec "$1"; }
# same WHAT GOT WANT fails unless GOT equals WANT.
same() { [ "$2" = "$3" ] || fail "$1: \"$2\", want \"$3\""; }

say "checksums and sizes"
(cd "$out" && sha256sum -c --quiet SHA256SUMS)
for package in "$out"/*.deb "$out"/*.rpm "$out"/*.tar.gz; do
    size=$(stat -c %s "$package")
    echo "$((size / 1000)) kB  $(basename "$package")"
    [ "$size" -le 29000000 ] || fail "$package has $size bytes, more than 29 MB"
done

say "the .deb recommends the converters"
cp "$out/session-manager_${version}_$arch.deb" "$debian/tmp/session-manager.deb"
inside 'apt-get install --simulate /tmp/session-manager.deb' >"$work/log" 2>&1 || { cat "$work/log"; fail "apt rejects the .deb"; }
for package in ffmpeg libheif-examples; do
    grep "^Inst $package " "$work/log" || fail "apt would not install $package with the .deb"
done

say "install the .deb without the converters"
inside 'useradd -m me; ! command -v go'
in_tree "$debian" apt-get install -qy --no-install-recommends /tmp/session-manager.deb >"$work/log" 2>&1 ||
    { cat "$work/log"; fail "installing the .deb failed"; }
inside '! command -v ffmpeg' || fail "the .deb requires ffmpeg"
same version "$(inside 'session-manager --version')" "session-manager $version"
same files "$(inside 'cd /; stat -c "%a %U %n" usr/bin/session-manager usr/bin/whatsapp-emulator etc/session-manager.yaml \
    etc/session-manager')" \
    "755 root usr/bin/session-manager
755 root usr/bin/whatsapp-emulator
600 root etc/session-manager.yaml
700 root etc/session-manager"
same user "$(inside 'getent passwd session-manager' | cut -d: -f1,6,7)" "session-manager:/var/lib/session-manager:/usr/sbin/nologin"
inside 'grep -q "GNU GENERAL PUBLIC LICENSE" /usr/share/doc/session-manager/copyright; session-manager licenses |
    cmp - /usr/share/doc/session-manager/copyright'
inside 'systemd-analyze verify /usr/lib/systemd/system/session-manager.service' || fail "systemd rejects the unit"

say "send the first message as a non-root user"
cp deploy/release/first-message.sh "$debian/tmp/"
# first SCRIPT prints a command that runs SCRIPT and then shows the recipient's inbox.
first() { echo "cd \$(mktemp -d); sh $1 || { tail -n 5 ./*.log; exit 1; }; curl -sf http://127.0.0.1:4000/phones/5491100000001/inbox"; }
alone "$debian" su me -c "$(first /tmp/first-message.sh)" | tee "$work/first"
grep -q '"Hello, Ana"' "$work/first" || fail "the message was not delivered"

say "upgrade keeps the edited configuration"
dpkg-deb -R "$out/session-manager_${version}_$arch.deb" "$work/next"
sed -i 's/^Version: .*/&.1/' "$work/next/DEBIAN/control"
dpkg-deb -b -Znone "$work/next" "$debian/tmp/next.deb" >"$work/log"
inside 'echo "send-pace: 1s" >>/etc/session-manager.yaml; echo secret >/etc/session-manager/cluster
    mkdir -p /var/lib/session-manager; echo keys >/var/lib/session-manager/store.db
    apt-get install -qy /tmp/next.deb; tail -n 1 /etc/session-manager.yaml' >"$work/log" 2>&1 || { cat "$work/log"; fail "the upgrade failed"; }
same "last line of the configuration" "$(tail -n 1 "$work/log")" "send-pace: 1s"

say "remove and purge keep the accounts"
inside 'apt-get remove -qy session-manager' >"$work/log" 2>&1 || { cat "$work/log"; fail "the removal failed"; }
inside '! command -v session-manager; grep -q send-pace /etc/session-manager.yaml'
inside 'apt-get purge -qy session-manager' >"$work/log" 2>&1 || { cat "$work/log"; fail "the purge failed"; }
grep "^session-manager: " "$work/log" || fail "the purge did not report the remaining files"
inside '! test -e /etc/session-manager.yaml; cat /var/lib/session-manager/store.db /etc/session-manager/cluster' >"$work/log" ||
    fail "the purge must delete the configuration and keep the database and secrets"

say "the .rpm"
rpm="$out/session-manager_${version}_$arch.rpm"
rpm -qp --qf '%{NAME} %{VERSION}-%{RELEASE} %{ARCH}, %{LICENSE}\n' "$rpm"
rpm -K --nosignature "$rpm"
rpm -qpl "$rpm"
same "files marked as configuration" "$(rpm -qp --qf '[%{FILEFLAGS:fflags} %{FILENAMES}\n]' "$rpm" | grep '^c')" "cn /etc/session-manager.yaml"
same "recommendations" "$(rpm -qp --recommends "$rpm" | sort | xargs)" "/usr/bin/ffmpeg /usr/bin/heif-convert"
inside 'userdel session-manager'
# The package's scripts run in the Debian tree. rpm can't see dpkg's packages, hence --nodeps.
rpm --root "$debian" -i --nodeps "$rpm" || fail "installing the .rpm failed"
inside 'getent passwd session-manager; session-manager --version; echo "send-pace: 1s" >>/etc/session-manager.yaml'
rpm --root "$debian" -e session-manager
inside '! command -v session-manager; cat /var/lib/session-manager/store.db' >"$work/log"

say "the minimal image"
mkdir -p "$work/image/proc"
tar -C "$work" -xf "$out/session-manager_${version}_image_$arch.tar" --wildcards '*.tar.gz'
tar -C "$work/image" -xzf "$work"/*.tar.gz
same version "$(chroot --userspec=65532:65532 "$work/image" /session-manager --version)" "session-manager $version"

say "build from a clone and send the first message"
git clone -q "file://$PWD" "$work/clone"
env -u VERSION -u MAKEFLAGS make -s -C "$work/clone" install PREFIX="$work/prefix"
same version "$("$work/prefix/bin/session-manager" --version)" "session-manager $("$work/clone/deploy/release/version.sh")"
(PATH="$work/prefix/bin:$PATH" TMPDIR=$work && export TMPDIR && alone / sh -c "$(first "$work/clone/deploy/release/first-message.sh")") |
    grep '"Hello, Ana"' || fail "the message was not delivered"
echo "release-test: passed"
