#!/bin/sh
# Prints the version of this source tree, taken from the changelog's first heading. Unreleased sources get the time and hash of the last
# commit as a suffix: 1.0.0-dev.202612211740.gb8ec1de54 precedes 1.0.0, and 1.0.0+… has changes made after that release.
set -eu
cd "$(dirname "$0")/../.."
changelog=.github/CHANGELOG.md
heading=$(grep -m1 '^## ' $changelog)
number=$(echo "$heading" | sed -nE 's/^## ([0-9]+\.[0-9]+\.[0-9]+)( .*)?$/\1/p')
[ -n "$number" ] || { echo "$changelog: the heading \"$heading\" must start with a version such as 1.0.0" >&2; exit 1; }
case $heading in *unreleased*) next=-dev ;; *) next= ;; esac

# A source archive has no git history.
commit=$(TZ=UTC git log -1 --abbrev=9 --date=format-local:%Y%m%d%H%M --format=%cd.g%h 2>/dev/null) || { echo "$number$next"; exit; }
git diff --quiet HEAD || commit=$commit.dirty
if [ -n "$next" ]; then
    echo "$number$next.$commit"
elif git diff --quiet "$(git log -1 --format=%H -S"$heading" -- $changelog)"; then # the release commit
    echo "$number"
else
    echo "$number+$commit"
fi
