#!/bin/sh
# Runs after removal. The accounts' keys are never deleted. On a dpkg purge or an rpm removal, tell the operator where they are.
set -e
case $1 in remove | purge | 0) ;; *) exit 0 ;; esac
if [ -d /run/systemd/system ]; then
    systemctl daemon-reload
fi
[ "$1" != remove ] || exit 0
echo "session-manager: kept the account data in /var/lib/session-manager (with systemd: /var/lib/private/session-manager), the secrets in"
echo "/etc/session-manager, and the session-manager user. If you delete the account data, every account must be linked again."
