#!/bin/sh
# Installs n8n into a directory, and links the Node.js 24 that it needs as DIR/node. The installation takes 2.3 GB, so it is
# reused until js/package-lock.json changes.
#   install.sh DIR
set -eu

pinned=$(cd "$(dirname "$0")/js" && pwd)
mkdir -p "${1:?usage: install.sh DIR}"
cd "$1"

is_node24() { "$1" --version 2>/dev/null | grep -q '^v24\.'; }

if is_node24 node; then
    node=$(command -v node)
else
    node=$PWD/nodejs/bin/node
    if ! is_node24 "$node"; then
        if ! command -v micromamba >/dev/null; then
            echo "install.sh: n8n needs Node.js 24. Put it on PATH, or install micromamba, which gets it from conda-forge." >&2
            exit 1
        fi
        micromamba create --quiet --yes --prefix "$PWD/nodejs" --override-channels --channel conda-forge nodejs=24
    fi
fi
ln -sf "$node" node

if ! cmp -s "$pinned/package-lock.json" installed.json; then
    rm -f installed.json
    cp "$pinned/.npmrc" "$pinned/package.json" "$pinned/package-lock.json" .
    PATH="$(dirname "$node"):$PATH" npm ci --ignore-scripts --loglevel=error
    cp package-lock.json installed.json
fi
