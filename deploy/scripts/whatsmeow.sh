#!/usr/bin/env bash
# Tests the product with the latest whatsmeow, or with the version or commit in WHATSMEOW.
#
#   deploy/scripts/whatsmeow.sh bump              # updates go.mod and the license notices, and runs the guards and related tests
#   deploy/scripts/whatsmeow.sh try               # runs all tests in a copy of this tree, like make test FULL=1
#   deploy/scripts/whatsmeow.sh try PACKAGE...    # only these packages, such as ./node/session
#
# It ends by printing the version and any failed tests.
set -euo pipefail
cd "$(dirname "$0")/../.."
module=go.mau.fi/whatsmeow

scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT

enter_copy() {
    mkdir "$scratch/tree"
    git ls-files -z --cached --others --exclude-standard | while IFS= read -r -d '' file; do
        if [ -e "$file" ]; then printf '%s\0' "$file"; fi # skip uncommitted deletions
    done | xargs -0 cp --parents -t "$scratch/tree"
    cd "$scratch/tree"
}

# The guards are the tests with Whatsmeow in their names, and those that the guide to upgrading names. They run even if they are in
# the full tier. Linking a test binary takes seconds, so they are looked for only in the packages that have one. The other quick tests of
# the session and the store follow, because they notice changes that no guard anticipates.
run_guards() {
    local named guards packages
    local status=0
    named=$(sed -n '/^## Upgrading whatsmeow/,/^## /p' .github/CONTRIBUTING.md | grep -oE 'Test[A-Z]\w+' | paste -sd'|' -)
    guards="(Test\w*Whatsmeow\w*|$named)"
    packages=$(grep -rlE --include='*_test.go' "^func $guards\(" ./node ./bench/repository | sed 's#/[^/]*$##' | sort -u)

    TEST_FULL=1 go test -trimpath -vet=off -parallel 6 -timeout 5m -run "^$guards\$" -skip '/^postgres$' $packages || status=1
    go test -trimpath -vet=off -parallel 6 -timeout 20m -skip "^$guards\$" ./node/session/... ./node/store/... || status=1

    # Only -v shows this test's warnings about new fields.
    go test -trimpath -vet=off -v -run TestEveryFieldOfAMessageIsClassified ./node/payload || status=1
    return $status
}

run_all() {
    if [ $# = 0 ]; then make test FULL=1; else TEST_FULL=1 go test -race -timeout 20m "$@"; fi
}

summary() {
    echo "$1" | tee -a "${GITHUB_STEP_SUMMARY:-/dev/null}"
}

case "${1:-}" in
bump) run=run_guards && export CGO_ENABLED=0 ;;
try) run=run_all && enter_copy ;;
*) echo "usage: $0 bump | try [PACKAGE...]" >&2 && exit 2 ;;
esac
shift

previous=$(go list -m -f '{{.Version}}' $module)
go get "$module@${WHATSMEOW:-latest}"
go mod tidy
tried=$(go list -m -f '{{.Version}}' $module)
go run ./deploy/tools/licenses # update the license notices, which a test checks
echo "testing whatsmeow $tried (previous: $previous)"

if $run "$@" 2>&1 | tee "$scratch/log"; then
    summary "whatsmeow $tried passes (previous: $previous)."
    [ "$tried" != "$previous" ] || summary "That version was already pinned, so there is nothing new to deploy."
    exit 0
fi
summary "whatsmeow $tried fails (previous: $previous). Build errors and failed tests:"
summary "$(grep -E '^ *(FAIL|(---|===) FAIL|panic:)|^[^ ]+\.go:[0-9]+:[0-9]+: ' "$scratch/log" | sort -u | head -100)"
exit 1
