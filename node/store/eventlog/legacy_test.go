package eventlog_test

import (
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store/storetest"
)

// TestLegacyMessagesAreMovedToTheLog checks that messages that release 5496dd9 stored are moved to the event log. Each appears
// once, even after a redelivery or a takeover.
func TestLegacyMessagesAreMovedToTheLog(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		lid, _ := types.ParseJID(storetest.AnaLID)
		pn, _ := types.ParseJID(storetest.Ana)
		if err := device.LIDs.PutLIDMapping(ctx, lid, pn); err != nil {
			t.Fatal(err)
		}
		putLegacy := func(id, sender string) { // stores a message as release 5496dd9 does
			t.Helper()
			if _, err := s.DB.Exec(ctx, `INSERT INTO outbox (cliente, message_id, chat, sender, sent_at, kind, payload, created_at)
				VALUES (5, $1, 'c@g.us', $2, 1764000000123456, 'text', $3, $4) ON CONFLICT (cliente, message_id) DO NOTHING`,
				id, sender, []byte(id), time.Now().UnixMicro()); err != nil {
				t.Fatal(err)
			}
		}
		for i, sender := range []string{storetest.Ana, storetest.Bea, "5491100000002.0:3@s.whatsapp.net", storetest.AnaLID, "status@broadcast",
			"900000000002:4@lid", "strange"} {
			putLegacy(fmt.Sprintf("M%d", i), sender)
		}
		a, _ := storetest.Acquire(t, s, 5, 11)
		if _, err := a.Container.Device(ctx); err != nil {
			t.Fatal(err)
		}
		for _, again := range []account.Incoming{storetest.Incoming("M0", storetest.AnaLID, "", "message"),
			storetest.Incoming("M1", storetest.Bea, "", "message"),
			storetest.Incoming("M2", storetest.Ana, "", "message"), storetest.Incoming("M3", storetest.Ana, storetest.AnaLID, "message"),
			storetest.Incoming("M4", "status@broadcast", "", "message"),
			storetest.Incoming("M5", storetest.Ana, "", "message"), storetest.Incoming("new", storetest.Ana, "", "message")} {
			if err := a.Inbox.PutIncoming(ctx, again); err != nil {
				t.Fatal(err)
			}
		}
		// Downgrade: the old release stores an unacknowledged message again. Then upgrade once more.
		putLegacy("M0", storetest.Ana)
		putLegacy("only old", storetest.Ana)
		b, _ := storetest.Acquire(t, s, 5, 12)
		if _, err := b.Container.Device(ctx); err != nil {
			t.Fatal(err)
		}
		if err := b.Inbox.PutIncoming(ctx, storetest.Incoming("last", storetest.Ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		got := storetest.Column(t, s, "SELECT identity FROM events ORDER BY sequence")
		want := []string{"900000000002@lid/M0", "5491100000003@pn/M1", "900000000002@lid/M2", "900000000002@lid/M3", "status@broadcast/M4",
			"900000000002@lid/M5", "strange@/M6", "900000000002@lid/new", "900000000002@lid/only old", "900000000002@lid/last"}
		if !slices.Equal(got, want) {
			t.Errorf("events %q,\nwant %q", got, want)
		}
		if left := storetest.Column(t, s, "SELECT message_id FROM outbox"); len(left) != 0 {
			t.Errorf("left in the legacy table: %q", left)
		}
		if got := storetest.Column(t, s, "SELECT payload FROM events WHERE identity LIKE '%/M0'"); !strings.Contains(
			strings.ReplaceAll(got[0], " ", ""), `"timestamp":"2025-11-24T16:00:00.123Z"`) ||
			!strings.Contains(strings.ReplaceAll(got[0], " ", ""), `"is_group":true`) {
			t.Errorf("payload %s", got)
		}
	})
}

// TestLongLegacyIDsAreMoved checks that an ID that barely fitted the legacy table's index is moved like any other, and is stored
// once. Senders choose the length of an ID.
func TestLongLegacyIDsAreMoved(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		random := make([]byte, 2008) // random, so that no database can compress it
		_, _ = rand.Read(random)
		id := base64.StdEncoding.EncodeToString(random)[:2670]
		if _, err := s.DB.Exec(ctx, `INSERT INTO outbox (cliente, message_id, chat, sender, sent_at, kind, payload, created_at)
			VALUES (5, $1, $2, $2, 1764000000123456, 'text', $3, 1764000000123456)`, id, storetest.Ana, []byte("x")); err != nil {
			t.Fatal(err)
		}
		a, _ := storetest.Acquire(t, s, 5, 11)
		if err := a.Inbox.PutIncoming(ctx, storetest.Incoming("next", storetest.Ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		if err := a.Inbox.PutIncoming(ctx, storetest.Incoming(id, storetest.Ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		if got := storetest.StoredEvents(t, s); len(got) != 2 {
			t.Errorf("got %d events, want 2", len(got))
		}
	})
}
