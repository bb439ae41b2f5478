#!/bin/sh
# boot.sh ADDRESS mounts a machine's file systems, and becomes its systemd. power runs it as the first process of new namespaces.
# Installing Patroni takes long, so machines have it already, unless BARE_MACHINES is set.
set -eu
[ $$ = 1 ]
image=/var/cache/session-manager-machines
disk=$MACHINES/disks/$1
echo 0 >"$CGROUP/$1/cgroup.procs"

layers=$MACHINES/disks/provider:$image/patroni:$image/debian
mount -t overlay -o "lowerdir=$layers,upperdir=$disk/files,workdir=$disk/work" overlay "$disk/root"
cd "$disk/root"
if [ "$BARE_MACHINES" ] && [ ! -s etc/machine-id ]; then rm -r opt/patroni usr/local/bin/patroni*; fi

# The host's settings are read-only, and its devices are absent.
mount -t proc proc proc
mount --bind -o ro proc/sys proc/sys
mount -t sysfs -o ro sysfs sys
mount -t tmpfs -o mode=755 tmpfs dev
cp -a /dev/null /dev/zero /dev/full /dev/random /dev/urandom /dev/tty dev/
mkdir dev/pts
mount -t devpts -o newinstance,ptmxmode=666,mode=620,gid=5 devpts dev/pts
ln -s pts/ptmx dev/ptmx

# cloud-init does this at every boot.
[ -d home/admin ] || chroot . useradd --create-home --shell /bin/bash admin
grep -rq '^preserve_hostname: true' etc/cloud/cloud.cfg.d || echo "machine-${1##*.}" >etc/hostname
sed -e '/^## template/d' -e "s/{{hostname}}/$(cat etc/hostname)/" etc/cloud/templates/hosts.debian.tmpl >etc/hosts
until ip route | grep -q eth1; do sleep 0.1; done

pivot_root . mnt
exec /usr/bin/env -i container=other /usr/bin/unshare --cgroup /bin/sh -ec '
    umount --lazy /mnt
    mount -t cgroup2 cgroup2 /sys/fs/cgroup
    mount --make-rshared /
    exec setpriv --bounding-set -sys_time,-sys_module,-sys_rawio,-syslog,-audit_read,-wake_alarm,-mac_admin /lib/systemd/systemd'
