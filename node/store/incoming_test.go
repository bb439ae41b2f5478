package store

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

const (
	ana    = "5491100000002@s.whatsapp.net"
	anaLID = "900000000002@lid"
	bea    = "5491100000003:7@s.whatsapp.net"
)

// storedEvents returns the events of account 5 in order, each as its name and payload.
func storedEvents(t *testing.T, s *Store) []string {
	t.Helper()
	return queryColumn(t, s, "SELECT event || ' ' || payload FROM events WHERE cliente = 5 ORDER BY sequence")
}

func incoming(id, sender, alt, event string) account.Incoming {
	return account.Incoming{MessageID: id, Chat: sender, Sender: sender, SenderAlt: alt, Timestamp: time.Now(), Event: event, Kind: "text",
		JSON: []byte(fmt.Sprintf("%q", sender+" "+id)), Payload: []byte(id)}
}

// TestMessageIsIdentifiedBySenderAndID checks how duplicates are detected. Senders choose the IDs, so an ID alone isn't
// enough. The chat, the sender's device and the form of the sender's address don't matter.
func TestMessageIsIdentifiedBySenderAndID(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, device, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		group := incoming("X", ana, "", "message")
		group.Chat = "120363000000000000@g.us"
		lid, _ := types.ParseJID(anaLID)
		pn, _ := types.ParseJID(ana)
		for i, step := range []struct {
			in   account.Incoming
			rows int
		}{
			{incoming("X", ana, "", "message"), 1},
			{incoming("X", ana, "", "message"), 1},                              // repeated
			{incoming("X", "5491100000002:9@s.whatsapp.net", "", "message"), 1}, // from another device
			{incoming("X", bea, "", "message"), 2},                              // someone else's, with the same ID
			{group, 2},                                                          // in another chat
			{incoming("X", anaLID, ana, "message"), 2},                          // under the sender's other address
			{incoming("Y", anaLID, ana, "message"), 3},                          // both addresses known
			{incoming("Y", ana, anaLID, "message"), 3},                          // repeated, with the addresses swapped
			{incoming("Z", ana, "", "message"), 4},                              // before its LID is known
			{incoming(strings.Repeat("long", 2000), ana, "", "message"), 5},     // too long for an index
			{incoming(strings.Repeat("long", 2000), ana, "", "message"), 5},
			{incoming("nul\x00\xff", ana, "", "message"), 6},
			{incoming("nul\x00\xfe", ana, "", "message"), 7}, // differs in the last byte
			{incoming("X", "status@broadcast", "", "message"), 8},
		} {
			if err := a.Inbox.PutIncoming(ctx, step.in); err != nil {
				t.Fatalf("step %d: %v", i, err)
			}
			if got := storedEvents(t, s); len(got) != step.rows {
				t.Errorf("step %d: %d rows, want %d", i, len(got), step.rows)
			}
		}
		if err := device.LIDs.PutLIDMapping(ctx, lid, pn); err != nil {
			t.Fatal(err)
		}
		for _, again := range []account.Incoming{incoming("Z", anaLID, "", "message"), incoming("Z", ana, "", "message"),
			incoming("Y", ana, "", "message")} {
			if err := a.Inbox.PutIncoming(ctx, again); err != nil {
				t.Fatal(err)
			}
		}
		if got := storedEvents(t, s); len(got) != 8 {
			t.Errorf("after the LID was mapped: %d rows, want 8", len(got))
		}
		if got := queryColumn(t, s, "SELECT sequence FROM events ORDER BY sequence"); !slices.Equal(got,
			[]string{"1", "2", "3", "4", "5", "6", "7", "8"}) {
			t.Errorf("got sequences %s, want 1 to 8", got)
		}
	})
}

func TestUndecryptableMessageIsReplacedByItsRetry(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, _, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		for i, step := range []struct {
			in   account.Incoming
			want string
		}{
			{incoming("X", ana, "", account.EventUndecryptable), account.EventUndecryptable},
			{incoming("X", ana, "", account.EventUndecryptable), account.EventUndecryptable},
			{incoming("X", anaLID, ana, "message"), "message"},
			{incoming("X", ana, "", account.EventUndecryptable), "message+" + account.EventUndecryptable}, // the LID of this number isn't known yet
			{incoming("X", ana, anaLID, "message"), "message"},
			{incoming("X", anaLID, ana, account.EventUndecryptable), "message"},
		} {
			if err := a.Inbox.PutIncoming(ctx, step.in); err != nil {
				t.Fatalf("step %d: %v", i, err)
			}
			events := queryColumn(t, s, "SELECT event FROM events ORDER BY sequence")
			if got := strings.Join(events, "+"); got != step.want {
				t.Errorf("step %d: %s, want %s", i, got, step.want)
			}
		}
	})
}

// TestSequencesContinueAfterErrorsAndTakeovers checks that sequence numbers continue from the stored maximum, both for the next owner and
// for the same one after an error.
func TestSequencesContinueAfterErrorsAndTakeovers(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := openStore(t, url, "n1"), testContext(t)
		a, _, _ := pairedAccount(t, s, 5, 10, "5491100000001")
		put := func(a *Account, id string) {
			t.Helper()
			if err := a.Inbox.PutIncoming(ctx, incoming(id, ana, "", "message")); err != nil {
				t.Fatal(err)
			}
		}
		put(a, "1")
		lost := func(context.Context, account.Event) (bool, error) { return false, io.ErrUnexpectedEOF }
		if _, err := a.Log.Append(ctx, account.Event{}, lost); !errors.Is(err, account.ErrStoreUnavailable) {
			t.Fatalf("got %v, want ErrStoreUnavailable", err)
		}
		put(a, "2")
		// A statement with an unknown outcome was executed after all.
		if _, err := s.DB.Exec(ctx,
			"INSERT INTO events SELECT cliente, 3, 'late', event, 'late', happened_at, payload, message, node, generation, revision, "+
				"created_at, indexed FROM events WHERE sequence = 1"); err != nil {
			t.Fatal(err)
		}
		put(a, "4")
		b, _ := acquire(t, openStore(t, url, "n2"), 5, 11)
		if _, err := b.Container.Device(ctx); err != nil {
			t.Fatal(err)
		}
		put(b, "5")
		if got := queryColumn(t, s, "SELECT sequence || ' ' || identity FROM events ORDER BY sequence"); !slices.Equal(got, []string{
			"1 5491100000002@pn/1", "2 5491100000002@pn/2", "3 late", "4 5491100000002@pn/4", "5 5491100000002@pn/5"}) {
			t.Errorf("got %q", got)
		}
	})
}
