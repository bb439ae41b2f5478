package store_test

import (
	"encoding/json"
	"reflect"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/settings"
	"session-manager/node/store/storetest"
)

func wantFields(t *testing.T, stored string, fields ...string) {
	t.Helper()
	for _, field := range fields {
		if !strings.Contains(stored, field) {
			t.Errorf("%s lacks %s", stored, field)
		}
	}
}

func TestSettingsKeepTheFieldsOfALaterRelease(t *testing.T) {
	t.Parallel()
	const stored = `{"later":9007199254740993,"proxy":"http://h:1","online":true,"sending_rules":{"new_chats_per_day":5,"rule":[null]}}`

	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		ctx := storetest.Context(t)
		storetest.Exec(t, s, "INSERT INTO settings (cliente, settings) VALUES (5, $1)", stored)

		want := account.Settings{Proxy: "http://h:2", MarkRead: true}
		_, err := s.Settings.ChangeSettings(ctx, 5, func(set *account.Settings) error {
			*set = want
			return nil
		})
		storetest.Must(t, err)

		if got, err := s.Settings.Settings(ctx, 5); err != nil || got != want {
			t.Errorf("got %+v, %v", got, err)
		}
		wantFields(t, storetest.Column(t, s, "SELECT settings FROM settings")[0], `"later":9007199254740993`, `"rule":[null]`)

		write, err := s.Keyring.Sealer(5).Begin(ctx)
		storetest.Must(t, err)
		defer write.End()

		converted, _, err := settings.Reseal(ctx, write, stored)
		storetest.Must(t, err)
		wantFields(t, converted, `"later":9007199254740993`, `"rule":[null]`)
		if strings.Contains(converted, "http://") == write.Seals() {
			t.Errorf("the proxy has the wrong form: %s", converted)
		}
	})
}

func TestAWebhookKeepsTheFieldsOfALaterRelease(t *testing.T) {
	t.Parallel()
	const stored = `{"id":"wh_1","cliente":5,"later":true,"headers":{"A":"1","B":"2"},"metadata":null,"events":["*"],` +
		`"chatwoot":{"inbox_id":1,"option":"x"},"burst":{"quiet_seconds":1,"max_seconds":2,"detail":3}}`

	storetest.OnBothInBothForms(t, func(t *testing.T, s *store.Store) {
		ctx := storetest.Context(t)
		storetest.Exec(t, s, "INSERT INTO webhooks (id, cliente, active, config) VALUES ('wh_1', 5, true, $1)", stored)

		for range 2 { // in an encrypted store, the second change reads a sealed value
			want, err := s.Webhooks.ChangeWebhook(ctx, "wh_1", func(w *account.Webhook) error {
				delete(w.Headers, "A")
				w.Metadata = map[string]string{}
				w.Events = []string{}
				w.Chatwoot.InboxID += 1 << 60
				w.Burst = account.Burst{}
				return nil
			})
			storetest.Must(t, err)

			if got, err := s.Webhooks.Webhook(ctx, "wh_1"); err != nil || !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v, %v, want %+v", got, err, want)
			}
		}

		config := storetest.Column(t, s, "SELECT config FROM webhooks")[0]
		var encrypted struct{ Sealed []byte }
		storetest.Must(t, json.Unmarshal([]byte(config), &encrypted))
		if encrypted.Sealed != nil {
			opened, err := s.Keyring.Sealer(5).OpenSealed(ctx, "webhooks.config", encrypted.Sealed)
			storetest.Must(t, err)
			config = string(opened)
		}

		wantFields(t, config, `"later":true`, `"option":"x"`)
		if strings.Contains(config, "burst") {
			t.Errorf("a part of the removed burst stays: %s", config)
		}
	})
}
