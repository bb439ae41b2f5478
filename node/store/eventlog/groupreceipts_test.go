package eventlog_test

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func receipt(id, by string, ack account.Ack) account.Receipt {
	return account.Receipt{MessageIDs: []string{id}, Chat: "1203@g.us", By: by, Group: true, Ack: ack, At: time.Now()}
}

// acks returns the message.ack events of account 5, each as its message and level.
func acks(t *testing.T, s *store.Store) []string {
	t.Helper()
	return storetest.Column(t, s, "SELECT identity FROM events WHERE event = 'message.ack' ORDER BY sequence")
}

// TestGroupReceiptsAreMerged checks that 2,000 receipts from a group of 1,000 produce only two events, and that a
// message can be stored in between.
func TestGroupReceiptsAreMerged(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, e := storetest.RecordedAccount(t, s, 5, 10)
		for i := range 1000 {
			a.Log.RecordReceipt(receipt("M", fmt.Sprint(i, "@lid"), account.AckDevice))
		}
		e.WaitFor(t, "the first ack", func() bool { return len(e.Names()) == 1 })
		for i := range 1000 {
			a.Log.RecordReceipt(receipt("M", fmt.Sprint(i, "@lid"), account.AckDevice))
			a.Log.RecordReceipt(receipt("M", fmt.Sprint(i, "@lid"), account.AckRead))
		}
		start := time.Now()
		if err := a.Inbox.PutIncoming(ctx, storetest.Incoming("next", storetest.Ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		t.Logf("the next message took %v", time.Since(start))
		e.WaitFor(t, "the second ack", func() bool { return len(e.Names()) == 3 })
		a.Log.RecordReceipt(receipt("M", "7@lid", account.AckDevice)) // a late receipt
		a.Log.RecordReceipt(receipt("N", "7@lid", account.AckServer))
		e.WaitFor(t, "the ack of another message", func() bool { return len(e.Names()) == 4 })
		if got := acks(t, s); !slices.Equal(got, []string{"ack:M:2", "ack:M:3", "ack:N:1"}) {
			t.Errorf("got %q", got)
		}
		var first struct {
			ID, Chat string
			Name     string `json:"ack_name"`
			Count    int
		}
		if err := json.Unmarshal(e.Published()[0].Payload, &first); err != nil || first.ID != "M" || first.Chat != "1203@g.us" ||
			first.Name != "DEVICE" || first.Count < 1 {
			t.Errorf("%s: %v", e.Published()[0].Payload, err)
		}
		if ack, _, ok, err := s.Events.DeliveryState(ctx, 5, "M"); err != nil || !ok || ack != account.AckRead {
			t.Errorf("got ack %v, %v, %v; want READ", ack, ok, err)
		}
	})
}

// TestReceiptsAfterATakeover checks that the next owner doesn't repeat events that are already stored, and that a stale
// owner adds none.
func TestReceiptsAfterATakeover(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, _, e := storetest.RecordedAccount(t, s, 5, 10)
		a.Log.RecordReceipt(receipt("M", "7@lid", account.AckRead))
		e.WaitFor(t, "the ack", func() bool { return len(e.Names()) == 1 })
		next := storetest.Open(t, url, "n2")
		b, _, f := storetest.RecordedAccount(t, next, 5, 20)
		b.Log.RecordReceipt(receipt("M", "8@lid", account.AckDevice))
		b.Log.RecordReceipt(receipt("M", "9@lid", account.AckRead))
		a.Log.RecordReceipt(receipt("STALE", "7@lid", account.AckRead))
		a.Guard.Hold.End(ownership.ErrFenced)
		a.Guard.Quiesce()
		b.Log.RecordReceipt(receipt("N", "7@lid", account.AckPlayed))
		f.WaitFor(t, "the next ack", func() bool { return len(f.Names()) == 1 })
		if got := acks(t, s); !slices.Equal(got, []string{"ack:M:3", "ack:N:4"}) {
			t.Errorf("got %q", got)
		}
	})
}

func TestRejectedReceiptDoesNotAffectOthers(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, _, e := storetest.RecordedAccount(t, s, 5, 10)
		b, _, f := storetest.RecordedAccount(t, s, 6, 10)
		constraint := `ALTER TABLE events ADD CONSTRAINT refuse CHECK (identity <> 'ack:BAD:3')`
		if s.DB.Kind() == "sqlite" {
			constraint = `CREATE UNIQUE INDEX refuse ON events (event) WHERE identity = 'ack:BAD:3' OR identity = 'taken'`
			if err := a.Log.Put(storetest.Context(t), account.EventAck, time.Now(), []byte("{}")); err != nil {
				t.Fatal(err)
			}
			if _, err := s.DB.Exec(storetest.Context(t), "UPDATE events SET identity = 'taken'"); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := s.DB.Exec(storetest.Context(t), constraint); err != nil {
			t.Fatal(err)
		}
		published := len(e.Names())
		for _, id := range []string{"1", "BAD", "2"} {
			a.Log.RecordReceipt(receipt(id, "7@lid", account.AckRead))
			b.Log.RecordReceipt(receipt(id+" of b", "7@lid", account.AckRead))
		}
		e.WaitFor(t, "the account's other acks", func() bool { return len(e.Names()) == published+2 })
		f.WaitFor(t, "the other account's acks", func() bool { return len(f.Names()) == 3 })
	})
}
