package storetest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store"
)

// StoredEvents returns the events of account 5 in order, each as its name and payload.
func StoredEvents(t *testing.T, s *store.Store) []string {
	t.Helper()
	return Column(t, s, "SELECT event || ' ' || payload FROM events WHERE cliente = 5 ORDER BY sequence")
}

// Incoming returns a text that arrives now in the sender's chat. alt is the sender's other address, and may be empty.
func Incoming(id, sender, alt, event string) account.Incoming {
	return account.Incoming{MessageID: id, Chat: sender, Sender: sender, SenderAlt: alt, Timestamp: time.Now(), Event: event, Kind: "text",
		JSON: []byte(fmt.Sprintf("%q", sender+" "+id)), Payload: []byte(id)}
}

// ExpectSequences returns a function that checks the result of a method that lists events.
func ExpectSequences(t *testing.T, want ...int64) func([]account.Event, error) {
	return func(list []account.Event, err error) {
		t.Helper()
		var got []int64
		for _, e := range list {
			got = append(got, e.Sequence)
		}
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got events %v, %v; want %v", got, err, want)
		}
	}
}
