package store_test

import (
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

func TestWebhookOptionsSurviveAChange(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", MaxAttempts: 4, UserIDInFrom: true}, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Webhooks.ChangeWebhook(ctx, "wh_1", func(w *account.Webhook) error { w.MaxAttempts++; return nil }); err != nil {
			t.Fatal(err)
		}
		if w, err := s.Webhooks.Webhook(ctx, "wh_1"); err != nil || w.MaxAttempts != 5 || !w.UserIDInFrom {
			t.Errorf("got %+v, %v", w, err)
		}
		if q, err := s.Accounts.Queues(ctx, 5); err != nil || q.DisabledWebhooks != 1 {
			t.Errorf("queues %+v, %v", q, err)
		}
	})
}

func TestDeferredEventKeepsItsAttempts(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.RecordedAccount(t, s, 5, 10)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1"}, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		letter := account.Delivery{Webhook: "wh_1", Cliente: 5, Events: []int64{1}, State: "retrying"}
		for letter.Attempts = 1; letter.Attempts <= 2; letter.Attempts++ { // an insert, then an update
			letter.FirstAttempt = time.UnixMicro(int64(1767530096000000 + letter.Attempts))
			if err := s.Deliveries.Save(ctx, nil, lettersByHold{a.Guard.Hold: {letter}}); err != nil {
				t.Fatal(err)
			}
			got, err := s.Deliveries.Pending(ctx, 5, "wh_1", 0, 10)
			if err != nil || len(got) != 1 || got[0].Attempts != letter.Attempts || !got[0].FirstAttempt.Equal(letter.FirstAttempt) {
				t.Errorf("got %+v, %v, want %+v", got, err, letter)
			}
		}
	})
}
