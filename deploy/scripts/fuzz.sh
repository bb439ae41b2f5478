#!/bin/sh
# Runs every fuzz target in and below the directories, lists the results, and fails if any target failed.
#   [FUZZTIME=1m] [JOBS=N] fuzz.sh [DIRECTORY...]
# Without JOBS, one target at a time uses all CPUs. With it, N targets run at once, with one worker each.
set -eu

# fuzz runs the target $2 of the package in the directory $1, and appends the result to the file $RESULTS.
fuzz() {
    echo "fuzzing $1 $2"
    result=ok
    output=$(CGO_ENABLED=0 "${GO:-go}" -C "$1" test -trimpath -vet=off -run '^$' -fuzz "^$2\$" -fuzztime "${FUZZTIME:-1m}" \
        ${JOBS:+-parallel 1} 2>&1) || result=FAIL

    # go test succeeds if a target is skipped or excluded from the build.
    inputs=$(printf '%s\n' "$output" | sed -n 's/^fuzz: .* execs: \([0-9]*\).*/\1/p' | tail -n 1)
    if [ "$result" = ok ] && [ "${inputs:-0}" = 0 ]; then
        result=idle
    fi

    [ "$result" = ok ] || printf '%s\n' "$output"
    printf '%-4s %s %s%s\n' "$result" "$1" "$2" "${inputs:+ ($inputs inputs)}" >>"$RESULTS"
}

if [ "${1:-}" = --target ]; then
    fuzz "$2" "$3"
    exit
fi

case ${JOBS:-1} in
0* | *[!0-9]*)
    echo "JOBS must be a positive number" >&2
    exit 2
    ;;
esac

# Searching the source avoids compiling the tests of every package, as go test -list would.
[ $# -gt 0 ] || set -- .
if ! declarations=$(grep -r --include='*_test.go' --exclude-dir=bin --exclude-dir=node_modules '^func Fuzz.*testing\.F)' "$@"); then
    echo "can't find the fuzz targets in $*" >&2
    exit 2
fi

RESULTS=$(mktemp)
export RESULTS
trap 'rm -f "$RESULTS"' EXIT
trap 'exit 130' INT TERM
echo "$declarations" | sed 's|/[^/]*:func \([^(]*\).*| \1|' | sort | xargs -n 2 -P "${JOBS:-1}" "$0" --target

echo
sort -b -k 2 "$RESULTS"
! grep -q ^FAIL "$RESULTS"
