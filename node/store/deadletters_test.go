package store_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

func TestDeadLetters(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Enabled: true}, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		put := func(sequences ...int64) {
			t.Helper()
			var list []account.Delivery
			for _, n := range sequences {
				list = append(list, account.Delivery{Webhook: "wh_1", Cliente: 5, Events: []int64{n}, State: "dead",
					EventID: fmt.Sprint("evt_", n), Reason: "no"})
			}
			if err := s.Deliveries.Save(ctx, nil, lettersByHold{a.Guard.Hold: list}); err != nil {
				t.Fatal(err)
			}
		}
		sequences := func(list []account.Delivery, err error) (got []int64) {
			t.Helper()
			for _, l := range list {
				got = append(got, l.Sequence())
			}
			if err != nil {
				t.Error(err)
			}
			return got
		}
		put(3, 1)
		put(2)
		latest, err := s.Deliveries.DeadLetters(ctx, "wh_1", 0, 0, 2)
		if got := sequences(latest, err); !slices.Equal(got, []int64{2, 1}) {
			t.Fatalf("latest first: %v", got)
		}
		if got := sequences(s.Deliveries.DeadLetters(ctx, "wh_1", 5, latest[1].Number, 2)); !slices.Equal(got, []int64{3}) {
			t.Errorf("second page: %v", got)
		}
		if got := sequences(s.Deliveries.DeadLetters(ctx, "wh_1", 6, 0, 2)); len(got) != 0 {
			t.Errorf("another account's dead letters: %v", got)
		}
		upTo, err := s.Deliveries.LastDeadLetter(ctx, "wh_1")
		if upTo != latest[0].Number || err != nil {
			t.Errorf("the last dead letter is %d, %v", upTo, err)
		}
		if n, _, err := s.Deliveries.Redrive(ctx, "wh_1", 0, 0, latest[1].Number-1); n != 1 || err != nil {
			t.Errorf("marked %d before the second dead letter, want 1: %v", n, err)
		}
		n, last, err := s.Deliveries.Redrive(ctx, "wh_1", 0, 0, upTo)
		if n != 2 || last != upTo || err != nil { // the first one is no longer dead
			t.Errorf("%d marked, up to %d, %v", n, last, err)
		}
		if n, _, err := s.Deliveries.Redrive(ctx, "wh_1", 0, last, upTo); n != 0 || err != nil {
			t.Errorf("marked %d after the last dead letter, want 0: %v", n, err)
		}
		put(2) // has no effect
		marked, err := s.Deliveries.Pending(ctx, 5, "wh_1", 0, 9)
		if got := sequences(marked, err); !slices.Equal(got, []int64{1, 3}) {
			t.Errorf("marked: %v", got)
		}
		if err := s.Deliveries.Save(ctx, nil, lettersByHold{a.Guard.Hold: asDone(marked...)}); err != nil {
			t.Error(err)
		}
		if got := sequences(s.Deliveries.DeadLetters(ctx, "wh_1", 0, 0, 9)); !slices.Equal(got, []int64{2}) {
			t.Errorf("left: %v", got)
		}
		put(4)
		for i, want := range []int64{0, 1, 1, 0} {
			age := -time.Hour
			if i == 0 {
				age = time.Hour
			}
			if n, err := s.Pruner.PruneDeadLetters(ctx, age, 1); n != want || err != nil {
				t.Errorf("call %d: pruned %d, %v; want %d", i, n, err, want)
			}
		}
	})
}

// TestRedriveWorksInBatches checks that a webhook can be redriven when it has more dead letters than one statement
// marks.
func TestRedriveWorksInBatches(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Events: []string{"*"}, Enabled: true},
			account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		fillLogs(t, s, storetest.Volume(1, 5000), 250)
		var batches []int
		upTo, err := s.Deliveries.LastDeadLetter(ctx, "wh_1")
		if err != nil {
			t.Fatal(err)
		}
		for n, last := 1, int64(0); n > 0; batches = append(batches, n) {
			if n, last, err = s.Deliveries.Redrive(ctx, "wh_1", 0, last, upTo); err != nil {
				t.Fatal(err)
			}
		}
		if !slices.Equal(batches, []int{1000, 1000, 1000, 1000, 1000, 0}) {
			t.Errorf("batches %v", batches)
		}
		if left := storetest.Column(t, s, "SELECT count(*) FROM webhook_deliveries WHERE state = 'dead'"); left[0] != "0" {
			t.Errorf("%s dead letters are not marked", left[0])
		}
		if marked, err := s.Deliveries.WithPending(ctx, []ownership.Cliente{1, 2, 99}); err != nil || len(marked) != 2 || marked[1][0] != "wh_1" {
			t.Errorf("marked: %v, %v", marked, err)
		}
		var found []int64
		for after := int64(0); after < 250; after += 50 {
			page, err := s.Deliveries.Pending(ctx, 20, "wh_1", after, 50)
			if err != nil {
				t.Fatal(err)
			}
			for _, l := range page {
				found = append(found, l.Sequence())
			}
		}
		if len(found) != 250 || !slices.IsSorted(found) {
			t.Errorf("marked for account 20: %v", found)
		}
	})
}

// TestDeadLettersOfDeletedWebhooks checks that deleting a webhook leaves its dead letters to the pruner, and that a new
// webhook with the same ID doesn't inherit them.
func TestDeadLettersOfDeletedWebhooks(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		put := func(id string) {
			t.Helper()
			if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: id, Enabled: true}, account.StartPoint{}); err != nil {
				t.Fatal(err)
			}
		}
		left := func(want string) {
			t.Helper()
			if got := storetest.Column(t, s, "SELECT count(*) FROM webhook_deliveries"); got[0] != want {
				t.Errorf("%s dead letters are left, want %s", got[0], want)
			}
		}
		put("wh_1")
		fillLogs(t, s, storetest.Volume(1, 5000), 250)
		put("wh_0")
		put("wh_2")
		if _, err := s.DB.Exec(ctx, `INSERT INTO webhook_deliveries (webhook, cliente, sequence, number, event_id, tries, status, reason,
			state, events)
			SELECT 'wh_0', cliente, sequence, number, event_id, 1, 0, '', 'dead', '[1]' FROM webhook_deliveries WHERE cliente = 7
				AND sequence <= 3`); err != nil {
			t.Fatal(err)
		}
		if err := s.Webhooks.DeleteWebhook(ctx, "wh_1"); err != nil {
			t.Fatal(err)
		}
		left("5003")
		if n, err := s.Pruner.PruneDeadLetters(ctx, 0, 500); n != 500 || err != nil {
			t.Errorf("pruned %d, %v; want 500", n, err)
		}
		put("wh_1")
		left("3")
		if err := s.Webhooks.DeleteWebhook(ctx, "wh_0"); err != nil {
			t.Fatal(err)
		}
		if n, err := s.Pruner.PruneDeadLetters(ctx, time.Hour, 500); n != 3 || err != nil {
			t.Errorf("pruned %d, %v; want 3", n, err)
		}
		left("0")
	})
}

func asDone(deliveries ...account.Delivery) []account.Delivery {
	for i := range deliveries {
		deliveries[i].State = account.DeliveryDone
	}
	return deliveries
}
