package store_test

import (
	"context"
	"errors"
	"reflect"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// fixtureTime is the time used in the data of release 700ff08.
var fixtureTime = time.Date(2026, 12, 1, 12, 0, 0, 0, time.UTC)

// TestDataOfSchema12Opens checks that a store of release 700ff08 opens with all its data.
func TestDataOfSchema12Opens(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		storetest.LoadRelease(t, url, "700ff08")
		s, ctx := storetest.Open(t, url, "n2"), storetest.Context(t)
		if b, err := s.Identity.ReadIdentity(ctx); err != nil || b.Bootstrapped || b.Identity.Generation != 2 || b.Revision != 9 {
			t.Errorf("identity %+v, %v", b, err)
		}
		checkEntries(ctx, t, s)
		checkAdministration(ctx, t, s)
		a, _ := storetest.Acquire(t, s, 5, 21)
		checkDevice(ctx, t, a)
		checkLog(ctx, t, s, a)
		if n, err := s.Eraser.PruneDevices(ctx, 0, 500); err != nil || n == 0 {
			t.Errorf("deleted %d rows of a logged-out device, want some: %v", n, err)
		}
	})
}

// checkEntries checks the list of accounts: one is paired, one never was, and the others are banned, stopped and logged
// out.
func checkEntries(ctx context.Context, t *testing.T, s *store.Store) {
	t.Helper()
	entries, err := s.Accounts.Accounts(ctx, 0, 10)
	if err != nil || len(entries) != 5 {
		t.Fatalf("accounts %+v, %v", entries, err)
	}
	for i, want := range []account.Record{
		{Cliente: 5, Phone: "+5491100000001", Desired: account.Running},
		{Cliente: 6, Desired: account.Running},
		{Cliente: 7, Phone: "+5491100000007", Desired: account.Running,
			Restriction: account.Restriction{Code: 406, Reason: "406: banned", Since: fixtureTime}},
		{Cliente: 8, Phone: "+5491100000008", Desired: account.Stopped},
		{Cliente: 9, Desired: account.Running},
	} {
		got := entries[i]
		if got.Cliente == 5 && (got.Incarnation != "of-n1" || got.Last.State != account.Ready || got.Last.Name != "Uno") {
			t.Errorf("the last state of account 5: %+v", got)
		}
		got.Incarnation, got.Last = "", account.Snapshot{}
		if got != want {
			t.Errorf("account %+v, want %+v", got, want)
		}
	}
	if wanted, _, err := s.Accounts.ScanNeedingOwner(ctx, 0, 100); err != nil ||
		!slices.Equal(slices.Sorted(slices.Values(wanted)), []ownership.Cliente{5, 7}) {
		t.Errorf("wanted %v, %v", wanted, err)
	}
	if n := storetest.Column(t, s, "SELECT cause FROM crashes WHERE cliente = 5 AND rest > 0"); !slices.Equal(n, []string{"panic: x"}) {
		t.Errorf("crashes %q", n)
	}
}

// checkAdministration checks what operators have created: a webhook with its cursor and dead letter, settings, a key,
// an audit entry.
func checkAdministration(ctx context.Context, t *testing.T, s *store.Store) {
	t.Helper()
	if w, err := s.Webhooks.Webhook(ctx, "wh_1"); err != nil ||
		w.Cliente != 5 || w.Secret != "whsec_" || w.Headers["a"] != "b" || !w.CreatedAt.Equal(fixtureTime) {
		t.Errorf("webhook %+v, %v", w, err)
	}
	if c, err := s.Deliveries.Cursors(ctx, []ownership.Cliente{5}); err != nil ||
		!slices.Equal(c[5], []account.Cursor{{Webhook: "wh_1", Sequence: 5}}) {
		t.Errorf("cursors %v, %v", c, err)
	}
	if l, err := s.Deliveries.DeadLetters(ctx, "wh_1", 0, 0, 10); err != nil ||
		len(l) != 1 || l[0].EventID != "evt_1" || l[0].Tries != 9 || l[0].Status != 500 {
		t.Errorf("dead letters %+v, %v", l, err)
	}
	if set, err := s.Settings.Settings(ctx, 5); err != nil || set != (account.Settings{MarkRead: true, SendPace: 1500}) {
		t.Errorf("settings %+v, %v", set, err)
	}
	if keys, err := s.Keys.Keys(ctx); err != nil || len(keys) != 1 || keys[0].Name != "shop" || keys[0].Grants != "shop 5 send hash" {
		t.Errorf("keys %+v, %v", keys, err)
	}
	if entries, err := s.Audit.AuditEntries(ctx, "shop", "", 10); err != nil || len(entries) != 1 ||
		entries[0].Path != "/session/stop" || entries[0].Cliente != 8 {
		t.Errorf("audit entries %+v, %v", entries, err)
	}
}

// checkDevice checks the device of account 5 and its data.
func checkDevice(ctx context.Context, t *testing.T, a *store.Account) {
	t.Helper()
	d, err := a.Container.Device(ctx)
	if err != nil {
		t.Fatal(err)
	}
	ana := types.NewJID("5491100000002", types.DefaultUserServer)
	ratchet, err1 := d.Sessions.GetSession(ctx, "them:1")
	trusted, err2 := d.Identities.IsTrustedIdentity(ctx, "them:1", [32]byte{1})
	group, err3 := d.SenderKeys.GetSenderKey(ctx, "1203@g.us", "them:1")
	contact, err4 := d.Contacts.GetContact(ctx, ana)
	chat, err5 := d.ChatSettings.GetChatSettings(ctx, ana)
	lid, err6 := d.LIDs.GetLIDForPN(ctx, ana)
	token, err7 := d.PrivacyTokens.GetPrivacyToken(ctx, ana)
	salt, err8 := d.NCTSalt.GetNCTSalt(ctx)
	secret, _, err9 := d.MsgSecrets.GetMessageSecret(ctx, ana, ana, "SECRET")
	version, _, err10 := d.AppState.GetAppStateVersion(ctx, "regular")
	buffered, err11 := d.EventBuffer.GetBufferedEvent(ctx, [32]byte{1})
	_, text, err12 := d.EventBuffer.GetOutgoingEvent(ctx, types.NewJID("them", types.HiddenUserServer), types.EmptyJID, "3EB0DONE")
	if err := errors.Join(err1, err2, err3, err4, err5, err6, err7, err8, err9, err10, err11, err12); err != nil {
		t.Fatal(err)
	}
	for what, found := range map[string]bool{
		"device":   d.ID.User == "5491100000001" && d.LID.User == "900000000001" && d.PushName == "Uno",
		"ratchet":  string(ratchet) == "of 3EB0PENDING",
		"identity": trusted, "sender key": string(group) == "sender key", "contact": contact.FullName == "Ana Roja" && contact.PushName == "Ana",
		"chat settings": chat.Pinned, "LID": lid.User == "900000000002", "privacy token": token != nil && string(token.Token) == "t",
		"salt": string(salt) == "salt", "message secret": len(secret) == 32, "app state": version == 3,
		"buffered message": buffered != nil && string(buffered.Plaintext) == "plain", "sent text": string(text) == "p",
	} {
		if !found {
			t.Errorf("%s is not found", what)
		}
	}
}

// checkLog checks the sends and events, and that none is stored twice.
func checkLog(ctx context.Context, t *testing.T, s *store.Store, a *store.Account) {
	t.Helper()
	for key, want := range map[string]account.Send{
		"done":    {Key: "done", MessageID: "3EB0DONE", BodyHash: [32]byte{1}, Acked: true, Timestamp: fixtureTime},
		"pending": {Key: "pending", MessageID: "3EB0PENDING", BodyHash: [32]byte{2}},
	} {
		if got, ok, err := a.Sends.StoredSend(ctx, key); err != nil || !ok || !reflect.DeepEqual(got, want) {
			t.Errorf("send %+v, %v, %v; want %+v", got, ok, err, want)
		}
	}
	again := storetest.Incoming("IN1", "900000000002@lid", "", account.EventMessage)
	if err := a.Inbox.PutIncoming(ctx, again); err != nil {
		t.Fatal(err)
	}
	events := []string{"message.sent", "message.sent", "message.sent", "message", "session.status", "message.ack"}
	if got := storetest.Column(t, s, "SELECT event FROM events WHERE cliente = 5 ORDER BY sequence"); !slices.Equal(got, events) {
		t.Errorf("events %q, want %q", got, events)
	}
	erased, _ := storetest.Acquire(t, s, 11, 21) // its sequence numbers continue
	if err := erased.Log.Put(ctx, "call.received", fixtureTime, []byte("{}")); err != nil {
		t.Fatal(err)
	}
	if got := storetest.Column(t, s, "SELECT sequence FROM events WHERE cliente = 11"); !slices.Equal(got, []string{"2"}) {
		t.Errorf("the log of an erased account continues at %q, want 2", got)
	}
}
