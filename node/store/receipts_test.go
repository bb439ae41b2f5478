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

// acks returns the message.ack events of cliente 5, each as its message and level.
func acks(t *testing.T, s *Store) []string {
	t.Helper()
	return column(t, s, "SELECT identity FROM events WHERE event = 'message.ack' ORDER BY sequence")
}

// TestReceiptsOfAGroup checks that a message to a group of 1,000 leads to 2,000 receipts but only two events, and that
// the next message doesn't wait for them.
func TestReceiptsOfAGroup(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		a, _, e := listening(t, s, 5, 10)
		for i := range 1000 {
			a.Log.Receipt(receipt("M", fmt.Sprint(i, "@lid"), account.AckDevice))
		}
		e.until(t, "the first ack", func() bool { return len(e.names()) == 1 })
		for i := range 1000 {
			a.Log.Receipt(receipt("M", fmt.Sprint(i, "@lid"), account.AckDevice))
			a.Log.Receipt(receipt("M", fmt.Sprint(i, "@lid"), account.AckRead))
		}
		begun := time.Now()
		if err := a.Inbox.PutIncoming(ctx, incoming("next", ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		t.Logf("the next message took %v", time.Since(begun))
		e.until(t, "the second ack", func() bool { return len(e.names()) == 3 })
		a.Log.Receipt(receipt("M", "7@lid", account.AckDevice)) // a late receipt
		a.Log.Receipt(receipt("N", "7@lid", account.AckServer))
		e.until(t, "another message's", func() bool { return len(e.names()) == 4 })
		if got := acks(t, s); !slices.Equal(got, []string{"ack:M:2", "ack:M:3", "ack:N:1"}) {
			t.Errorf("%q", got)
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
		if ack, _, ok, err := s.Events.Sent(ctx, 5, "M"); err != nil || !ok || ack != account.AckRead {
			t.Errorf("it has got as far as %v, %v, %v", ack, ok, err)
		}
	})
}

// TestReceiptsAfterATakeover checks that the next owner doesn't repeat events that are already stored, and that a stale
// owner adds none.
func TestReceiptsAfterATakeover(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s := open(t, url, "n1")
		a, _, e := listening(t, s, 5, 10)
		a.Log.Receipt(receipt("M", "7@lid", account.AckRead))
		e.until(t, "the ack", func() bool { return len(e.names()) == 1 })
		next := open(t, url, "n2")
		b, _, f := listening(t, next, 5, 20)
		b.Log.Receipt(receipt("M", "8@lid", account.AckDevice))
		b.Log.Receipt(receipt("M", "9@lid", account.AckRead))
		a.Log.Receipt(receipt("STALE", "7@lid", account.AckRead))
		a.Guard.Hold.End(ownership.ErrFenced)
		a.Guard.Quiesce()
		b.Log.Receipt(receipt("N", "7@lid", account.AckPlayed))
		f.until(t, "the next ack", func() bool { return len(f.names()) == 1 })
		if got := acks(t, s); !slices.Equal(got, []string{"ack:M:3", "ack:N:4"}) {
			t.Errorf("%q", got)
		}
	})
}

// TestARefusedReceiptIsAlone checks that a receipt that the database refuses is skipped, and the others are stored.
func TestARefusedReceiptIsAlone(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s := open(t, url, "n1")
		a, _, e := listening(t, s, 5, 10)
		b, _, f := listening(t, s, 6, 10)
		refuse := `ALTER TABLE events ADD CONSTRAINT refuse CHECK (identity <> 'ack:BAD:3')`
		if s.DB.Kind() == "sqlite" {
			refuse = `CREATE UNIQUE INDEX refuse ON events (event) WHERE identity = 'ack:BAD:3' OR identity = 'taken'`
			if err := a.Log.Put(deadline(t), account.EventAck, time.Now(), []byte("{}")); err != nil {
				t.Fatal(err)
			}
			if _, err := s.DB.Exec(deadline(t), "UPDATE events SET identity = 'taken'"); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := s.DB.Exec(deadline(t), refuse); err != nil {
			t.Fatal(err)
		}
		told := len(e.names())
		for _, id := range []string{"1", "BAD", "2"} {
			a.Log.Receipt(receipt(id, "7@lid", account.AckRead))
			b.Log.Receipt(receipt(id+" of b", "7@lid", account.AckRead))
		}
		e.until(t, "the others", func() bool { return len(e.names()) == told+2 })
		f.until(t, "the others'", func() bool { return len(f.names()) == 3 })
	})
}
