package session

import (
	"context"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
)

// matching returns the events that keep accepts, newest first.
func (acct *fakeAccount) matching(keep func(e account.Event) bool) (list []account.Event, err error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for _, e := range slices.Backward(acct.log) {
		if keep(e) {
			list = append(list, e)
		}
	}
	return list, nil
}

func (acct *fakeAccount) Changes(_ context.Context, _ string, _ int64) ([]account.Event, error) {
	return acct.matching(func(e account.Event) bool {
		return e.Name == account.EventEdited || e.Name == account.EventRevoked
	})
}

func (acct *fakeAccount) EventsWithID(_ context.Context, id string, _ ...string) ([]account.Event, error) {
	return acct.matching(func(e account.Event) bool { return strings.HasPrefix(string(e.Payload), `{"id":"`+id+`"`) })
}

func (acct *fakeAccount) RecentMessages(_ context.Context, age time.Duration, _ ...string) ([]account.Event, error) {
	acct.update(func() { acct.ruleQueries++ })
	return acct.matching(func(e account.Event) bool {
		return (e.Name == account.EventMessage || e.Name == account.EventSent) && time.Since(e.At) < age
	})
}

func (acct *fakeAccount) Acks(_ context.Context, ids ...string) (map[string]account.Ack, error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acks := make(map[string]account.Ack)
	for _, r := range acct.receipts {
		for _, id := range ids {
			if slices.Contains(r.MessageIDs, id) && acks[id] < account.AckServer {
				acks[id] = r.Ack
			}
		}
	}
	return acks, nil
}

// backdate sets the age of all events and file records. A negative age keeps them recent however slowly the test runs.
func (acct *fakeAccount) backdate(age time.Duration) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	for i := range acct.log {
		acct.log[i].At = time.Now().Add(-age)
	}
	for i := range acct.files {
		acct.files[i].At = time.Now().Add(-age)
	}
}

// interrupt resets a send to what the next owner finds if this one dies before storing the acknowledgement.
func (acct *fakeAccount) interrupt(key string) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	send := acct.sends[key]
	acct.sends[key] = account.Send{Key: key, MessageID: send.MessageID, BodyHash: send.BodyHash}
}

func (acct *fakeAccount) eventCount() int {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	return len(acct.log)
}
