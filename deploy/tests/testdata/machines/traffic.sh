# The operator's functions that send and receive messages. Account 51 has the phone 5491100000051, and all accounts talk to one contact.
contact=5491100000001
accounts=$(seq 51 58)

link_account() (
    account=$1
    for number in $contact "54911000000$1"; do curl -sS -o /dev/null $whatsapp/phones -d "{\"number\":\"$number\"}"; done
    await scan
    await prints '"READY"' api $site/session >/dev/null
)

scan() { api $site/qr-code | curl -sf -o /dev/null "$whatsapp/phones/54911000000$account/scan" -d @-; }
shown() { curl -sSf $whatsapp/phones/$contact/inbox | jq -r '.[].text'; }

# try_send MACHINE TEXT makes one attempt to send a message.
try_send() { via "$1" api -o /dev/null -H "Idempotency-Key: $2" $site/send -d "{\"to\":\"$contact\",\"message\":\"$2\"}"; }

# send_text TEXT retries a message until account 51 has sent it, and waits until the contact has decrypted it.
send_text() {
    await try_send whatsapp.example "$1"
    await prints "^$1\$" shown
}

# receive_text TEXT makes the contact write to account 51, and waits until the account has stored the message.
receive_text() {
    curl -sSf -o /dev/null $whatsapp/phones/$contact/messages -d "{\"to\":\"5491100000051\",\"text\":\"incoming-$1\"}"
    await prints "incoming-$1" api $site/chats/$contact/messages >/dev/null
}

# start_traffic links the accounts. Each then receives and sends a message every few seconds, until stop_traffic.
start_traffic() {
    mkdir ~/traffic
    for id in $accounts; do
        link_account "$id"
        touch ~/traffic/"$id"
        converse "$id" &
    done
}

stop_traffic() {
    touch ~/traffic/stop
    for id in $accounts; do await test -e ~/traffic/"$id.stopped"; done
}

# converse ACCOUNT lists each text in ~/traffic/ACCOUNT once it was accepted in both directions. Attempts rotate over the balancers.
converse() {
    set +x
    exec >>~/traffic/failures 2>&1 # with a redirection of the call, the shell would keep the test's output open
    account=$1
    round=0
    attempt=$1
    until [ -e ~/traffic/stop ]; do
        round=$((round + 1))
        text=traffic-$account-$round
        curl -sSf -o /dev/null $whatsapp/phones/$contact/messages -d "{\"to\":\"54911000000$account\",\"text\":\"$text\"}"
        until attempt=$((attempt + 1)) && try_send node$((attempt % 3 + 1)) "$text"; do sleep 1; done
        echo "$text" >>~/traffic/"$account"
        sleep 6
    done
    touch ~/traffic/"$account.stopped"
}

# received prints the incoming texts in the accounts' event logs. A stream has no end, so the time limit ends it.
received() (
    for account in $accounts; do
        api -N -m 3 -H 'Last-Event-ID: 0' "$site/events?types=message" >~/traffic/"$account.events" 2>/dev/null &
    done
    wait
    sed -n 's/^data: //p' ~/traffic/*.events | jq -r .payload.text
)

# has_all shown|received succeeds if that list has every expected text.
has_all() { "$1" >~/traffic/"$1" && ! grep -vxFf ~/traffic/"$1" ~/traffic/expected; }

# check_traffic fails unless every account still works, and each message so far has arrived exactly once.
check_traffic() (
    set +x
    touch ~/traffic/now
    for id in $accounts; do await test ~/traffic/"$id" -nt ~/traffic/now; done
    cat ~/traffic/5? >~/traffic/expected

    for list in shown received; do
        await has_all $list
        doubled=$(sort ~/traffic/$list | uniq -d)
        [ -z "$doubled" ] || fail "$list twice: $doubled"
    done

    echo "traffic: $(wc -l <~/traffic/expected) messages each way so far, $(wc -l <~/traffic/failures) failed attempts since the last check"
    sed 's/ after [0-9]* m.*//' ~/traffic/failures | sort | uniq -c
    : >~/traffic/failures
)
