package store_test

import (
	"fmt"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

func TestHoldsCountOnceAndADeletedBacklogExpires(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		storetest.RecordedAccount(t, s, 6, 11)
		storetest.RecordedAccount(t, s, 7, 12)
		all := account.Webhook{ID: "all", Events: []string{account.EventAck}, Enabled: true}
		storetest.Must(t, s.Webhooks.PutWebhook(ctx, all, account.StartPoint{}))

		hold := func(c ownership.Cliente, wantInARow int, wantAll bool) {
			t.Helper()
			if inARow, isAll, err := s.Webhooks.HoldAccount(ctx, "all", c); err != nil || inARow != wantInARow || isAll != wantAll {
				t.Errorf("account %d: got %d, %v, %v; want %d, %v", c, inARow, isAll, err, wantInARow, wantAll)
			}
		}
		hold(5, 1, false)
		hold(5, 1, false)
		hold(6, 2, false)
		storetest.Must(t, s.Webhooks.ReleaseAccount(ctx, "all", 6))
		hold(7, 1, false)
		hold(5, 0, false)
		hold(6, 2, true)

		for i := range 70 {
			storetest.Must(t, a.Log.Put(ctx, account.EventAck, time.Unix(int64(i+1), 0), []byte(`{}`)))
		}
		storetest.Must(t, s.Deliveries.Save(ctx, map[*ownership.Hold][]account.Cursor{a.Guard.Hold: {{Webhook: "all", Sequence: 10}}},
			map[*ownership.Hold][]account.Delivery{a.Guard.Hold: {{Webhook: "all", Events: []int64{2, 3}, State: account.DeliveryDead}}}))
		for range 2 {
			storetest.Must(t, s.Eraser.Erase(ctx, 5, a.Guard.Hold.Token()))
		}

		failing, err := s.Webhooks.Failing(ctx, nil)
		if err != nil || len(failing.Items) != 1 {
			t.Fatalf("got %v, %v; want one failing webhook", failing, err)
		}
		if w := failing.Items[0]; fmt.Sprint(w.Held) != "{[6 7] true}" || w.Expired != 62 {
			t.Errorf("got %v held and %d expired, want accounts 6 and 7, and 62", w.Held, w.Expired)
		}
	})
}
