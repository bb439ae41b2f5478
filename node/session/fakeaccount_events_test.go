package session

import (
	"context"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
)

func (acct *fakeAccount) PutIncoming(ctx context.Context, in account.Incoming) error {
	acct.mu.Lock()
	acct.puts++
	fails := acct.puts <= acct.failPuts || acct.unavailable
	if previous, exists := acct.incoming[in.MessageID]; !fails && !(exists && previous.Event == in.Event && previous.Sender == in.Sender) {
		acct.incoming[in.MessageID] = in
		acct.add(in.Event, in.Timestamp, in.JSON)
	}
	rejected := acct.rejectValues
	acct.mu.Unlock()
	if rejected {
		return account.ErrValueRejected
	}
	if fails {
		ctx.Value(failedKey{}).(func(error))(account.ErrStoreUnavailable)
		return account.ErrStoreUnavailable
	}
	return nil
}

func (acct *fakeAccount) Messages(_ context.Context, id string, _ ...string) (list []account.Event, err error) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if acct.indexing {
		return nil, account.ErrIndexing
	}
	for _, e := range acct.log {
		if (e.Name == account.EventMessage || e.Name == account.EventSent) && strings.Contains(string(e.Payload), `"id":"`+id+`"`) {
			list = append(list, e)
		}
	}
	return list, nil
}

func (acct *fakeAccount) Put(ctx context.Context, event string, at time.Time, payload []byte) error {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if ctx.Err() != nil || acct.unavailable {
		return account.ErrStoreUnavailable
	}
	isSame := func(e account.Event) bool {
		return e.Name == event && e.At.Equal(at) && string(e.Payload) == string(payload)
	}
	if !slices.ContainsFunc(acct.log, isSame) {
		acct.add(event, at, payload)
	}
	return nil
}

func (acct *fakeAccount) add(event string, at time.Time, payload []byte) {
	acct.log = append(acct.log, account.Event{Sequence: int64(len(acct.log) + 1), Name: event, At: at, Payload: payload})
}

func (acct *fakeAccount) Announce(event string, payload []byte) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.log = append(acct.log, account.Event{Name: event, At: time.Now(), Payload: payload})
}

func (acct *fakeAccount) RecordReceipt(r account.Receipt) {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	acct.receipts = append(acct.receipts, r)
}

func (*fakeAccount) WaitForReceipts(context.Context) error { return nil }

func (acct *fakeAccount) LastStatus() account.State {
	acct.mu.Lock()
	defer acct.mu.Unlock()
	return acct.status
}
