package eventlog_test

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/admin"
	"session-manager/node/store/storetest"
)

// TestEventsArePublishedAsStored checks that events are published in sequence order, and equal those that are read
// later.
func TestEventsArePublishedAsStored(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, stores, e := storetest.RecordedAccount(t, s, 5, 10)
		at := time.Date(2026, 1, 2, 3, 4, 5, 678_000_000, time.UTC)
		send := account.Send{Key: "k", MessageID: "3EB0", Event: `{"id":"3EB0"}`}
		for _, err := range []error{
			a.Inbox.PutIncoming(ctx, storetest.Incoming("X", storetest.Ana, "", "message")),
			a.Log.Put(ctx, account.EventStatus, at, []byte(`{"state":"READY"}`)),
			a.Log.Put(ctx, account.EventStatus, at, []byte(`{"state":"READY"}`)),            // repeated
			a.Inbox.PutIncoming(ctx, storetest.Incoming("X", storetest.Ana, "", "message")), // repeated
			storetest.ErrorOf(storetest.Reserve(ctx, a, stores, send)),
			storetest.ErrorOf(storetest.Reserve(ctx, a, stores, send)), // the key is taken
			storetest.ErrorOf(storetest.Reserve(ctx, a, stores, account.Send{Key: "no event", MessageID: "3EB1"})),
			a.Log.Put(ctx, account.EventCall, at, []byte(`{}`)),
		} {
			if err != nil {
				t.Fatal(err)
			}
		}
		a.Log.Announce(account.EventQR, []byte(`{"qr":"1@"}`))
		want := []string{"1 message", "2 session.status", "3 message.sent", "4 call.received", "0 session.qr"}
		if got := e.Names(); !slices.Equal(got, want) {
			t.Errorf("published %q, want %q", got, want)
		}
		stored, err := a.Log.Events(ctx, 0, 100)
		if err != nil || len(stored) != 4 {
			t.Fatalf("%d events, %v", len(stored), err)
		}
		for i, got := range stored {
			published := e.Published()[i]
			if d := got.StoredAt.Sub(published.StoredAt).Abs(); d > time.Minute {
				t.Errorf("stored at %v, and at %v by the database's clock", published.StoredAt, got.StoredAt)
			}
			got.StoredAt = published.StoredAt
			if fmt.Sprintf("%+v", got) != fmt.Sprintf("%+v", published) {
				t.Errorf("published %+v,\nstored %+v", published, got)
			}
		}
		if page, err := a.Log.Events(ctx, 2, 1); err != nil || len(page) != 1 || page[0].Sequence != 3 || page[0].Epoch != "1.11" ||
			page[0].Node != "n1" {
			t.Errorf("got %+v, %v", page, err)
		}
		ack, since, ok, err := s.Events.DeliveryState(ctx, 5, "3EB0")
		if err != nil || !ok || ack != account.AckPending || since.IsZero() {
			t.Errorf("sent: %v since %v, %v, %v", ack, since, ok, err)
		}
		b, _ := storetest.Acquire(t, s, 5, 12)
		if _, err := b.Container.Device(ctx); err != nil || b.Container.LastStatus() != account.Ready {
			t.Errorf("the last status is %q, want READY: %v", b.Container.LastStatus(), err)
		}
	})
}

// TestEventWithUnknownOutcomeIsAnnounced checks that the listener learns of an event whose insert timed out, without
// waiting for the next event. That includes an insert that completes later. No sequence number is used twice.
func TestEventWithUnknownOutcomeIsAnnounced(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, e := storetest.RecordedAccount(t, s, 5, 10)
		put := func(id string) error {
			return a.Inbox.PutIncoming(ctx, storetest.Incoming(id, storetest.Ana, "", "message"))
		}
		if err := put("1"); err != nil {
			t.Fatal(err)
		}
		_, err := a.Log.Append(ctx, account.Event{Name: "lost", Payload: []byte("{}")}, func(ctx context.Context, e account.Event) (bool, error) {
			if err := runWrite(ctx, a, func(ctx context.Context) error { return storetest.ErrorOf(a.Log.Insert(ctx, e, "lost")) }); err != nil {
				t.Error(err)
			}
			return false, context.DeadlineExceeded
		})
		if err == nil {
			t.Fatal("Append succeeded despite the timeout")
		}
		e.WaitFor(t, "the stored event", func() bool { return e.Last() == 2 })
		if s.DB.Kind() == "postgres" { // on SQLite, no statement can be late
			late := make(chan error, 1)
			_, err = a.Log.Append(ctx, account.Event{Name: "late", Payload: []byte("{}")}, func(_ context.Context, e account.Event) (bool, error) {
				started := make(chan struct{})
				go func() {
					late <- a.Guard.Transact(context.WithoutCancel(ctx), func(ctx context.Context) error {
						_, err := s.DB.Exec(ctx, "SET LOCAL idle_in_transaction_session_timeout = 0")
						close(started)
						time.Sleep(300 * time.Millisecond) // makes the statement late; the test also holds if it isn't
						return errors.Join(err, storetest.ErrorOf(a.Log.Insert(ctx, e, "late")))
					})
				}()
				<-started
				return false, context.DeadlineExceeded
			})
			if err == nil {
				t.Fatal("Append succeeded despite the timeout")
			}
			if err := put("2"); err != nil { // waits for the statements in progress
				t.Fatal(err)
			}
			if err := <-late; err != nil {
				t.Fatal(err)
			}
		}
		if err := put("3"); err != nil {
			t.Fatal(err)
		}
		all, err := a.Log.Events(ctx, 0, 100)
		if err != nil || all[len(all)-1].Sequence != int64(len(all)) || e.Last() != int64(len(all)) {
			t.Errorf("got %d events, announced up to %d, %v", len(all), e.Last(), err)
		}
	})
}

// runWrite runs fn the way an account runs its statements.
func runWrite(ctx context.Context, a *store.Account, fn func(ctx context.Context) error) error {
	if a.Guard.DB.HasWritableCTEs() {
		return fn(ctx)
	}
	return a.Guard.RunInGroup(ctx, fn)
}

func TestMovedLegacyMessagesCountAsDelivered(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		storetest.PairedAccount(t, s, 5, 10, "5491100000005")
		if _, err := s.DB.Exec(ctx, `INSERT INTO outbox (cliente, message_id, chat, sender, sent_at, kind, payload, created_at)
			VALUES (5, 'OLD', 'c@g.us', 'x@s.whatsapp.net', 1764000000123456, 'text', $1, 1)`, []byte("old")); err != nil {
			t.Fatal(err)
		}
		a, _, e := storetest.RecordedAccount(t, s, 5, 10)
		e.WaitFor(t, "the moved event", func() bool { return e.Last() == 1 })
		if err := a.Inbox.PutIncoming(ctx, storetest.Incoming("NEW", storetest.Ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		if all, err := a.Log.Events(ctx, 0, 100); err != nil || len(all) != 1 || all[0].Sequence != 2 {
			t.Errorf("got %+v, %v", all, err)
		}
	})
}

// TestListenerLearnsTheEndOfTheLog checks that the listener learns the end of the log, even if the account has no
// device to log in with.
func TestListenerLearnsTheEndOfTheLog(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		for c, change := range map[ownership.Cliente]func(a *store.Account) error{
			5: func(a *store.Account) error {
				return a.Purge.Unlink(ctx, account.Restriction{Code: 403, Since: time.Now()})
			},
			6: func(a *store.Account) error { return a.Purge.Unlink(ctx, account.Restriction{}) },
			7: func(*store.Account) error {
				_, err := s.DB.Exec(ctx, "UPDATE whatsmeow_device SET lid = 'a.b.c:x@lid' WHERE jid LIKE '5491100000007%'")
				return err
			},
			8: func(*store.Account) error {
				_, err := s.Quarantine.Quarantine(ctx, admin.Crash{Cliente: 8, Process: ownership.Process{Node: "n1", Incarnation: "dead"}})
				return err
			},
		} {
			a, _, _ := storetest.RecordedAccount(t, s, c, 10)
			if err := errors.Join(a.Log.Put(ctx, account.EventStatus, time.Now(), []byte(`{"state":"ERROR"}`)), change(a)); err != nil {
				t.Fatal(err)
			}
			_, hold := storetest.Acquire(t, s, c, 20)
			e := storetest.NewRecorder()
			next := s.Account(hold, e)
			if _, err := next.Container.Device(ctx); err == nil && c != 6 {
				t.Errorf("account %s has a device", c)
			}
			e.WaitFor(t, "account "+c.String(), func() bool { return e.Last() == 1 })
			if got := next.Container.LastStatus(); got != account.Error && c != 7 {
				t.Errorf("account %s: the last status is %q", c, got)
			}
		}
	})
}

// TestSequencesContinueAfterPruning checks that old events are deleted, and that sequence numbers continue, whoever owns
// the account.
func TestSequencesContinueAfterPruning(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		for i := range 5 {
			if err := a.Inbox.PutIncoming(ctx, storetest.Incoming(fmt.Sprint(i), storetest.Ana, "", "message")); err != nil {
				t.Fatal(err)
			}
		}
		expired := func(want int64) {
			t.Helper()
			if last, err := s.Events.Expired(ctx, 5); err != nil || last != want {
				t.Errorf("expired up to %d, %v; want %d", last, err, want)
			}
		}
		if n, err := s.Pruner.PruneEvents(ctx, time.Hour, 100); err != nil || n != 0 {
			t.Errorf("pruned %d events older than an hour, want 0: %v", n, err)
		}
		expired(0)
		if n, err := s.Pruner.TrimEvents(ctx, 4, 100); err != nil || n != 1 {
			t.Errorf("trimmed %d events, want 1: %v", n, err)
		}
		if n, err := s.Pruner.TrimEvents(ctx, 4, 100); err != nil || n != 0 {
			t.Errorf("trimmed %d events at the limit, want 0: %v", n, err)
		}
		expired(1)
		if n, err := s.Pruner.PruneEvents(ctx, -time.Hour, 3); err != nil || n != 3 {
			t.Errorf("pruned %d events in the first batch, want 3: %v", n, err)
		}
		if n, err := s.Pruner.PruneEvents(ctx, -time.Hour, 100); err != nil || n != 1 {
			t.Errorf("pruned %d events in the second batch, want 1: %v", n, err)
		}
		expired(5)
		b, _, e := storetest.RecordedAccount(t, s, 5, 20)
		if err := b.Inbox.PutIncoming(ctx, storetest.Incoming("next", storetest.Ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		if got := e.Names(); !slices.Equal(got, []string{"6 message"}) {
			t.Errorf("got %q", got)
		}
		c, _ := storetest.Acquire(t, s, 5, 30) // this account hasn't loaded its device, and with it the end of the log
		if err := c.Inbox.PutIncoming(ctx, storetest.Incoming("last", storetest.Ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		if got := storetest.Column(t, s, "SELECT sequence FROM events ORDER BY sequence"); !slices.Equal(got, []string{"6", "7"}) {
			t.Errorf("got %q", got)
		}
	})
}

// TestTail checks that the logs of all accounts can be read from any time on, each in order.
func TestTail(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		got, want := map[int64][]string{}, map[int64][]string{}
		accounts := map[int64]*store.Account{}
		for _, c := range []int64{7, 5} {
			accounts[c], _, _ = storetest.RecordedAccount(t, s, ownership.Cliente(c), 10)
		}
		started, err := s.DB.Now(ctx)
		if err != nil || time.Since(started).Abs() > time.Minute {
			t.Fatalf("the database's time is %v, %v", started, err)
		}
		for i := range 7 {
			c := int64(5 + 2*(i%2))
			if err := accounts[c].Log.Put(ctx, "e", time.Now(), []byte(fmt.Sprint(i))); err != nil {
				t.Fatal(err)
			}
			want[c] = append(want[c], fmt.Sprint(i))
		}
		for after := (account.Position{Time: started}); ; {
			page, err := s.Events.Tail(ctx, after, 3)
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range page {
				got[p.Cliente] = append(got[p.Cliente], string(p.Payload))
				if p.Time.Before(after.Time) {
					t.Errorf("%v comes after %v", p.Position, after)
				}
				after = p.Position
			}
			if len(page) < 3 {
				break
			}
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%v, want %v", got, want)
		}
	})
}
