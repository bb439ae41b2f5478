package store_test

import (
	"encoding/json"
	"strings"
	"testing"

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
