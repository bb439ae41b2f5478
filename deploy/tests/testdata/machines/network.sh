#!/bin/sh
# network.sh DIR sets up the operator's machine and boots the others. run.sh runs it as the first process of new namespaces.
set -eu
[ $$ = 1 ]
umask 022
. "$1/environment"
repository=$(cd "$(dirname "$0")/../../../.." && pwd)
cd

ip link set lo up
ip link add lan address 02:00:00:00:01:00 type bridge
ip addr add 10.0.0.100/24 dev lan
ip link set lan up

disks=$MACHINES/disks
mkdir "$disks"
mount -t tmpfs -o size=10g,mode=755 disks "$disks"
mkdir "$disks/etc" "$disks/work"
mount -t overlay -o "lowerdir=/etc,upperdir=$disks/etc,workdir=$disks/work" overlay /etc
[ ! -d ~root/.ssh ] || mount -t tmpfs -o mode=700 tmpfs ~root/.ssh

# These names stand in for public DNS. Only the operator knows the machines' names from the start.
dns="127.0.0.1 localhost
10.0.0.2 whatsapp.example
10.0.0.9 db.example
10.0.0.100 operator s3.example acme.example monitor.example"
rm -f /etc/hosts /etc/ssh/ssh_config
echo "$dns" >/etc/hosts
for n in 1 2 3 4; do echo "10.0.0.$n node$n"; done >>/etc/hosts
sed -i 's/^hosts:.*/hosts: files/' /etc/nsswitch.conf

# The playbook and the manual's commands log in as admin, and the tests' own checks as root.
# The default key exchange costs several times as much CPU.
ssh-keygen -q -t ed25519 -N '' -f ssh_key
cat >/etc/ssh/ssh_config <<END
User admin
IdentityFile $HOME/ssh_key
StrictHostKeyChecking no
UserKnownHostsFile /dev/null
BatchMode yes
LogLevel ERROR
ServerAliveInterval 15
KexAlgorithms curve25519-sha256
Ciphers aes128-gcm@openssh.com
END

# certificate NAME OPTION... creates ~/tls/NAME.pem and ~/tls/NAME.key.
certificate() {
    name=$1
    shift
    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 365 -subj "/CN=$name" \
        -keyout "tls/$name.key" -out "tls/$name.pem" "$@" 2>/dev/null
}
mkdir tls
certificate ca -addext keyUsage=keyCertSign
set -- -CA tls/ca.pem -CAkey tls/ca.key -addext basicConstraints=CA:FALSE -addext
certificate site "$@" subjectAltName=DNS:whatsapp.example
certificate servers "$@" subjectAltName=DNS:s3.example,DNS:acme.example,DNS:db.example,IP:10.0.0.100

# The provider's layer holds what a cloud adds to its image.
provider=$disks/provider
install -D -m 600 ssh_key.pub "$provider/root/.ssh/authorized_keys"
chmod 700 "$provider/root"
install -D -m 644 ssh_key.pub "$provider/etc/skel/.ssh/authorized_keys"
echo 'admin ALL=(ALL) NOPASSWD: ALL' | install -D -m 440 /dev/stdin "$provider/etc/sudoers.d/admin"
install -D -m 644 tls/ca.pem "$provider/usr/local/share/ca-certificates/test.crt"
for root in "" "$provider"; do
    for name in ca-certificates.crt "$(openssl x509 -noout -hash -in tls/ca.pem).0"; do
        install -D -m 644 tls/ca.pem "$root/etc/ssl/certs/$name"
    done
done
mkdir -p "$provider/etc/cloud/templates" "$provider/etc/cloud/cloud.cfg.d"
printf '## template:jinja\n127.0.1.1 {{hostname}}\n%s\n' "$dns" >"$provider/etc/cloud/templates/hosts.debian.tmpl"

mkdir -p clone/bin cluster media tmp
ln -s "$repository/Makefile" "$repository/deploy" clone/
ln -s "$repository/bin/ansible-newest" clone/bin/ansible
ln -s "$repository/bin/ansible" clone/bin/ansible-system
ln -s "$PROGRAMS/session-manager" "$PROGRAMS/etcd" clone/bin/

"$PROGRAMS/whatsapp-emulator" --listen 10.0.0.100:4000 --media-dir media >emulator.log 2>&1 &
for n in 1 2 3; do power on "10.0.0.$n"; done
until grep -q root_key= emulator.log; do kill -0 $!; sleep 0.1; done
touch "$MACHINES/ready"
wait
