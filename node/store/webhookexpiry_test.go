package store_test

import (
	"fmt"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

func TestExpiredEventsAreCountedOnceAndReported(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		acks := []string{account.EventAck}
		webhooks := []account.Webhook{
			{ID: "all", Events: acks, Enabled: true},
			{ID: "disabled", Cliente: 5, Events: acks},
			{ID: "healthy", Cliente: 5, Events: acks, Enabled: true},
			{ID: "neighbor", Cliente: 6, Events: acks, Enabled: true},
			{ID: "paused", Cliente: 5, Events: acks, Enabled: true, Paused: true},
			{ID: "rejecting", Cliente: 5, Events: acks, Enabled: true},
			{ID: "unsubscribed", Cliente: 5, Events: []string{account.EventMessage}, Enabled: true},
		}
		for _, w := range webhooks {
			storetest.Must(t, s.Webhooks.PutWebhook(ctx, w, account.StartPoint{}))
		}
		for i := range 6 {
			storetest.Must(t, a.Log.Put(ctx, account.EventAck, time.Unix(int64(i+1), 0), []byte(`{}`)))
		}

		cursors := map[*ownership.Hold][]account.Cursor{a.Guard.Hold: {
			{Webhook: "all", Sequence: 6}, {Webhook: "healthy", Sequence: 6}, {Webhook: "rejecting", Sequence: 5},
		}}
		storetest.Must(t, s.Deliveries.Save(ctx, cursors, map[*ownership.Hold][]account.Delivery{a.Guard.Hold: {
			{Webhook: "all", Events: []int64{2}, State: account.DeliveryDead},
			{Webhook: "all", Events: []int64{3}, State: account.DeliveryRetrying, Tries: 1},
			{Webhook: "rejecting", Events: []int64{1, 4}, State: account.DeliveryRetrying, Tries: 2},
		}}))

		wantListed := func(since time.Time, want string) {
			t.Helper()
			failing, err := s.Webhooks.Failing(ctx, nil)
			storetest.Must(t, err)
			missed, err := s.Webhooks.WithMissedEvents(ctx, nil, since)
			storetest.Must(t, err)

			got := ""
			for _, w := range failing.Items {
				got += fmt.Sprintf("%s: %d retrying; ", w.ID, w.Retrying)
			}
			for _, w := range missed.Items {
				got += fmt.Sprintf("%s: %d dead, %d expired; ", w.ID, w.Dead, w.Expired)
			}
			if got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		earlier := time.Now().Add(-time.Hour)
		wantListed(earlier, "rejecting: 1 retrying; all: 1 dead, 0 expired; ")

		// The burst expires in several batches, and the cleanup of deliveries runs between them.
		storetest.Must(t, storetest.ErrorOf(s.Pruner.TrimEvents(ctx, 5, 100)))
		for range 4 {
			storetest.Must(t, storetest.ErrorOf(s.Pruner.PruneDeadLetters(ctx, -time.Hour, 100)))
			storetest.Must(t, storetest.ErrorOf(s.Pruner.PruneEvents(ctx, -time.Hour, 2)))
		}

		storetest.Must(t, s.Webhooks.CountWebhooks(ctx, webhooks))
		want := map[string]int64{"all": 2, "disabled": 6, "paused": 6, "rejecting": 3}
		for _, w := range webhooks {
			if w.Expired != want[w.ID] || w.Waiting != 0 {
				t.Errorf("%s: %d expired and %d waiting, want %d and 0", w.ID, w.Expired, w.Waiting, want[w.ID])
			}
		}
		wantListed(earlier, "all: 0 dead, 2 expired; paused: 0 dead, 6 expired; rejecting: 0 dead, 3 expired; ")
		wantListed(time.Now().Add(time.Hour), "")
	})
}
