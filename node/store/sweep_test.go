package store_test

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
	"session-manager/node/store"
	"session-manager/node/store/admin"
	"session-manager/node/store/purge"
	"session-manager/node/store/storetest"
)

// sweepAll runs one pass, and checks that no step exceeds the limit.
func sweepAll(t *testing.T, s *store.Store, limit int) {
	t.Helper()
	ctx := storetest.Context(t)
	for at := new(purge.Sweep); !at.Done; {
		if swept, err := s.Pruner.Sweep(ctx, at, limit); err != nil || max(swept.Secrets, swept.PreKeys) > int64(limit) {
			t.Fatalf("a step deleted %+v: %v", swept, err)
		}
	}
}

// secretsAfterDays ages the stored secrets by a number of days, sweeps, and returns the message IDs of the remaining
// secrets.
func secretsAfterDays(t *testing.T, s *store.Store, days time.Duration) []string {
	t.Helper()
	storetest.Exec(t, s, "UPDATE whatsmeow_message_secrets SET expires_at = expires_at - $1", (days * storetest.OneDay).Microseconds())
	sweepAll(t, s, 2)
	return slices.Sorted(slices.Values(storetest.Column(t, s, "SELECT message_id FROM whatsmeow_message_secrets")))
}

func TestMessageSecretsExpire(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		_, other, _ := storetest.PairedAccount(t, s, 6, 10, "5491100000003")
		ctx := a.Guard.OnFailure(storetest.Context(t), func(err error) { t.Error(err) })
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
		must(other.MsgSecrets.PutMessageSecret(storetest.Context(t), chat, sender, "text of another account", []byte("key")))
		sending, ended := a.Container.BeginSend(ctx, account.Send{}, false)
		must(device.MsgSecrets.PutMessageSecret(sending, chat, *device.ID, "sent poll", []byte("key")))
		ended()
		// Imports insert rows like this.
		storetest.Exec(t, s, `INSERT INTO whatsmeow_message_secrets (our_jid, chat_jid, sender_jid, message_id, key)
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
	storetest.OnUpgraded(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		sweepAll(t, s, 2)
		if left := secretsAfterDays(t, s, 364); !slices.Contains(left, "SECRET") {
			t.Errorf("after 364 days: %q", left)
		}
		if left := secretsAfterDays(t, s, 2); len(left) != 0 {
			t.Errorf("after 366 days: %q", left)
		}
	})
}

func TestOnlyTheSweepDeletesOldHashes(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		_, first, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		_, second, _ := storetest.PairedAccount(t, s, 6, 10, "5491100000003")
		for _, device := range []*wastore.Device{first, second} {
			for i, days := range []int{15, 13, 13, 13, 15, 15, 15} {
				storetest.Exec(t, s, `INSERT INTO whatsmeow_event_buffer (our_jid, ciphertext_hash, server_timestamp, insert_timestamp)
					VALUES ($1, $2, 1, $3)`,
					device.ID.String(), bytes.Repeat([]byte{byte(i)}, 32), time.Now().AddDate(0, 0, -days).UnixMilli())
			}
		}
		count := func() int { return len(storetest.Column(t, s, "SELECT our_jid FROM whatsmeow_event_buffer")) }

		storetest.Must(t, first.EventBuffer.DeleteOldBufferedHashes(storetest.Context(t)))
		if got := count(); got != 14 {
			t.Errorf("whatsmeow's call left %d hashes, want all 14", got)
		}

		for at := new(purge.Sweep); !at.Done; {
			before := count()
			storetest.Must(t, storetest.ErrorOf(s.Pruner.Sweep(storetest.Context(t), at, 2)))
			if deleted := before - count(); deleted > 2 {
				t.Errorf("a step deleted %d hashes, want at most 2", deleted)
			}
		}
		if got := count(); got != 6 {
			t.Errorf("the sweep left %d hashes, want the 6 recent ones", got)
		}
	})
}

func TestSweepDeletesLeftovers(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		storetest.Exec(t, s, fmt.Sprintf(`INSERT INTO whatsmeow_pre_keys (jid, key_id, key, uploaded)
			WITH RECURSIVE ids (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM ids WHERE id < %d) SELECT $1, id, $2, true FROM ids`,
			purge.MaxPreKeys+5),
			device.ID.String(), make([]byte, 32))
		storetest.Exec(t, s, "INSERT INTO probes (incarnation, payload) VALUES ('dead', $1)", []byte("x"))
		now := time.Now()
		for name, expires := range map[string]time.Time{"expired": now.Add(-admin.AuditRetention - storetest.OneDay),
			"lasting": {}, "valid": now.Add(storetest.OneDay)} {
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
			if got := storetest.Column(t, s, query); !slices.Equal(got, want) {
				t.Errorf("%s: %q, want %q", query, got, want)
			}
		}
	})
}

func TestOnlyTheLatestMACOfAnAppStateEntryIsKept(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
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
		got := storetest.Column(t, s, "SELECT version FROM whatsmeow_app_state_mutation_macs ORDER BY version")
		if !slices.Equal(got, []string{"0", "3"}) {
			t.Errorf("the stored versions are %q, want 0 and 3", got)
		}
	})
}
