#!/bin/sh
# Builds the npm package into DIRECTORY, replacing other versions of it. The same sources always give the same bytes.
#   pack.sh DIRECTORY
set -eu
mkdir -p "$1"
out=$(cd "$1" && pwd)
cd "$(dirname "$0")"
../scripts/install-dev-tools.sh npm

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
package=$work/package
(cd compiler && npm ci --silent && node_modules/.bin/tsc --outDir "$package/dist")
cp -R icons "$package/dist/"
cp package.json README.md LICENSE "$package/"

# The output of npm pack depends on the version of Node.js. The date is the one that npm gives every file.
rm -f "$out"/n8n-nodes-session-manager-*.tgz
tar -C "$work" --format=ustar --sort=name --mtime=1985-10-26T08:15:00Z --owner=0 --group=0 --numeric-owner --mode=a=rX,u+w \
    -cf "$work/package.tar" package
gzip -9n <"$work/package.tar" >"$out/n8n-nodes-session-manager-$(node -p 'require("./package.json").version').tgz"
