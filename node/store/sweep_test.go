package store

import (
	"bytes"
	"fmt"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/store/admin"
	"session-manager/node/store/purge"
)

const oneDay = 24 * time.Hour

// sweepAll runs one pass, and checks that no step exceeds the limit.
func sweepAll(t *testing.T, s *Store, limit int) {
	t.Helper()
	ctx := testContext(t)
	for at := new(purge.Sweep); !at.Done; {
		if swept, err := s.Pruner.Sweep(ctx, at, limit); err != nil || max(swept.Secrets, swept.PreKeys) > int64(limit) {
			t.Fatalf("a step deleted %+v: %v", swept, err)
		}
	}
}

func mustExec(t *testing.T, s *Store, statement string, args ...any) {
	t.Helper()
	if _, err := s.DB.Exec(testContext(t), statement, args...); err != nil {
		t.Fatal(err)
	}
}

// secretsAfterDays ages the stored secrets by a number of days, sweeps, and returns the message IDs of the remaining
// secrets.
func secretsAfterDays(t *testing.T, s *Store, days time.Duration) []string {
	t.Helper()
	mustExec(t, s, "UPDATE whatsmeow_message_secrets SET expires_at = expires_at - $1", (days * oneDay).Microseconds())
	sweepAll(t, s, 2)
	return slices.Sorted(slices.Values(queryColumn(t, s, "SELECT message_id FROM whatsmeow_message_secrets")))
}

func TestMessageSecretsExpire(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s := openStore(t, url, "n1")
		a, device, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		_, other, _ := pairedAccount(t, s, 6, 10, "5491100000003")
		ctx := a.Guard.OnFailure(testContext(t), func(err error) { t.Error(err) })
		chat := types.NewJID("5491100000002", types.DefaultUserServer)
		sender := types.JID{User: chat.User, Server: chat.Server, Device: 3}
		must := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		poll := &waE2E.PollCreationMessage{Name: new("When?")}
		for id, m := range map[string]*waE2E.Message{
			"text 1": {Conversation: new("hola")}, "text 2": {Conversation: new("hola")}, "text 3": {Conversation: new("hola")},
			"poll": {PollCreationMessage: poll}, "poll v3": {PollCreationMessageV3: poll},
			"event": {EventMessage: &waE2E.EventMessage{Name: new("Party")}},
		} {
			must(device.MsgSecrets.PutMessageSecret(ctx, chat, sender, id, []byte("key")))
			info := types.MessageInfo{ID: id, MessageSource: types.MessageSource{Chat: chat, Sender: sender}}
			described := payload.NewMessage(&info, payload.People{Other: func(types.JID) types.JID { return types.EmptyJID }}, false)
			described.Describe(m, nil)
			must(a.Inbox.PutIncoming(ctx, account.Incoming{
				MessageID: id, Chat: chat.String(), Sender: sender.String(), Timestamp: time.Now(), Kind: described.Type,
			}))
		}
		must(other.MsgSecrets.PutMessageSecret(testContext(t), chat, sender, "text of another account", []byte("key")))
		sending, ended := a.Container.BeginSend(ctx, account.Send{}, false)
		must(device.MsgSecrets.PutMessageSecret(sending, chat, *device.ID, "sent poll", []byte("key")))
		ended()
		// Nodes of an earlier release and imports insert rows like this.
		mustExec(t, s, `INSERT INTO whatsmeow_message_secrets (our_jid, chat_jid, sender_jid, message_id, key)
			VALUES ($1, $2, $2, 'unknown', $3)`, device.ID.String(), chat.String(), []byte("key"))
		sweepAll(t, s, 2)

		if left := secretsAfterDays(t, s, 34); len(left) != 9 {
			t.Errorf("after 34 days: %q", left)
		}
		longLived := []string{"event", "poll", "poll v3", "sent poll", "unknown"}
		if left := secretsAfterDays(t, s, 2); !slices.Equal(left, longLived) {
			t.Errorf("after 36 days: %q, want %q", left, longLived)
		}
		if left := secretsAfterDays(t, s, 328); !slices.Equal(left, longLived) {
			t.Errorf("after 364 days: %q, want %q", left, longLived)
		}
		if left := secretsAfterDays(t, s, 2); len(left) != 0 {
			t.Errorf("after 366 days: %q", left)
		}
	})
}

func TestSecretsOfAnEarlierReleaseExpireAYearAfterTheUpgrade(t *testing.T) {
	t.Parallel()
	onUpgraded(t, func(t *testing.T, url string) {
		s := openStore(t, url, "n1")
		sweepAll(t, s, 2)
		if left := secretsAfterDays(t, s, 364); !slices.Contains(left, "SECRET") {
			t.Errorf("after 364 days: %q", left)
		}
		if left := secretsAfterDays(t, s, 2); len(left) != 0 {
			t.Errorf("after 366 days: %q", left)
		}
	})
}

func TestSweepDeletesLeftovers(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		_, device, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		mustExec(t, s, fmt.Sprintf(`INSERT INTO whatsmeow_pre_keys (jid, key_id, key, uploaded)
			WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < %d) SELECT $1, id, $2, true FROM ids`,
			purge.MaxPreKeys+5),
			device.ID.String(), make([]byte, 32))
		mustExec(t, s, "INSERT INTO probes (incarnation, payload) VALUES ('dead', $1)", []byte("x"))
		now := time.Now()
		for name, expires := range map[string]time.Time{"expired": now.Add(-admin.AuditRetention - oneDay),
			"lasting": {}, "valid": now.Add(oneDay)} {
			if err := s.Keys.PutKey(ctx, account.Key{Name: name, Created: now, Expires: expires}); err != nil {
				t.Fatal(err)
			}
		}
		sweepAll(t, s, 2)
		for query, want := range map[string][]string{
			"SELECT MIN(key_id) FROM whatsmeow_pre_keys": {"6"},
			"SELECT incarnation FROM probes":             nil,
			"SELECT name FROM api_keys ORDER BY name":    {"lasting", "valid"},
		} {
			if got := queryColumn(t, s, query); !slices.Equal(got, want) {
				t.Errorf("%s: %q, want %q", query, got, want)
			}
		}
	})
}

func TestOnlyTheLatestMACOfAnAppStateEntryIsKept(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		_, device, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		mac := func(b byte) []byte { return bytes.Repeat([]byte{b}, 32) }
		for version, index := range []byte{1, 2, 2, 2} {
			if err := device.AppState.PutAppStateVersion(ctx, "regular_low", uint64(version), [128]byte{}); err != nil {
				t.Fatal(err)
			}
			change := []wastore.AppStateMutationMAC{{IndexMAC: mac(index), ValueMAC: mac(byte(version))}}
			if err := device.AppState.PutAppStateMutationMACs(ctx, "regular_low", uint64(version), change); err != nil {
				t.Fatal(err)
			}
		}
		got := queryColumn(t, s, "SELECT version FROM whatsmeow_app_state_mutation_macs ORDER BY version")
		if !slices.Equal(got, []string{"0", "3"}) {
			t.Errorf("the stored versions are %q, want 0 and 3", got)
		}
	})
}
