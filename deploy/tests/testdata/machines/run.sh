#!/bin/sh
# run.sh DIR PROGRAMS runs a network without a route out, until it gets SIGTERM or SIGINT. It has the machines 10.0.0.1 to 10.0.0.3, and
# the operator's machine 10.0.0.100 with the WhatsApp emulator from PROGRAMS. Needs root, and
# "deploy/scripts/install-dev-tools.sh machines".
#
# Once DIR/ready exists, "DIR/operator COMMANDS" runs shell commands as the operator, with the functions of operator.sh. DIR/pid has the
# ID of this process, and DIR/home is the operator's home.
set -eu
mkdir -p "$1"
MACHINES=$(realpath "$1")
PROGRAMS=$(realpath "$2")
CGROUP=$(findmnt -fnt cgroup2 -o TARGET)$(sed -n 's/^0:://p' /proc/self/cgroup)/machines-$$
here=$(cd "$(dirname "$0")" && pwd)
mkdir "$MACHINES/home" "$CGROUP"
echo $$ >"$MACHINES/pid"

stop() {
    rm -f "$MACHINES/ready" "$MACHINES/operator"
    kill -KILL $! 2>/dev/null || true
    until find "$CGROUP" -type d -delete 2>/dev/null; do sleep 0.1; done
}
trap stop EXIT
trap exit HUP INT TERM

cat >"$MACHINES/environment" <<END
export MACHINES='$MACHINES' PROGRAMS='$PROGRAMS' CGROUP='$CGROUP' BARE_MACHINES='${BARE_MACHINES:-}'
export HOME='$MACHINES/home' PATH='$here:/usr/local/bin:/usr/sbin:/usr/bin:$PATH' LANG=C.UTF-8
END
setpriv --pdeathsig KILL unshare --mount --net --ipc --pid --fork --kill-child --mount-proc env -i "$here/network.sh" "$MACHINES" &

install /dev/stdin "$MACHINES/operator" <<END
#!/bin/sh
exec nsenter --target \$(cat /proc/$!/task/$!/children) --mount --net --ipc --pid env -i sh -euc "
. '$MACHINES/environment'; cd ~/clone; . '$here/operator.sh'
\$*"
END
wait $!
