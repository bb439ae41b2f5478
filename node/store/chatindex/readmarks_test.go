package chatindex_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

const (
	marksLID   = "900000000002@lid"
	marksPhone = "5491100000002@s.whatsapp.net"
	marksGroup = "120363000000000001@g.us"
)

// marksFixture is an account whose chats a test marks.
type marksFixture struct {
	*testing.T
	store   *store.Store
	account *store.Account
}

func onBothWithMarks(t *testing.T, test func(f marksFixture)) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		a, _ := storetest.Acquire(t, s, 5, 10)
		test(marksFixture{t, s, a})
	})
}

func (f marksFixture) must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// receive stores an incoming message. It is an imported one if sentAt isn't zero.
func (f marksFixture) receive(chat, id string, sentAt time.Time) {
	f.Helper()
	in := storetest.Incoming(id, storetest.Ana, "", account.EventMessage)
	in.JSON = fmt.Appendf(nil, `{"id":%q,"chat":%q,"from":%q,"history":%t}`, id, chat, marksPhone, !sentAt.IsZero())
	if !sentAt.IsZero() {
		in.Timestamp = sentAt
	}
	f.must(f.account.Inbox.PutIncoming(storetest.Context(f.T), in))
}

func (f marksFixture) wantUnread(want string, chat ...string) {
	f.Helper()
	unread, err := f.account.Chats.UnreadMessages(storetest.Context(f.T), chat)
	f.must(err)
	var ids []string
	for _, m := range unread {
		ids = append(ids, m.ID)
	}
	if got := strings.Join(ids, " "); got != want {
		f.Errorf("got the unread messages %q in %s, want %q", got, chat, want)
	}
}

func TestReadMarkCoversEarlierMessagesUnderBothAddresses(t *testing.T) {
	onBothWithMarks(t, func(f marksFixture) {
		ctx, person := storetest.Context(f.T), []string{marksPhone, marksLID}
		for i, chat := range []string{marksPhone, marksGroup, marksLID, marksPhone, marksLID, marksGroup} {
			f.receive(chat, fmt.Sprint("M", i), time.Time{})
		}
		f.must(f.account.Chats.MarkRead(ctx, account.ReadMark{Chat: person, IDs: []string{"UNKNOWN", "M5"}}))
		f.wantUnread("M0 M2 M3 M4", person...)
		f.must(f.account.Chats.MarkRead(ctx, account.ReadMark{Chat: person, IDs: []string{"M2"}}))
		f.must(f.account.Chats.MarkRead(ctx, account.ReadMark{Chat: person, IDs: []string{"M0"}}))
		f.wantUnread("M3 M4", person...)
		f.wantUnread("M3", marksPhone)

		f.must(f.account.Chats.MarkRead(ctx, account.ReadMark{Chat: person, Until: time.Now().Add(time.Hour)}))
		f.receive(marksLID, "M6", time.Time{})
		f.wantUnread("M6", person...)
		f.wantUnread("M1 M5", marksGroup)

		f.must(f.account.Chats.MarkAllRead(ctx))
		f.wantUnread("", marksPhone, marksLID, marksGroup)
	})
}

func TestImportedMessagesBecomeUnreadUnlessALaterOneWasRead(t *testing.T) {
	onBothWithMarks(t, func(f marksFixture) {
		ctx, chat, start := storetest.Context(f.T), []string{marksLID}, time.Now().Add(-time.Hour).Truncate(time.Second)
		for i := range 3 {
			f.receive(marksLID, fmt.Sprint("OLD", i), start.Add(time.Duration(i)*time.Minute))
		}
		f.receive(marksLID, "NEW", time.Time{})
		f.wantUnread("NEW", chat...)
		f.must(f.account.Chats.MarkImportedUnread(ctx, chat, start.Add(2*time.Minute), 2))
		f.wantUnread("OLD1 OLD2 NEW", chat...)

		f.must(f.account.Chats.MarkRead(ctx, account.ReadMark{Chat: chat, IDs: []string{"NEW"}}))
		f.must(f.account.Chats.MarkImportedUnread(ctx, chat, start.Add(2*time.Minute), 2))
		f.wantUnread("", chat...)
	})
}

func TestSubjectsAreStoredForListedGroupsOnly(t *testing.T) {
	onBothWithMarks(t, func(f marksFixture) {
		ctx, quiet := storetest.Context(f.T), "120363000000000002@g.us"
		f.receive(marksGroup, "M0", time.Time{})
		f.must(f.account.Chats.PutSubjects(ctx, map[string]string{marksGroup: "Fami\x00ly\xff", quiet: "Quiet"}))
		f.receive(marksGroup, "M1", time.Time{})
		if subject, listed, err := f.account.Chats.Subject(ctx, marksGroup); subject != "Family" || !listed || err != nil {
			f.Errorf("got %q, %t, %v, want the listed group Family", subject, listed, err)
		}
		if subject, listed, err := f.account.Chats.Subject(ctx, quiet); subject != "" || listed || err != nil {
			f.Errorf("got %q, %t, %v for a group without messages", subject, listed, err)
		}
	})
}

func TestRule11StaleOwnerChangesNoChat(t *testing.T) {
	onBothWithMarks(t, func(f marksFixture) {
		ctx, chat, sentAt := storetest.Context(f.T), []string{marksGroup}, time.Now().Add(-time.Hour)
		f.receive(marksGroup, "OLD", sentAt)
		f.receive(marksGroup, "NEW", time.Time{})
		f.account, _ = storetest.Acquire(f.T, f.store, 5, 20)
		for name, write := range map[string]func(*store.Account) error{
			"MarkRead": func(a *store.Account) error {
				return a.Chats.MarkRead(ctx, account.ReadMark{Chat: chat, IDs: []string{"NEW"}})
			},
			"MarkAllRead":        func(a *store.Account) error { return a.Chats.MarkAllRead(ctx) },
			"MarkImportedUnread": func(a *store.Account) error { return a.Chats.MarkImportedUnread(ctx, chat, sentAt, 1) },
			"PutSubjects":        func(a *store.Account) error { return a.Chats.PutSubjects(ctx, map[string]string{marksGroup: "Late"}) },
		} {
			stale, _ := storetest.AcquireWithoutRaise(f.store, 5, 10)
			if err := write(stale); !errors.Is(err, ownership.ErrFenced) {
				f.Errorf("%s: got %v, want ErrFenced", name, err)
			}
		}
		f.wantUnread("NEW", chat...)
		if subject, _, err := f.account.Chats.Subject(ctx, marksGroup); subject != "" || err != nil {
			f.Errorf("got the subject %q, %v, want none", subject, err)
		}
	})
}

func TestAReminderUnderAnotherAddressLeavesAChatUnread(t *testing.T) {
	onIndexedLog(t, func(t *testing.T, l *indexedLog) {
		l.receive(byPhone(1, "CANCEL"))
		l.meet(1, "Ana")
		reminder := storetest.Incoming("REMINDER", storetest.Ana, "", account.EventSent)
		reminder.JSON = fmt.Appendf(nil, `{"id":"REMINDER","chat":%q,"from_me":true,"origin":"outbox"}`, storetest.LID(1))
		l.must(l.a.Inbox.PutIncoming(storetest.Context(t), reminder))

		for _, f := range []chats.Filter{{}, {Unread: true}, {Unread: true, Names: []string{storetest.Phone(1).String()}}} {
			l.wantList(f, listed(1, "Ana REMINDER 1"))
		}
	})
}

func TestLastLiveMessageIgnoresImportedOnes(t *testing.T) {
	onBothWithMarks(t, func(f marksFixture) {
		f.receive(marksPhone, "FIRST", time.Time{})
		f.receive(marksPhone, "LAST", time.Time{})
		f.receive(marksLID, "IMPORTED", time.Now())

		last, err := f.store.OptOuts.LastLiveMessage(storetest.Context(f.T), 5, []string{marksLID, marksPhone})
		if err != nil || !strings.Contains(string(last.Payload), "LAST") {
			f.Errorf("got %s, %v", last.Payload, err)
		}
	})
}

func TestLaterChunksCompleteAnUnreadCountUntilTheChatIsRead(t *testing.T) {
	onBothWithMarks(t, func(f marksFixture) {
		ctx := storetest.Context(f.T)
		chat := []string{marksPhone, marksLID}
		at := time.Now()
		importOlder := func(jid, id string) {
			at = at.Add(-time.Hour)
			f.receive(jid, id, at)
			for range 2 { // the next owner may repeat a chunk
				f.must(f.account.Chats.MarkImportedUnread(ctx, chat, at, 4))
			}
		}

		importOlder(marksPhone, "D")
		importOlder(marksLID, "C")
		importOlder(marksLID, "B")
		f.wantUnread("B C D", chat...)

		f.must(f.account.Chats.MarkRead(ctx, account.ReadMark{Chat: chat, IDs: []string{"D"}}))
		importOlder(marksLID, "A")
		f.wantUnread("", chat...)
	})
}
