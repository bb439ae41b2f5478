#!/bin/sh
# Sends and receives a first message with the installed programs. It starts "serve --emulator", runs the commands that it prints, and
# leaves it running.
set -eu
session-manager serve --emulator >node.log 2>&1 &
tries=0
until grep -qs '^    .* events ' node.log; do
    test $((tries += 1)) -le 100
    sleep 1
done
sed -n 's/^    //p' node.log >commands
timeout 100 sh -e commands
