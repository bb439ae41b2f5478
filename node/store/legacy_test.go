package store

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
)

// TestLegacyMessagesAreMovedToTheLog checks that messages that release 5496dd9 stored are moved to the event log. Each appears
// once, even after a redelivery or a takeover.
func TestLegacyMessagesAreMovedToTheLog(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		_, device, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		lid, _ := types.ParseJID(anaLID)
		pn, _ := types.ParseJID(ana)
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
		for i, sender := range []string{ana, bea, "5491100000002.0:3@s.whatsapp.net", anaLID, "status@broadcast",
			"900000000002:4@lid", "strange"} {
			putLegacy(fmt.Sprintf("M%d", i), sender)
		}
		a, _ := acquire(t, s, 5, 11)
		if _, err := a.Container.Device(ctx); err != nil {
			t.Fatal(err)
		}
		for _, again := range []account.Incoming{incoming("M0", anaLID, "", "message"), incoming("M1", bea, "", "message"),
			incoming("M2", ana, "", "message"), incoming("M3", ana, anaLID, "message"), incoming("M4", "status@broadcast", "", "message"),
			incoming("M5", ana, "", "message"), incoming("new", ana, "", "message")} {
			if err := a.Inbox.PutIncoming(ctx, again); err != nil {
				t.Fatal(err)
			}
		}
		// Downgrade: the old release stores an unacknowledged message again. Then upgrade once more.
		putLegacy("M0", ana)
		putLegacy("only old", ana)
		b, _ := acquire(t, s, 5, 12)
		if _, err := b.Container.Device(ctx); err != nil {
			t.Fatal(err)
		}
		if err := b.Inbox.PutIncoming(ctx, incoming("last", ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		got := queryColumn(t, s, "SELECT identity FROM events ORDER BY sequence")
		want := []string{"900000000002@lid/M0", "5491100000003@pn/M1", "900000000002@lid/M2", "900000000002@lid/M3", "status@broadcast/M4",
			"900000000002@lid/M5", "strange@/M6", "900000000002@lid/new", "900000000002@lid/only old", "900000000002@lid/last"}
		if !slices.Equal(got, want) {
			t.Errorf("events %q,\nwant %q", got, want)
		}
		if left := queryColumn(t, s, "SELECT message_id FROM outbox"); len(left) != 0 {
			t.Errorf("left in the legacy table: %q", left)
		}
		if got := queryColumn(t, s, "SELECT payload FROM events WHERE identity LIKE '%/M0'"); !strings.Contains(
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
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		pairedAccount(t, s, 5, 10, "5491100000001")
		random := make([]byte, 2008) // random, so that no database can compress it
		_, _ = rand.Read(random)
		id := base64.StdEncoding.EncodeToString(random)[:2670]
		if _, err := s.DB.Exec(ctx, `INSERT INTO outbox (cliente, message_id, chat, sender, sent_at, kind, payload, created_at)
			VALUES (5, $1, $2, $2, 1764000000123456, 'text', $3, 1764000000123456)`, id, ana, []byte("x")); err != nil {
			t.Fatal(err)
		}
		a, _ := acquire(t, s, 5, 11)
		if err := a.Inbox.PutIncoming(ctx, incoming("next", ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		if err := a.Inbox.PutIncoming(ctx, incoming(id, ana, "", "message")); err != nil {
			t.Fatal(err)
		}
		if got := storedEvents(t, s); len(got) != 2 {
			t.Errorf("got %d events, want 2", len(got))
		}
	})
}
