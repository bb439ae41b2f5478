#!/bin/sh
# Runs a command, unless it has passed on the same sources before. STAMP is the file that records that.
#   once.sh STAMP COMMAND...
set -eu
stamp=$1
shift

# The commands run neither Go tests nor the manual, except for four pages.
sources() {
    git ls-files --cached --others --exclude-standard -- ':!*_test.go' ':!*.md'
    printf '%s\n' README.md deploy/docs/docker.md deploy/docs/backups.md deploy/docs/server.md
}

files=$(sources)
files=$(echo "$files" | sort -u | while read -r file; do [ ! -f "$file" ] || echo "$file"; done)
hashes=$(echo "$files" | git hash-object --stdin-paths)
inputs=$(echo "$* $(go version) $files $hashes" | git hash-object --stdin)

if [ "$(cat "$stamp" 2>/dev/null)" = "$inputs" ]; then
    echo "$*: passed on the same sources before"
    exit
fi

"$@"
mkdir -p "$(dirname "$stamp")"
echo "$inputs" >"$stamp"
