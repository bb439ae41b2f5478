package store_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// wantNewChats checks the times of the chats that count at now.
func wantNewChats(t *testing.T, a *store.Account, now time.Time, want ...time.Time) {
	t.Helper()
	if got, err := a.NewChats.NewChats(storetest.Context(t), now); err != nil || !slices.EqualFunc(got, want, time.Time.Equal) {
		t.Errorf("at %v: got %v, %v; want %v", now, got, err, want)
	}
}

func TestNewChatCountsOnceUnderAnyAddress(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx, start := storetest.Open(t, url, "n1"), storetest.Context(t), time.Unix(1800000000, 0)
		for i, c := range []struct{ first, second []string }{{evaByPhone, evaByLID}, {evaByLID, evaByPhone}} {
			a, device, _ := storetest.PairedAccount(t, s, ownership.Cliente(5+i), 10, fmt.Sprint("549110000000", i))
			if err := a.NewChats.PutNewChat(ctx, c.first, start); err != nil {
				t.Fatal(err)
			}
			learnPair(t, device, storetest.Eva)
			later := start.Add(time.Hour)
			if has, err := a.NewChats.HasNewChat(ctx, c.second, later); !has {
				t.Errorf("the chat with %v is not found under %v: %v", c.first, c.second, err)
			}
			if err := errors.Join(a.NewChats.PutNewChat(ctx, c.second, later), a.Purge.ErasePerson(ctx, evaByPhone, func([]byte) {}),
				a.NewChats.PutNewChat(ctx, c.first, later), a.NewChats.PutNewChat(ctx, c.second, later)); err != nil {
				t.Fatal(err)
			}
			wantNewChats(t, a, later, start)
			for _, row := range storetest.Column(t, s, "SELECT phone || other_phone || lid FROM new_chats") {
				if strings.Contains(row, "1155550001") || strings.Contains(row, storetest.Eva.LID.User) {
					t.Errorf("the row %s has an address", row)
				}
			}
			if err := a.NewChats.DeleteNewChat(ctx, c.second); err != nil {
				t.Fatal(err)
			}
			wantNewChats(t, a, later)
		}
	})
}

func TestNewChatsCountForADay(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		ctx := storetest.Context(t)
		first := time.Now().Add(-account.NewChatWindow - time.Minute).Truncate(time.Second)
		a, _ := storetest.Acquire(t, s, 5, 10)
		second, end := first.Add(time.Hour), first.Add(account.NewChatWindow)
		if err := errors.Join(a.NewChats.PutNewChat(ctx, []string{storetest.Leo.LID.String()}, second),
			a.NewChats.PutNewChat(ctx, evaByLID, first),
			a.NewChats.PutNewChat(ctx, []string{"93@lid"}, first)); err != nil {
			t.Fatal(err)
		}
		wantNewChats(t, a, end.Add(-time.Microsecond), first, first, second)
		wantNewChats(t, a, end, second)
		if has, err := a.NewChats.HasNewChat(ctx, evaByLID, end); has || err != nil {
			t.Errorf("a day later: got %v, %v", has, err)
		}
		if err := a.NewChats.PutNewChat(ctx, evaByLID, end); err != nil {
			t.Fatal(err)
		}
		if n, err := s.Pruner.PruneTable(ctx, "new_chats", account.NewChatWindow, 10); n != 1 || err != nil {
			t.Errorf("pruned %d chats, want 1: %v", n, err)
		}
		wantNewChats(t, a, end, second, end)
	})
}

func TestOnlyPrivateMessagesShowThatAPersonHasWritten(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) { testHasWritten(t, storetest.Open(t, url, "n1")) })
	for name, locale := range map[string]string{"linguistic collation": "en-US", "collation without punctuation": "en-US-u-ka-shifted"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := storetest.Open(t, storetest.NewPostgres(t), "n1")
			if len(storetest.Column(t, s, "SELECT collname FROM pg_collation WHERE collprovider = 'i' LIMIT 1")) == 0 {
				testbin.Unsupported(t, "Postgres with ICU")
			}
			storetest.Exec(t, s, "CREATE COLLATION tested (provider = icu, locale = '"+locale+"')")
			storetest.Exec(t, s, "ALTER TABLE events ALTER COLUMN identity TYPE text COLLATE tested")
			testHasWritten(t, s)
		})
	}
}

func testHasWritten(t *testing.T, s *store.Store) {
	ctx := storetest.Context(t)
	a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	const private, inGroup = `{"is_group":false}`, `{"is_group":true,"text":"\"is_group\":false"}`
	for _, m := range []struct{ sender, id, event, payload string }{
		{"901@lid", "-", account.EventMessage, private},
		{"902@lid", "zzz", account.EventUndecryptable, private},
		{"903@lid", "A", account.EventMessage, inGroup},
		{"904@lid", "A", account.EventSent, private},
		{"9051@lid", "A", account.EventMessage, private},
		{"906@lid", "A", account.EventMessage, inGroup},
		{"906@lid", "B", account.EventMessage, private},
		{storetest.Eva.PN.String(), "0", account.EventMessage, private},
		{storetest.Leo.LID.String(), "A", account.EventMessage, private},
	} {
		if err := a.Inbox.PutIncoming(ctx, account.Incoming{
			MessageID: m.id, Sender: m.sender, Event: m.event, JSON: []byte(m.payload), Timestamp: time.Now(),
		}); err != nil {
			t.Fatal(err)
		}
	}
	learnPair(t, device, storetest.Eva)
	learnPair(t, device, storetest.Leo)
	for jid, want := range map[string]bool{
		"901@lid": true, "902@lid": true, "903@lid": false, "904@lid": false, "905@lid": false, "906@lid": true, "901@s.whatsapp.net": false,
		storetest.Eva.PN.String(): true, storetest.Eva.LID.String(): true, storetest.Leo.PN.String(): true, storetest.GroupJID.String(): false,
	} {
		if got, err := a.NewChats.HasWritten(ctx, []string{jid}); got != want || err != nil {
			t.Errorf("%s: got %v, %v; want %v", jid, got, err, want)
		}
	}
	other, _ := storetest.Acquire(t, s, 6, 10)
	if got, err := other.NewChats.HasWritten(ctx, []string{"901@lid"}); got || err != nil {
		t.Errorf("another account: got %v, %v", got, err)
	}
}
