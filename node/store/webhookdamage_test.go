package store_test

import (
	"errors"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

func TestDamagedWebhookAffectsNoOther(t *testing.T) {
	t.Parallel()
	s := storetest.OpenEncrypted(t, storetest.NewSQLite(t))
	ctx := storetest.Context(t)
	put := func(id string) {
		storetest.Must(t, s.Webhooks.PutWebhook(ctx, account.Webhook{ID: id, Cliente: 5, Enabled: true}, account.StartPoint{}))
	}
	put("wh_2")

	for _, config := range []string{`{"sealed":"AAAA"}`, `{"sealed":1}`, `{"enabled":true,"url":1}`} {
		put("wh_1")
		storetest.Exec(t, s, "UPDATE webhooks SET config = '"+config+"' WHERE id = 'wh_1'")

		if all, err := s.Webhooks.Webhooks(ctx, []ownership.Cliente{5}, nil); len(all) != 2 || err != nil {
			t.Fatalf("%s: the owner loads %+v, %v", config, all, err)
		}
		if page, err := s.Webhooks.ListWebhooks(ctx, 5, 0, 10); len(page) != 2 || !page[1].Enabled || err != nil {
			t.Errorf("%s: the list has %+v, %v", config, page, err)
		}
		w, err := s.Webhooks.Webhook(ctx, "wh_1")
		if err != nil || w.ID != "wh_1" || w.Cliente != 5 || w.Enabled || !strings.Contains(w.Reason, "can't be read") {
			t.Errorf("%s: got %+v, %v; want it disabled with the cause", config, w, err)
		}

		_, err = s.Webhooks.ChangeWebhook(ctx, "wh_1", func(*account.Webhook) error { return nil })
		if !errors.Is(err, account.ErrInvalidWebhook) {
			t.Errorf("%s: a change got %v, want ErrInvalidWebhook", config, err)
		}
		storetest.Must(t, s.Webhooks.DeleteWebhook(ctx, "wh_1"))
	}
}
