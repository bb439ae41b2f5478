#!/bin/sh
# Installs n8n into a directory, and links the Node.js 24 that it needs as DIR/node. The installation takes 2.3 GB, so it is
# reused until js/package-lock.json changes.
#   install.sh DIR
set -eu

pinned=$(cd "$(dirname "$0")/js" && pwd)
"$(dirname "$0")/../node24.sh" "${1:?usage: install.sh DIR}"
cd "$1"
node=$(readlink node)

if ! cmp -s "$pinned/package-lock.json" installed.json; then
    rm -f installed.json
    cp "$pinned/.npmrc" "$pinned/package.json" "$pinned/package-lock.json" .
    PATH="$(dirname "$node"):$PATH" npm ci --ignore-scripts --loglevel=error
    cp package-lock.json installed.json
fi
