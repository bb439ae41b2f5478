package store_test

import (
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

func TestAccountsQueueAgreesWithItsWebhook(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _ := storetest.Acquire(t, s, 5, 10)
		storetest.Acquire(t, s, 6, 10)
		for i, w := range []account.Webhook{{ID: "own", Cliente: 5}, {ID: "all"}, {ID: "paused", Cliente: 5, Paused: true}} {
			w.Enabled = true
			w.Events = []string{account.EventAck}
			storetest.Must(t, s.Webhooks.PutWebhook(ctx, w, account.StartPoint{}))

			// The cursor passes 55 events, of which one is dead. The webhook subscribes to one of the two that follow.
			first := int64(i*57 + 1)
			var deliveries []account.Delivery
			for n := first; n < first+56; n++ {
				storetest.Must(t, a.Log.Put(ctx, account.EventAck, time.Unix(n, 0), []byte("{}")))
				deliveries = append(deliveries, account.Delivery{Webhook: w.ID, Events: []int64{n}, State: account.DeliveryRetrying})
			}
			deliveries[0].State = account.DeliveryDead
			storetest.Must(t, a.Log.Put(ctx, account.EventStatus, time.Unix(first, 0), []byte("{}")))
			cursors := map[*ownership.Hold][]account.Cursor{a.Guard.Hold: {{Webhook: w.ID, Sequence: first + 54}}}
			storetest.Must(t, s.Deliveries.Save(ctx, cursors, map[*ownership.Hold][]account.Delivery{a.Guard.Hold: deliveries[:55]}))

			counted := []account.Webhook{w}
			storetest.Must(t, s.Webhooks.CountWebhooks(ctx, counted))
			if q, err := s.Accounts.Queues(ctx, 5); err != nil || q.Events != 55 || counted[0].Waiting != 55 {
				t.Errorf("%s: the account has %d events and the webhook %d, want 55; %v", w.ID, q.Events, counted[0].Waiting, err)
			}
			if q, err := s.Accounts.Queues(ctx, 6); err != nil || q.Events != 0 {
				t.Errorf("%s: another account has %d events; %v", w.ID, q.Events, err)
			}
			storetest.Must(t, s.Webhooks.DeleteWebhook(ctx, w.ID))
		}
	})
}
