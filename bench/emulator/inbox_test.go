package emulator

import (
	"fmt"
	"slices"
	"sync"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/testbin"
)

// Once a message is acknowledged, Inbox includes it, however busy the phone is. bench/smoke and bench/faults rely on
// this when they compare acknowledged messages with the inbox.
func TestAcknowledgedMessageIsInInbox(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	const senders, each = 8, 25
	e := start(t, Options{})
	addPhones(t, e, beto)
	var clients []*client
	for n := range senders {
		number := fmt.Sprintf("54911000001%02d", n)
		addPhones(t, e, number)
		clients = append(clients, pair(t, e, number))
	}
	var sending sync.WaitGroup
	for n, c := range clients {
		sending.Go(func() {
			for i := range each {
				sent, err := c.SendMessage(t.Context(), userJID(beto), textMessage(fmt.Sprint(n, " ", i)))
				if err != nil {
					t.Error(err)
					return
				}
				inbox, err := e.Inbox(beto)
				if err != nil || !slices.ContainsFunc(inbox, func(m phone.Message) bool { return m.ID == sent.ID }) {
					t.Errorf("message %d of client %d was acknowledged and is not in the inbox of %d (%v)", i, n, len(inbox), err)
				}
			}
		})
	}
	sending.Wait()
}
