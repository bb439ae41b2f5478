#!/bin/sh
# Links Node.js 24 as DIR/node, for the programs that don't run on Node.js 20. It uses the one on PATH, or else installs one into DIR.
#   node24.sh DIR
set -eu

mkdir -p "${1:?usage: node24.sh DIR}"
cd "$1"

is_node24() { "$1" --version 2>/dev/null | grep -q '^v24\.'; }

if is_node24 ./node; then
    exit 0
elif is_node24 node; then
    ln -sf "$(command -v node)" node
    exit 0
fi
if ! is_node24 nodejs/bin/node; then
    if ! command -v micromamba >/dev/null; then
        echo "node24.sh: this test needs Node.js 24. Put it on PATH, or install micromamba, which gets it from conda-forge." >&2
        exit 1
    fi
    micromamba create --quiet --yes --prefix "$PWD/nodejs" --override-channels --channel conda-forge nodejs=24
fi
ln -sf "$PWD/nodejs/bin/node" node
