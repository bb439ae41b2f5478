#!/bin/sh
# Runs before removal: dpkg passes "remove", and rpm passes 0. During an upgrade the node runs until the new version is installed.
set -e
case $1 in remove | 0) ;; *) exit 0 ;; esac
if [ -d /run/systemd/system ]; then
    systemctl disable --now session-manager
fi
