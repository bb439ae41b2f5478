package integration_test

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// TestMessageIsIdentifiedBySenderAndID checks how duplicates are detected. Senders choose the IDs, so an ID alone isn't
// enough. The chat, the sender's device and the form of the sender's address don't matter.
func TestMessageIsIdentifiedBySenderAndID(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		group := storetest.Incoming("X", storetest.Ana, "", "message")
		group.Chat = "120363000000000000@g.us"
		lid, _ := types.ParseJID(storetest.AnaLID)
		pn, _ := types.ParseJID(storetest.Ana)
		for i, step := range []struct {
			in   account.Incoming
			rows int
		}{
			{storetest.Incoming("X", storetest.Ana, "", "message"), 1},
			{storetest.Incoming("X", storetest.Ana, "", "message"), 1},                    // repeated
			{storetest.Incoming("X", "5491100000002:9@s.whatsapp.net", "", "message"), 1}, // from another device
			{storetest.Incoming("X", storetest.Bea, "", "message"), 2},                    // someone else's, with the same ID
			{group, 2}, // in another chat
			{storetest.Incoming("X", storetest.AnaLID, storetest.Ana, "message"), 2},            // under the sender's other address
			{storetest.Incoming("Y", storetest.AnaLID, storetest.Ana, "message"), 3},            // both addresses known
			{storetest.Incoming("Y", storetest.Ana, storetest.AnaLID, "message"), 3},            // repeated, with the addresses swapped
			{storetest.Incoming("Z", storetest.Ana, "", "message"), 4},                          // before its LID is known
			{storetest.Incoming(strings.Repeat("long", 2000), storetest.Ana, "", "message"), 5}, // too long for an index
			{storetest.Incoming(strings.Repeat("long", 2000), storetest.Ana, "", "message"), 5},
			{storetest.Incoming("nul\x00\xff", storetest.Ana, "", "message"), 6},
			{storetest.Incoming("nul\x00\xfe", storetest.Ana, "", "message"), 7}, // differs in the last byte
			{storetest.Incoming("X", "status@broadcast", "", "message"), 8},
		} {
			if err := a.Inbox.PutIncoming(ctx, step.in); err != nil {
				t.Fatalf("step %d: %v", i, err)
			}
			if got := storetest.StoredEvents(t, s); len(got) != step.rows {
				t.Errorf("step %d: %d rows, want %d", i, len(got), step.rows)
			}
		}
		if err := device.LIDs.PutLIDMapping(ctx, lid, pn); err != nil {
			t.Fatal(err)
		}
		for _, again := range []account.Incoming{storetest.Incoming("Z", storetest.AnaLID, "", "message"),
			storetest.Incoming("Z", storetest.Ana, "", "message"),
			storetest.Incoming("Y", storetest.Ana, "", "message")} {
			if err := a.Inbox.PutIncoming(ctx, again); err != nil {
				t.Fatal(err)
			}
		}
		if got := storetest.StoredEvents(t, s); len(got) != 8 {
			t.Errorf("after the LID was mapped: %d rows, want 8", len(got))
		}
		if got := storetest.Column(t, s, "SELECT sequence FROM events ORDER BY sequence"); !slices.Equal(got,
			[]string{"1", "2", "3", "4", "5", "6", "7", "8"}) {
			t.Errorf("got sequences %s, want 1 to 8", got)
		}
	})
}

func TestUndecryptableMessageIsReplacedByItsRetry(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		for i, step := range []struct {
			in   account.Incoming
			want string
		}{
			{storetest.Incoming("X", storetest.Ana, "", account.EventUndecryptable), account.EventUndecryptable},
			{storetest.Incoming("X", storetest.Ana, "", account.EventUndecryptable), account.EventUndecryptable},
			{storetest.Incoming("X", storetest.AnaLID, storetest.Ana, "message"), "message"},
			// The LID of this number isn't known yet.
			{storetest.Incoming("X", storetest.Ana, "", account.EventUndecryptable), "message+" + account.EventUndecryptable},
			{storetest.Incoming("X", storetest.Ana, storetest.AnaLID, "message"), "message"},
			{storetest.Incoming("X", storetest.AnaLID, storetest.Ana, account.EventUndecryptable), "message"},
		} {
			if err := a.Inbox.PutIncoming(ctx, step.in); err != nil {
				t.Fatalf("step %d: %v", i, err)
			}
			events := storetest.Column(t, s, "SELECT event FROM events ORDER BY sequence")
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
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		put := func(a *store.Account, id string) {
			t.Helper()
			if err := a.Inbox.PutIncoming(ctx, storetest.Incoming(id, storetest.Ana, "", "message")); err != nil {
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
		b, _ := storetest.Acquire(t, storetest.Open(t, url, "n2"), 5, 11)
		if _, err := b.Container.Device(ctx); err != nil {
			t.Fatal(err)
		}
		put(b, "5")
		if got := storetest.Column(t, s, "SELECT sequence || ' ' || identity FROM events ORDER BY sequence"); !slices.Equal(got, []string{
			"1 5491100000002@pn/1", "2 5491100000002@pn/2", "3 late", "4 5491100000002@pn/4", "5 5491100000002@pn/5"}) {
			t.Errorf("got %q", got)
		}
	})
}
