package session

import (
	"log/slog"
	"slices"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// reader is an account on a real store, which counts unread messages.
type reader struct {
	*fixture
	session *Session
	db      *store.Store
	stored  *store.Account
}

// newReader returns an account that isn't linked yet, and adds its phone and that of its friend.
func newReader(t *testing.T) *reader {
	t.Helper()
	r := &reader{fixture: newFixture(t)}
	var err error
	r.db, err = store.Open(t.Context(), store.Config{
		URL: storetest.NewSQLite(t), Process: ownership.Process{Node: "n1", Incarnation: "1"},
		Log: slog.New(slog.DiscardHandler),
	})
	r.must(err)
	t.Cleanup(func() { _ = r.db.Close() })
	addPhone(t, r.fixture, mine)
	addPhone(t, r.fixture, friend)
	return r
}

func (r *reader) link() *reader {
	r.t.Helper()
	hold := newHold(51)
	_, _, err := r.db.Fences.Raise(r.t.Context(), 51, hold.Token(), nil)
	r.must(err)
	r.stored = r.db.Account(hold, nil)
	r.session = r.engine.Start(hold, storeOf(joinParts(r.stored)))
	r.t.Cleanup(func() {
		awaitFetches(r.t, r.session)
		r.session.Stop(ownership.ErrReleased)
		<-r.session.Done()
	})
	_, err = r.emu.Scan(r.t.Context(), mine, r.waitState(r.session, account.QRRequired).QR)
	r.must(err)
	r.waitState(r.session, account.Ready)
	return r
}

func (r *reader) changeSettings(change func(*account.Settings)) {
	r.t.Helper()
	_, err := r.db.Settings.ChangeSettings(r.t.Context(), 51, func(set *account.Settings) error { change(set); return nil })
	r.must(err)
	r.must(r.session.Do(r.t.Context(), &account.ReloadSettings{}))
}

// unread returns the IDs of the unread messages in the chat with the friend, or in a group.
func (r *reader) unread(chat string) (ids []string) {
	r.t.Helper()
	if chat == mine {
		chat = server.LIDOf(friend) + "@lid"
	}
	messages, err := r.stored.Chats.UnreadMessages(r.t.Context(), []string{chat})
	r.must(err)
	counts, err := r.db.Index.CountUnread(r.t.Context(), 51, []string{chat}, 0, len(messages))
	r.must(err)
	for _, m := range messages[len(messages)-counts[chat]:] { // the earlier ones only lack a receipt
		ids = append(ids, m.ID)
	}
	return ids
}

func (r *reader) waitUnread(chat string, want ...string) {
	r.t.Helper()
	r.eventually("the unread messages", func() bool { return slices.Equal(r.unread(chat), want) })
}

// write makes a phone write to the account or to a group, and waits until the message is unread there and on the account's phone.
func (r *reader) write(from, chat string) string {
	r.t.Helper()
	id, err := r.emu.Write(from, phone.SendRequest{To: chat, Text: "hola"})
	r.must(err)
	r.waitShown(mine, id)
	r.eventually("the message", func() bool { return slices.Contains(r.unread(chat), id) })
	return id
}

// waitReceipt waits until the account has sent a read receipt that begins with a message.
func (r *reader) waitReceipt(id string) {
	r.t.Helper()
	r.eventually("the receipt for "+id, func() bool {
		return slices.ContainsFunc(r.emu.Events(0), func(e referee.Event) bool {
			return e.Kind == referee.KindReceipt && e.Detail == "read" && e.ID == id
		})
	})
}

func TestReadingOnThePhoneResetsUnread(t *testing.T) {
	t.Parallel()
	r := newReader(t).link()
	group, err := r.emu.AddGroup("Family", []string{friend, mine})
	r.must(err)
	for _, chat := range []string{mine, group} {
		for _, kind := range []string{"read", "read-self"} {
			_, second, third := r.write(friend, chat), r.write(friend, chat), r.write(friend, chat)
			r.must(r.emu.Read(mine, phone.ReadRequest{IDs: []string{second}, Type: kind}))
			r.waitUnread(chat, third)
		}
	}
}

func TestMarkingAChatOnThePhoneResetsUnread(t *testing.T) {
	t.Parallel()
	r := newReader(t).link()
	r.write(friend, mine)
	r.must(r.emu.MarkChat(mine, phone.ChatMark{To: friend}))
	r.waitUnread(mine)
}

func TestMarkingAWholeGroupSendsAReceiptToEachAuthor(t *testing.T) {
	t.Parallel()
	r := newReader(t).link()
	other := addPhone(t, r.fixture, "5491100000003")
	group, err := r.emu.AddGroup("Family", []string{friend, mine, other})
	r.must(err)
	first, second := r.write(friend, group), r.write(other, group)
	_, err = r.emu.ChangeGroup(group, server.GroupChange{Announce: new(true)}) // the account may still read
	r.must(err)
	r.must(r.session.Do(t.Context(), &account.MarkRead{Chat: group}))
	r.waitUnread(group)
	r.waitReceipt(first)
	r.waitReceipt(second)

	r.write(friend, group)
	_, err = r.emu.ChangeGroup(group, server.GroupChange{Remove: []string{mine}})
	r.must(err)
	r.must(r.session.Do(t.Context(), &account.MarkRead{Chat: group}))
	r.waitUnread(group)
}

func TestMessagesStayReadWhenMarkReadIsTurnedOff(t *testing.T) {
	t.Parallel()
	r := newReader(t).link()
	r.changeSettings(func(set *account.Settings) { set.MarkRead = true })
	r.waitReceipt(r.write(friend, mine))
	r.changeSettings(func(set *account.Settings) { set.MarkRead = false })
	r.waitUnread(mine)
}

func TestHistoryBringsUnreadCountsAndSubjects(t *testing.T) {
	t.Parallel()
	r := newReader(t)
	group, err := r.emu.AddGroup("Family", []string{friend, mine})
	r.must(err)
	var ids []string
	for _, chat := range []string{group, mine} {
		id, err := r.emu.Write(friend, phone.SendRequest{To: chat, Text: "before the link"})
		r.must(err)
		ids = append(ids, r.waitShown(mine, id).ID)
	}
	r.must(r.emu.Read(mine, phone.ReadRequest{IDs: ids[:1]}))
	r.link().changeSettings(func(set *account.Settings) { set.History = account.HistoryRecent })
	r.must(r.emu.SaveContacts(mine, []phone.AddressBookEntry{{Number: friend, Name: "Ana"}})) // starts the phone's first sync

	r.eventually("the subject", func() bool {
		subject, _, err := r.stored.Chats.Subject(t.Context(), group)
		return err == nil && subject == "Family"
	})
	r.waitUnread(mine, ids[1])
	r.waitUnread(group)
}
