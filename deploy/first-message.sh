#!/bin/sh
# Sends a first message through the emulator, using the installed programs. It runs the five commands that a new user types, waits for the
# servers in between, and leaves them running.
set -eu
answers() { curl -sf --retry 100 --retry-delay 1 --retry-connrefused -o answer "$1"; }

whatsapp-emulator --root-seed demo >emulator.log 2>&1 &
answers http://127.0.0.1:4000/

session-manager serve --whatsapp-endpoint ws://127.0.0.1:4000/ws/chat --whatsapp-root-key \
    bc39ad151da09704acee59ca44bf0af8c218981ea99d4d1bc9de558dcd614c5e >node.log 2>&1 &
answers http://127.0.0.1:3001/readyz

for n in 5491100000051 5491100000001; do curl -sf http://127.0.0.1:4000/phones -d '{"number":"'$n'"}'; done

curl -sf -H 'X-Cliente-Id: 51' http://127.0.0.1:3001/qr-code | curl -sf http://127.0.0.1:4000/phones/5491100000051/scan -d @-

curl -sf -H 'X-Cliente-Id: 51' http://127.0.0.1:3001/send -d '{"to":"5491100000001","message":"hola"}'
