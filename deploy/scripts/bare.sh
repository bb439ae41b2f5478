#!/bin/sh
# Runs a command as on a machine that has only Go, git, make and the basic Unix tools.
#   bare.sh make test
set -eu

tools=$(mktemp -d)
trap 'rm -rf "$tools"' EXIT
for name in go git make sh bash awk basename cat chmod chown cp cut date dirname env false grep gzip head id install ln ls mkdir mktemp mv \
    printf rm sed sleep sort tail tar touch tr true uname wc xargs; do
    ln -s "$(which "$name")" "$tools/"
done

if ! unshare --mount true 2>/dev/null; then
    PATH=$tools "$@"
    exit
fi

# Tests also look for programs in these directories. Hiding them takes a private mount namespace, which only root can create.
unshare --mount sh -ec '
    for dir in /usr/lib/postgresql /usr/sbin; do
        [ ! -d "$dir" ] || [ -L "$dir" ] || mount -t tmpfs hidden "$dir"
    done
    PATH=$0 "$@"' "$tools" "$@"
