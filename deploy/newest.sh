#!/usr/bin/env bash
# Runs the tests against the latest whatsmeow. It works in a copy of this tree, so go.mod and go.sum don't change.
#
#   deploy/newest.sh               # all tests, like make test FULL=1
#   deploy/newest.sh PACKAGE...    # only these packages, such as ./node/session
#
# It ends by printing the version and any failed tests. Set WHATSMEOW=VERSION to test a specific version.
set -euo pipefail
cd "$(dirname "$0")/.."
module=go.mau.fi/whatsmeow

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
git ls-files -z --cached --others --exclude-standard | while IFS= read -r -d '' file; do
    if [ -e "$file" ]; then printf '%s\0' "$file"; fi # skip uncommitted deletions
done | xargs -0 cp --parents -t "$copy"

pinned=$(go list -m -f '{{.Version}}' $module)
cd "$copy"
go get "$module@${WHATSMEOW:-latest}"
go mod tidy
tried=$(go list -m -f '{{.Version}}' $module)
go run ./deploy/tools/licenses # update the license notices, which a test checks
echo "testing whatsmeow $tried (pinned: $pinned)"

summary() {
    echo "$1" | tee -a "${GITHUB_STEP_SUMMARY:-/dev/null}"
}
if if [ $# = 0 ]; then make test FULL=1; else TEST_FULL=1 go test -race -timeout 20m "$@"; fi 2>&1 | tee "$copy/newest.log"; then
    summary "whatsmeow $tried passes (pinned: $pinned)."
    exit 0
fi
summary "whatsmeow $tried fails (pinned: $pinned). Build errors and failed tests:"
summary "$(grep -E '^(FAIL|(---|===) FAIL|panic:)|^[^ ]+\.go:[0-9]+:[0-9]+: ' "$copy/newest.log" | sort -u | head -100)"
exit 1
