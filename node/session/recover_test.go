package session

import (
	"crypto/sha256"
	"errors"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
)

func (fx *phoneFixture) recoverMessage(key, chat, sender, id string) (*account.RecoverMessage, error) {
	c := &account.RecoverMessage{Chat: chat, Sender: sender, ID: id, Key: key, BodyHash: sha256.Sum256([]byte(chat + sender + id))}
	return c, fx.s.Do(fx.t.Context(), c)
}

// receiveUnreadable makes friend write a message that the account can't read, and whose automatic request the phone misses.
func (fx *phoneFixture) receiveUnreadable(to string) string {
	fx.t.Helper()
	fx.ignoreRequests(true)
	id, err := fx.emu.Write(friend, phone.SendRequest{To: to, Text: "from an ad", Unreadable: phone.Unavailable})
	fx.must(err)
	fx.waitMessage(id, account.EventUndecryptable)
	fx.ignoreRequests(false)
	return id
}

// friendsMessage returns the envelope of a message from friend.
func friendsMessage(id string, age time.Duration) types.MessageInfo {
	lid := types.NewJID(server.LIDOf(friend), types.HiddenUserServer)
	return types.MessageInfo{ID: id, Timestamp: time.Now().Add(-age), MessageSource: types.MessageSource{Chat: lid, Sender: lid}}
}

func TestPhoneSuppliesUnavailableMessageAutomatically(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	id, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Text: "from an ad", Unreadable: phone.Unavailable})
	fx.must(err)
	if m := fx.waitMessage(id, account.EventMessage); *m.Text != "from an ad" || m.Name == nil || *m.Phone != friend || m.History {
		t.Errorf("got %+v, want a live message with the sender's name and number", m)
	}
}

func TestUnreadableMessageIsRecovered(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	id := fx.receiveUnreadable(mine)
	_, err := fx.recoverMessage("1", friend, "", id)
	fx.must(err)
	if m := fx.waitMessage(id, account.EventMessage); *m.Text != "from an ad" || m.Name == nil {
		t.Errorf("got %+v, want the text and the sender's name", m)
	}
	for range 2 {
		if retry, err := fx.recoverMessage("1", friend, "", id); err != nil || !retry.Replayed {
			t.Errorf("got %+v, %v for a retry, want a replay", retry, err)
		}
		fx.acct.interrupt("1")
	}
	if requests := fx.phoneRequests(); len(requests) != 2 {
		t.Errorf("got the requests %+v, want the automatic one and one more", requests)
	}
}

func TestOnlyRecentUnreadableMessagesAreRecovered(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	readable, client := fx.receiveText("hello"), fx.s.conn.Current().Client
	for _, e := range []*events.UndecryptableMessage{
		{Info: friendsMessage("OLD", 15*24*time.Hour)},
		{Info: friendsMessage("ONCE", 0), IsUnavailable: true, UnavailableType: events.UnavailableTypeViewOnce},
		{Info: friendsMessage("BOT", 0), IsUnavailable: true, UnavailableType: "bot_unavailable_fanout"},
		{Info: friendsMessage("HOSTED", 0), IsUnavailable: true, UnavailableType: "hosted_unavailable_fanout"},
	} {
		fx.s.handleEvent(client, e)
	}
	for id, want := range map[string]error{
		"UNKNOWN": account.ErrNoSuchMessage, readable: account.ErrMessageReadable, "OLD": account.ErrRecoveryClosed,
		"ONCE": account.ErrNotRecoverable, "BOT": account.ErrNotRecoverable, "HOSTED": account.ErrNotRecoverable,
	} {
		if _, err := fx.recoverMessage(id, friend, "", id); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", id, err, want)
		}
	}
	if requests := fx.phoneRequests(); len(requests) != 0 {
		t.Errorf("the phone got %+v", requests)
	}
}

// A text that was written before a question isn't its answer, however late it arrives.
func TestLateCopyIsOfflineAndChoosesNothing(t *testing.T) {
	t.Parallel()
	fx := newPhoneFixture(t, account.Settings{})
	question := keyedText("q", "Which?")
	question.Choices = &account.Choices{Kind: account.ButtonChoices, Options: []account.Option{{ID: "a", Title: "A"}}}
	fx.mustSend(fx.s, "question", question)
	for id, late := range map[string]bool{"LATE": true, "PROMPT": false} {
		age := -time.Hour // stays recent however slowly the test runs
		if late {
			age = time.Hour
		}
		e := &events.Message{Info: friendsMessage(id, age), RawMessage: &waE2E.Message{Conversation: new("1")}, UnavailableRequestID: "R"}
		fx.s.handleEvent(fx.s.conn.Current().Client, e.UnwrapRaw())
		if m := fx.waitMessage(id, account.EventMessage); late && !m.Offline || late != (m.Choice == nil) {
			t.Errorf("%s: got offline %v and the choice %v", id, m.Offline, m.Choice)
		}
	}
}
