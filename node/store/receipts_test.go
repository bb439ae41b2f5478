package store

import (
	"encoding/json"
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

func receipt(id, by string, ack account.Ack) account.Receipt {
	return account.Receipt{MessageIDs: []string{id}, Chat: "1203@g.us", By: by, Group: true, Ack: ack, At: time.Now()}
}

// acks returns the message.ack events of account 5, each as its message and level.
func acks(t *testing.T, s *Store) []string {
	t.Helper()
	return queryColumn(t, s, "SELECT identity FROM events WHERE event = 'message.ack' ORDER BY sequence")
}

// TestGroupReceiptsAreMerged checks that 2,000 receipts from a group of 1,000 produce only two events, and that a
// message can be stored in between.
func TestGroupReceiptsAreMerged(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, _, e := recordedAccount(t, s, 5, 10)
		for i := range 1000 {
			a.Log.RecordReceipt(receipt("M", fmt.Sprint(i, "@lid"), account.AckDevice))
		}
		e.waitFor(t, "the first ack", func() bool { return len(e.names()) == 1 })
		for i := range 1000 {
			a.Log.RecordReceipt(receipt("M", fmt.Sprint(i, "@lid"), account.AckDevice))
			a.Log.RecordReceipt(receipt("M", fmt.Sprint(i, "@lid"), account.AckRead))
		}
		start := time.Now()
		if err := a.Inbox.PutIncoming(ctx, incoming("next", ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		t.Logf("the next message took %v", time.Since(start))
		e.waitFor(t, "the second ack", func() bool { return len(e.names()) == 3 })
		a.Log.RecordReceipt(receipt("M", "7@lid", account.AckDevice)) // a late receipt
		a.Log.RecordReceipt(receipt("N", "7@lid", account.AckServer))
		e.waitFor(t, "the ack of another message", func() bool { return len(e.names()) == 4 })
		if got := acks(t, s); !slices.Equal(got, []string{"ack:M:2", "ack:M:3", "ack:N:1"}) {
			t.Errorf("got %q", got)
		}
		var first struct {
			ID, Chat string
			Name     string `json:"ack_name"`
			Count    int
		}
		if err := json.Unmarshal(e.published[0].Payload, &first); err != nil || first.ID != "M" || first.Chat != "1203@g.us" ||
			first.Name != "DEVICE" || first.Count < 1 {
			t.Errorf("%s: %v", e.published[0].Payload, err)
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
	onBoth(t, func(t *testing.T, url string) {
		s := openStore(t, url, "n1")
		a, _, e := recordedAccount(t, s, 5, 10)
		a.Log.RecordReceipt(receipt("M", "7@lid", account.AckRead))
		e.waitFor(t, "the ack", func() bool { return len(e.names()) == 1 })
		next := openStore(t, url, "n2")
		b, _, f := recordedAccount(t, next, 5, 20)
		b.Log.RecordReceipt(receipt("M", "8@lid", account.AckDevice))
		b.Log.RecordReceipt(receipt("M", "9@lid", account.AckRead))
		a.Log.RecordReceipt(receipt("STALE", "7@lid", account.AckRead))
		a.Guard.Hold.End(ownership.ErrFenced)
		a.Guard.Quiesce()
		b.Log.RecordReceipt(receipt("N", "7@lid", account.AckPlayed))
		f.waitFor(t, "the next ack", func() bool { return len(f.names()) == 1 })
		if got := acks(t, s); !slices.Equal(got, []string{"ack:M:3", "ack:N:4"}) {
			t.Errorf("got %q", got)
		}
	})
}

func TestRejectedReceiptDoesNotAffectOthers(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s := openStore(t, url, "n1")
		a, _, e := recordedAccount(t, s, 5, 10)
		b, _, f := recordedAccount(t, s, 6, 10)
		constraint := `ALTER TABLE events ADD CONSTRAINT refuse CHECK (identity <> 'ack:BAD:3')`
		if s.DB.Kind() == "sqlite" {
			constraint = `CREATE UNIQUE INDEX refuse ON events (event) WHERE identity = 'ack:BAD:3' OR identity = 'taken'`
			if err := a.Log.Put(testContext(t), account.EventAck, time.Now(), []byte("{}")); err != nil {
				t.Fatal(err)
			}
			if _, err := s.DB.Exec(testContext(t), "UPDATE events SET identity = 'taken'"); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := s.DB.Exec(testContext(t), constraint); err != nil {
			t.Fatal(err)
		}
		published := len(e.names())
		for _, id := range []string{"1", "BAD", "2"} {
			a.Log.RecordReceipt(receipt(id, "7@lid", account.AckRead))
			b.Log.RecordReceipt(receipt(id+" of b", "7@lid", account.AckRead))
		}
		e.waitFor(t, "the account's other acks", func() bool { return len(e.names()) == published+2 })
		f.waitFor(t, "the other account's acks", func() bool { return len(f.names()) == 3 })
	})
}
