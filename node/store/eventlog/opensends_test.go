package eventlog_test

import (
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/store/storetest"
)

// TestOpenSendsSurviveATakeover checks that the next owner loads, along with the device, the sends without an
// idempotency key whose callers haven't received a response.
func TestOpenSendsSurviveATakeover(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		started := time.Now()
		put := func(key string) {
			t.Helper()
			if _, err := storetest.Reserve(ctx, a, storetest.Stores(device),
				account.Send{Key: key, MessageID: "ID of " + key, BodyHash: [32]byte{7}}); err != nil {
				t.Fatal(err)
			}
		}
		unknown, acked, delivered, failed, old, legacy, legacyDone := autokey.NewKey(), autokey.NewKey(), autokey.NewKey(), autokey.NewKey(),
			autokey.NewKey(), autokey.NewKey(), autokey.NewKey()
		for _, key := range []string{unknown, acked, delivered, failed, old, legacy, legacyDone, "a caller's", "01J00000000000000000000000"} {
			put(key)
		}
		at := time.Now()
		a.Sends.MarkAcked(acked, at)
		a.Sends.MarkAcked(delivered, at)
		a.Sends.MarkResponseDelivered(delivered)
		a.Sends.MarkResponseDelivered(failed) // the send failed, and the caller received the error
		a.Guard.Quiesce()
		for key, change := range map[string]string{old: "created_at = 1", legacy: "told = NULL", legacyDone: "told = NULL, done = true"} {
			if _, err := s.DB.Exec(ctx, "UPDATE sends SET "+change+" WHERE key = $1", key); err != nil {
				t.Fatal(err)
			}
		}
		if sends := storetest.Column(t, s, "SELECT count(*) FROM sends WHERE done AND sent_at > 0"); sends[0] != "2" {
			t.Errorf("%s sends are done, want 2", sends[0])
		}
		b, _ := storetest.Acquire(t, storetest.Open(t, url, "n2"), 5, 11)
		if _, err := b.Container.Device(ctx); err != nil {
			t.Fatal(err)
		}
		var keys []string
		for _, send := range b.Sends.Open() {
			keys = append(keys, send.Key)
			if send.MessageID != "ID of "+send.Key || send.BodyHash != [32]byte{7} || send.StartedAt.Before(started.Add(-time.Minute)) {
				t.Errorf("got %+v", send)
			}
		}
		want := []string{unknown, acked, legacy}
		slices.Sort(keys)
		slices.Sort(want)
		if !slices.Equal(keys, want) {
			t.Errorf("got open sends %q, want %q", keys, want)
		}
	})
}

// TestSendUpdateDuringItsWriteIsNotLost checks that an update of a send isn't lost if it arrives while an earlier one
// is being written.
func TestSendUpdateDuringItsWriteIsNotLost(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		for i := range 30 {
			key := autokey.NewKey()
			if _, err := storetest.Reserve(ctx, a, storetest.Stores(device), account.Send{Key: key, MessageID: key}); err != nil {
				t.Fatal(err)
			}
			a.Sends.MarkAcked(key, time.Now())
			time.Sleep(time.Duration(i) * time.Millisecond / 2) // spread the updates around the start of the write, after 10 ms
			a.Sends.MarkResponseDelivered(key)
		}
		a.Guard.Quiesce()
		if n := storetest.Column(t, s, "SELECT count(*) FROM sends WHERE done AND told"); n[0] != "30" {
			t.Errorf("%s sends have both updates, want 30", n[0])
		}
	})
}
