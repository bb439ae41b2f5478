package migrations_test

import (
	"reflect"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/seal"
	"session-manager/node/store/storetest"
)

// disguisedRows has each form that release 0.5 stored for the sake of older nodes.
var disguisedRows = `
UPDATE settings SET link_previews = true, pause_bot_minutes = 30, sending_rules = '{"new_chats_per_day":7}', label = 'Shop';
INSERT INTO settings (cliente, settings, sending_rules) VALUES (90, '{}', '{"new_chats_per');

INSERT INTO webhooks (id, cliente, active, max_attempts, user_id_in_from, config, extension) VALUES
	('cloud', 5, true, 4, true, '{"format":"cloud","enabled":false,"cloud_enabled":true,"verify_token":"v"}', ''),
	('bot', 5, true, 0, false, '{"cliente":9007199254740991,"enabled":false,"events":[]}',
		'{"enabled":true,"events":["message"],"burst":{"quiet_seconds":3,"max_seconds":20},"unless_bot_paused":true}'),
	('former bot', 5, true, 0, false, '{"enabled":true,"events":["*"]}', '{"events":["message"],"unless_bot_paused":true}'),
	('bridge', 5, true, 0, false, '{"format":"chatwoot","events":[],"verify_token":"{\"inbox_id\":2,\"token\":\"t\"}"}',
		'{"enabled":true,"events":["*"]}'),
	('damaged', 5, true, 0, false, '{"form', '');

INSERT INTO collections (cliente, name, hash) VALUES (5, 'regular', '` + strings.Repeat("h", 128) + `x'),
	(5, 'regular_low', '` + strings.Repeat("h", 128) + `');

INSERT INTO outbox_queues (cliente, due_at, version, paced_until, open_items) VALUES (5, 900, 1, 0, 1);
INSERT INTO outbox_items (cliente, id, key, body_hash, recipient, chat, tag, phone, api_key, created_at, expires_at, deadline,
	state, finished_at, send_at, paused_send_at, message, failed_message) VALUES
	(5, 'a', 'a', '', '1', '1', 't', '', '', 1, 900, 900, 'queued', 0, 900, 100, 'offer', NULL),
	(5, 'b', 'b', '', '1', '1', 't', '', '', 1, 900, 900, 'expired', 901, 900, 200, NULL, 'late offer');

UPDATE portings SET revision = (SELECT revision FROM fences WHERE cliente = 5);
`

func TestUpgradeStoresEachThingAsWhatItIs(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		loadSchema42(t, url, disguisedRows)
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)

		want := account.Settings{
			MarkRead: true, SendPace: 1500, Online: true, Watched: "5491100000002@s.whatsapp.net", Label: "Shop", LinkPreviews: true,
			PauseBotMinutes: 30, Rules: account.SendingRules{NewChatsPerDay: 7},
		}
		if got, err := s.Settings.Settings(ctx, 5); got != want || err != nil {
			t.Errorf("got the settings %+v, %v", got, err)
		}
		if got, err := s.Settings.Settings(ctx, 90); err == nil {
			t.Errorf("an account with damaged rules can run with %+v", got)
		}

		for _, want := range []account.Webhook{
			{ID: "cloud", Format: "cloud", Enabled: true, VerifyToken: "v", MaxAttempts: 4, UserIDInFrom: true},
			{ID: "bot", Cliente: 9007199254740991, Enabled: true, Events: []string{"message"}, UnlessBotPaused: true,
				Burst: account.Burst{QuietSeconds: 3, MaxSeconds: 20}},
			{ID: "former bot", Enabled: true, Events: []string{"*"}},
			{ID: "bridge", Format: "chatwoot", Enabled: true, Events: []string{"*"}, Chatwoot: account.Chatwoot{InboxID: 2, Token: "t"}},
		} {
			if got, err := s.Webhooks.Webhook(ctx, want.ID); !reflect.DeepEqual(got, want) || err != nil {
				t.Errorf("got %+v, %v\nwant %+v", got, err, want)
			}
		}
		if got, err := s.Webhooks.Webhook(ctx, "damaged"); !got.Damaged || err != nil {
			t.Errorf("got %+v, %v; want a damaged webhook", got, err)
		}

		for query, want := range map[string]string{
			"SELECT name FROM collections WHERE unverified":  "regular",
			"SELECT DISTINCT length(hash) FROM collections":  "128",
			"SELECT id FROM outbox_items WHERE paused":       "a",
			"SELECT send_at FROM outbox_items ORDER BY id":   "100,200",
			"SELECT message FROM outbox_items ORDER BY id":   "offer,late offer",
			"SELECT DISTINCT generation FROM fences":         "2",
			"SELECT stage FROM portings NATURAL JOIN fences": "started",
		} {
			if got := strings.Join(storetest.Column(t, s, query), ","); got != want {
				t.Errorf("%s: got %q, want %q", query, got, want)
			}
		}
	})
}

func TestUpgradeChangesNothingWithoutTheRightKey(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		right := storetest.ParseMasters(t, 1, "a")
		db := loadSchema42(t, url, "ALTER TABLE birth RENAME COLUMN counted_at TO locked_by_encryption;"+
			"INSERT INTO encryption (id, marker, mode, master) VALUES (1, 'marker', 'encrypted', '"+string(right.Last())+"')")

		for _, keys := range []*seal.MasterKeys{nil, storetest.ParseMasters(t, 1, "b")} {
			if err := open(t, store.Config{URL: url, MasterKeys: keys}); !seal.IsKeyFileError(err) {
				t.Errorf("got %v, want an error about the key file", err)
			}
			wantUsableByRelease05(t, db)
		}
		storetest.Must(t, open(t, store.Config{URL: url, MasterKeys: right}))
	})
}

func TestFirstTransactionLocksOutAnOlderRelease(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		db := storetest.LoadSchema20(t, url)
		storetest.Must(t, storetest.ErrorOf(db.Exec("ALTER TABLE webhooks ADD COLUMN max_attempts INTEGER"))) // makes migration 21 fail
		if open(t, store.Config{URL: url}) == nil {
			t.Fatal("the migration didn't fail")
		}
		if _, err := db.Exec("SELECT born FROM birth"); err == nil {
			t.Error("an old node can start")
		}

		storetest.Must(t, storetest.ErrorOf(db.Exec("ALTER TABLE webhooks DROP COLUMN max_attempts")))
		if got := storetest.ReadIdentity(t, storetest.Open(t, url, "n1")).Identity.Generation; got != 2 {
			t.Errorf("after the second attempt, the generation is %d, want 2", got)
		}
	})
}
