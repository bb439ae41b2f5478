package receive

import (
	"testing"
	"time"

	"session-manager/node/account"
)

func TestWhichMessagesFromThePhoneAreGreetings(t *testing.T) {
	written := time.Unix(1_700_000_000, 0)
	incoming := func(ago time.Duration) account.Event {
		return account.Event{Name: account.EventMessage, At: written.Add(-ago), Payload: []byte("{}")}
	}
	justSent := func(source string) account.Event {
		return account.Event{Name: account.EventSent, At: written.Add(-time.Second), Payload: []byte(`{"source":"` + source + `"}`)}
	}

	for after, c := range map[string]struct {
		recent []account.Event
		want   bool
	}{
		"nothing":                            {nil, false},
		"a new question":                     {[]account.Event{incoming(time.Second)}, true},
		"an old question":                    {[]account.Event{incoming(time.Minute)}, false},
		"a bot's reply":                      {[]account.Event{justSent("api"), incoming(5 * time.Second)}, false},
		"a reply that overtook the greeting": {[]account.Event{justSent("api"), incoming(2 * time.Second)}, true},
		"a message that opens the chat":      {[]account.Event{justSent("api")}, true},
		"another greeting":                   {[]account.Event{justSent("phone"), incoming(4 * time.Second)}, true},
	} {
		if got := isGreeting(c.recent, written); got != c.want {
			t.Errorf("after %s: got %v, want %v", after, got, c.want)
		}
	}
}
