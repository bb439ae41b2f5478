#!/bin/sh
# Summarizes what make test left out. FILE has one line, the reason, for each skipped test.
#   skipped.sh FILE
set -eu
echo
if [ -s "$1" ]; then
    echo "Skipped tests, by reason:"
    sort "$1" | uniq -c | sort -rn
else
    echo "No test was skipped for lack of a program or of root."
fi
[ -n "${TEST_ALL:-}" ] || echo "'make test-all' installs and runs everything, including the slow tests. It needs Debian, and root or sudo."
