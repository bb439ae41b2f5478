#!/bin/sh
# Runs after an installation or upgrade. dpkg passes "configure", and rpm passes the number of installed versions.
set -e
case $1 in configure | [1-9]) ;; *) exit 0 ;; esac

# DynamicUser= in the unit uses a static user of the same name if one exists, which keeps the UID stable.
getent passwd session-manager >/dev/null ||
    useradd --system --user-group --home-dir /var/lib/session-manager --no-create-home --shell /usr/sbin/nologin session-manager

# Restart a running node, which hands over its accounts first. After a fresh installation, the operator starts the node.
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
    systemctl try-restart session-manager || echo "session-manager: restart failed; see 'systemctl status session-manager'" >&2
fi
