package store_test

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

const (
	firstNumber  = "5491100000051"
	secondNumber = "5491100000052"
)

// relink logs account 5 out, and links a number under a new owner.
func relink(t *testing.T, s *store.Store, a *store.Account, number string) *store.Account {
	t.Helper()
	storetest.Must(t, a.Purge.Unlink(storetest.Context(t), account.Restriction{}))
	a, _, _ = storetest.PairedAccount(t, s, 5, a.Guard.Hold.Token().Revision+1, number)
	return a
}

func TestOnlyMessagesOfTheLinkedNumberCount(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		ana := []string{storetest.AnaLID}
		receive := func(id, number string) {
			m := storetest.MessageIn(storetest.AnaLID, id).With("is_group", false).With("account_phone", number)
			storetest.Must(t, a.Inbox.PutIncoming(ctx, m.Incoming()))
		}
		want := func(messages int, endOfChat string) {
			t.Helper()
			if written, err := a.NewChats.HasWritten(ctx, ana); err != nil || written != (messages > 0) {
				t.Errorf("HasWritten returned %v, %v with %d messages", written, err, messages)
			}
			if anchors, err := a.Messages.OldestMessages(ctx, ana, "", 10); err != nil || len(anchors) != messages {
				t.Errorf("history can start at %d messages, want %d: %v", len(anchors), messages, err)
			}
			list, _, err := storetest.ChatReader(s).Chats(ctx, 5, chats.Filter{}, "", 10)
			if text, _ := json.Marshal(list); err != nil || !strings.HasSuffix(string(text), endOfChat+"}]") {
				t.Errorf("got the chats %s, %v, want one that ends in %s", text, err, endOfChat)
			}
		}

		receive("OLD", firstNumber)
		a = relink(t, s, a, firstNumber)
		want(1, `"unread":1`)

		a = relink(t, s, a, secondNumber)
		want(0, `"unread":0,"account_phone":"`+firstNumber+`"`)

		receive("NEW", secondNumber)
		want(1, `"unread":1`)
		if anchors, err := a.Messages.OldestMessages(ctx, ana, "OLD", 10); err != nil || len(anchors) > 0 {
			t.Errorf("history can start at the previous number's message: %v", err)
		}
	})
}

func TestGapBelongsToOneNumber(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		a, _, _ := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		link := func(number string, unlinkedAt, wantFrom time.Time) {
			t.Helper()
			storetest.Must(t, a.Purge.Unlink(ctx, account.Restriction{}))
			a, _ = storetest.Acquire(t, s, 5, a.Guard.Hold.Token().Revision+1)
			device, err := a.Container.Device(ctx)
			storetest.Must(t, err)
			a.History.SetUnlinking(account.Unlinking{At: unlinkedAt})
			storetest.PairAs(t, device, number)
			a.Guard.Quiesce()

			if g, err := a.History.Gap(ctx); err != nil || !g.From.Equal(wantFrom) {
				t.Fatalf("got %+v, %v, want a gap from %v", g, err, wantFrom)
			}
		}
		var none time.Time
		start := time.Now().Add(-time.Hour).Truncate(time.Second)

		link(secondNumber, start, none)
		link(secondNumber, start, none)      // its first device never logged in
		a = relink(t, s, a, "5491100000053") // leaves former_links alone, like release 1.1
		link(firstNumber, start.Add(time.Minute), start)

		// The second number has been back without a record, and its messages from then have expired.
		link(secondNumber, time.Now(), none)
		link("5491100000054", start.Add(2*time.Minute), none)
		a = relink(t, s, a, secondNumber)
		a = relink(t, s, a, "5491100000055")
		storetest.Exec(t, s, "INSERT INTO expired (cliente, sequence) VALUES (5, 1)")
		link(secondNumber, start.Add(3*time.Minute), none)
		link("5491100000055", time.Now(), start.Add(3*time.Minute))
	})
}
