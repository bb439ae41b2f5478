#!/usr/bin/env bash
# Runs the tests with the newest whatsmeow that go get finds, in a copy of this tree: go.mod and go.sum stay as they are.
#
#   deploy/newest.sh               # all tests, as make test
#   deploy/newest.sh PACKAGE...    # these alone, such as ./node/session
#
# At the end it names the version and the tests that failed. WHATSMEOW=VERSION tries another one than the newest.
set -euo pipefail
cd "$(dirname "$0")/.."
module=go.mau.fi/whatsmeow

copy=$(mktemp -d)
trap 'rm -rf "$copy"' EXIT
git ls-files -z --cached --others --exclude-standard | while IFS= read -r -d '' file; do
    if [ -e "$file" ]; then printf '%s\0' "$file"; fi # else it was deleted, and not committed yet
done | xargs -0 cp --parents -t "$copy"

pinned=$(go list -m -f '{{.Version}}' $module)
cd "$copy"
go get "$module@${WHATSMEOW:-latest}"
go mod tidy
tried=$(go list -m -f '{{.Version}}' $module)
go run ./deploy/tools/licenses # else the notices are those of the pinned version
echo "whatsmeow $tried, pinned is $pinned"

summary() {
    echo "$1" | tee -a "${GITHUB_STEP_SUMMARY:-/dev/null}"
}
if if [ $# = 0 ]; then make test; else go test -race -timeout 20m "$@"; fi 2>&1 | tee "$copy/newest.log"; then
    summary "whatsmeow $tried passes. Pinned is $pinned."
    exit 0
fi
summary "whatsmeow $tried fails. Pinned is $pinned. What does not build or pass:"
summary "$(grep -E '^(FAIL|--- FAIL|panic:)|^[^ ]+\.go:[0-9]+:[0-9]+: ' "$copy/newest.log" | sort -u | head -100)"
exit 1
