package outbox_test

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// claim reserves the send of an outbox item, and reports whether it was stored.
func claim(ctx context.Context, a *store.Account, device *wastore.Device, item, key, messageID string) (bool, error) {
	send := account.Send{Key: key, MessageID: messageID, Event: "{}", Annotations: account.Annotations{OutboxID: item}}
	sending, end := a.Container.BeginSend(ctx, send, true)
	_, loadErr := device.Sessions.GetManySessions(sending, []string{"them:1"})
	err := errors.Join(loadErr, device.EventBuffer.AddOutgoingEvent(sending, storetest.Leo.LID, messageID, "f", []byte("p")),
		device.Sessions.PutManySessions(sending, map[string][]byte{"them:1": []byte("of " + messageID)}))
	if _, duplicate := end(); duplicate {
		return false, nil
	}
	return err == nil, err
}

// itemRow returns the stored state, message ID and deadline of an outbox item.
func itemRow(t *testing.T, s *store.Store, id string) (state, messageID string, deadline time.Time) {
	t.Helper()
	var micros int64
	err := s.DB.QueryRow(storetest.Context(t), "SELECT state, message_id, deadline FROM outbox_items WHERE id = $1", id).
		Scan(&state, &messageID, &micros)
	if err != nil {
		t.Fatal(err)
	}
	return state, messageID, database.FromMicros(micros)
}

func TestReservingASendClaimsItsItem(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		for ttl, want := range map[time.Duration]time.Duration{10 * time.Minute: time.Hour, 5 * time.Hour: 5 * time.Hour} {
			key := ttl.String()
			id := storetest.QueueText(t, s, key, storetest.Leo.LID.String(), ttl)
			if ok, err := claim(ctx, a, device, id, key, "M"+key); !ok {
				t.Fatalf("the claim failed: %v", err)
			}
			state, messageID, deadline := itemRow(t, s, id)
			if state != "sending" || messageID != "M"+key || (time.Until(deadline)-want).Abs() > 5*time.Minute {
				t.Errorf("an item with %v left is %s, with message %q and %v left", ttl, state, messageID, time.Until(deadline))
			}
			if _, stored, err := a.Sends.StoredSend(ctx, key); !stored {
				t.Errorf("the send was not stored: %v", err)
			}

			storetest.Exec(t, s, "UPDATE outbox_items SET deadline = 1")
			if ok, err := claim(ctx, a, device, id, key+" again", "N"+key); !ok {
				t.Fatalf("the second claim failed: %v", err)
			}
			if state, messageID, deadline := itemRow(t, s, id); state != "sending" || messageID != "M"+key || deadline.UnixMicro() != 1 {
				t.Errorf("the second claim left the item %s, with message %q and deadline %v", state, messageID, deadline)
			}
		}
	})
}

func TestFailedClaimStoresNothing(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		b, otherDevice, _ := storetest.PairedAccount(t, s, 6, 10, "5491100000002")
		queue := func(key string) string { return storetest.QueueText(t, s, key, storetest.Leo.LID.String(), time.Hour) }
		canceled, expired, queued := queue("canceled"), queue("expired"), queue("queued")
		_, cancelErr := s.Outbox.Cancel(ctx, 5, canceled)
		_, sendErr := storetest.Reserve(ctx, a, storetest.Stores(device), account.Send{Key: "taken", MessageID: "T"})
		if err := errors.Join(cancelErr, sendErr); err != nil {
			t.Fatal(err)
		}
		storetest.Exec(t, s, "UPDATE outbox_items SET deadline = 1 WHERE id = '"+expired+"'")
		before := storetest.DumpTables(t, s)
		for _, c := range []struct {
			name, item, key string
			account         *store.Account
			device          *wastore.Device
		}{
			{"a canceled item", canceled, "free", a, device},
			{"an expired item", expired, "free", a, device},
			{"a deleted item", "out_none", "free", a, device},
			{"a taken key", queued, "taken", a, device},
			{"another account's item", queued, "free", b, otherDevice},
		} {
			if ok, err := claim(ctx, c.account, c.device, c.item, c.key, "M"); ok || err != nil {
				t.Errorf("%s: got %v, %v; want a duplicate", c.name, ok, err)
			}
			if after := storetest.DumpTables(t, s); after != before {
				t.Fatalf("%s: rows changed:\n%s\nwere:\n%s", c.name, after, before)
			}
		}
	})
}

func TestEitherTheClaimOrTheCancellationWins(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, other, ctx := storetest.Open(t, url, "n1"), storetest.Open(t, url, "n2"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		for i := range storetest.Volume(40, 400) {
			key := strconv.Itoa(i)
			id := storetest.QueueText(t, s, key, storetest.Leo.LID.String(), time.Hour)
			var cancelErr error
			var canceling sync.WaitGroup
			canceling.Go(func() { _, cancelErr = other.Outbox.Cancel(ctx, 5, id) })
			time.Sleep(time.Duration(i%10) * 100 * time.Microsecond) // a cancellation takes longer, so give it a varying head start
			claimed, claimErr := claim(ctx, a, device, id, key, "M"+key)
			canceling.Wait()
			_, stored, readErr := a.Sends.StoredSend(ctx, key)
			if err := errors.Join(claimErr, readErr); err != nil {
				t.Fatal(err)
			}
			state, _, _ := itemRow(t, s, id)
			claimWon := claimed && stored && state == "sending" && errors.Is(cancelErr, account.ErrOutboxItemSent)
			cancelWon := !claimed && !stored && state == "canceled" && cancelErr == nil
			if !claimWon && !cancelWon {
				t.Fatalf("the item is %s; claimed: %v; send stored: %v; cancellation: %v", state, claimed, stored, cancelErr)
			}
		}
	})
}

// TestClaimWaitsForACancellationInProgress covers the case that only Postgres has: the claim's snapshot still shows a queued item.
func TestClaimWaitsForACancellationInProgress(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewPostgres(t), "n1"), storetest.Context(t)
	a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	for _, commit := range []bool{true, false} {
		key := fmt.Sprint(commit)
		id := storetest.QueueText(t, s, key, storetest.Leo.LID.String(), time.Hour)
		txn, err := s.DB.RawDB.BeginTx(ctx, nil)
		if err != nil {
			t.Fatal(err)
		}
		_, err = txn.ExecContext(ctx, "SET LOCAL idle_in_transaction_session_timeout = 0")
		if err == nil {
			_, err = txn.ExecContext(ctx, "UPDATE outbox_items SET state = 'canceled' WHERE id = $1 AND state = 'queued'", id)
		}
		if err != nil {
			t.Fatal(err)
		}
		var claimed bool
		var claimErr error
		var claiming sync.WaitGroup
		claiming.Go(func() { claimed, claimErr = claim(ctx, a, device, id, key, "M"+key) })
		testwait.Eventually(t, "the claim waits for the item", func() bool {
			return len(storetest.Column(t, s,
				"SELECT pid FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'")) > 0
		})
		end := txn.Rollback
		if commit {
			end = txn.Commit
		}
		endErr := end()
		claiming.Wait()
		_, stored, readErr := a.Sends.StoredSend(ctx, key)
		if err := errors.Join(endErr, claimErr, readErr); err != nil || claimed == commit || stored == commit {
			t.Errorf("cancellation committed: %v; claimed: %v; send stored: %v; %v", commit, claimed, stored, err)
		}
	}
}
