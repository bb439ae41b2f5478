package store_test

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

func TestWebhookLimitHoldsAcrossNodes(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		const full, room = ownership.MaxCliente, 2
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		put := func(c ownership.Cliente, id string) error {
			return s.Webhooks.PutWebhook(ctx, account.Webhook{ID: id, Cliente: int64(c)}, account.StartPoint{})
		}
		for i := range account.MaxWebhooks - room {
			if err := put(full, fmt.Sprint("wh_", i)); err != nil {
				t.Fatal(err)
			}
		}
		errs := make(chan error, 16) // each call has its own connection and transaction, as on different nodes
		for i := range cap(errs) {
			go func() { errs <- put(full, fmt.Sprint("wh_racing_", i)) }()
		}
		created := 0
		for range cap(errs) {
			if err := <-errs; err == nil {
				created++
			} else if !errors.Is(err, account.ErrTooManyWebhooks) || err.Error() != account.ErrTooManyWebhooks.Error() {
				t.Errorf("got %v, want ErrTooManyWebhooks", err)
			}
		}
		if created != room {
			t.Errorf("%d webhooks were created, want %d", created, room)
		}
		if err := errors.Join(put(5, "wh_other"), put(0, "wh_all")); err != nil {
			t.Errorf("other accounts: %v", err)
		}
		if err := errors.Join(s.Webhooks.DeleteWebhook(ctx, "wh_0"), put(full, "wh_new")); err != nil {
			t.Errorf("after a deletion: %v", err)
		}
	})
}

func TestWebhooksAreReadByAccount(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		for id, c := range map[string]int64{"all": 0, "a": 5, "b": 5, "c": 5, "d": 5, "other": 6, "unreadable": 7} {
			if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: id, Cliente: c}, account.StartPoint{}); err != nil {
				t.Fatal(err)
			}
		}
		if _, err := s.DB.Exec(ctx, "UPDATE webhooks SET config = 'not JSON' WHERE cliente = 7"); err != nil {
			t.Fatal(err)
		}
		ids := func(webhooks []account.Webhook, err error) (ids []string) {
			if err != nil {
				t.Error(err)
			}
			for _, w := range webhooks {
				ids = append(ids, w.ID)
			}
			return ids
		}
		got := ids(s.Webhooks.Webhooks(ctx, []ownership.Cliente{0, 6}, []string{"b", "other"}))
		if slices.Sort(got); !slices.Equal(got, []string{"all", "b", "other"}) {
			t.Errorf("two accounts and two IDs: got %v", got)
		}
		if got := ids(s.Webhooks.Webhooks(ctx, nil, []string{"b"})); !slices.Equal(got, []string{"b"}) {
			t.Errorf("one ID: got %v", got)
		}
		if got := ids(s.Webhooks.ListWebhooks(ctx, 5, 1, 2)); !slices.Equal(got, []string{"b", "c"}) {
			t.Errorf("a page of account 5: got %v", got)
		}
	})
}

func TestGoneWebhooksAreCountedAcrossPages(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		webhooks := []account.Webhook{{Cliente: 5, Enabled: true}, {Cliente: 5, Enabled: true, Paused: true}, {Cliente: 5}}
		for i := range int64(102) {
			webhooks = append(webhooks, account.Webhook{Cliente: 5 + i%2, Reason: "410"})
		}
		for i, w := range webhooks {
			w.ID = fmt.Sprint("wh_", i)
			if err := s.Webhooks.PutWebhook(ctx, w, account.StartPoint{}); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := s.Webhooks.CountGone(ctx); err != nil || len(got) != 2 || got[5] != 51 || got[6] != 51 {
			t.Errorf("got %v, %v; want 51 for each of two accounts", got, err)
		}
	})
}
