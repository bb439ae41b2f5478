package session

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/store/storetest"
)

func oldText(id, text string, at time.Time) *waWeb.WebMessageInfo {
	return &waWeb.WebMessageInfo{
		Key: &waCommon.MessageKey{ID: &id}, Message: &waE2E.Message{Conversation: &text}, MessageTimestamp: new(uint64(at.Unix())),
	}
}

// oldChat returns the history of the chat with a number. The latest message comes first.
func oldChat(number string, messages ...*waWeb.WebMessageInfo) *waHistorySync.Conversation {
	chat := &waHistorySync.Conversation{ID: new(number + "@s.whatsapp.net")}
	for _, m := range messages {
		chat.Messages = append(chat.Messages, &waHistorySync.HistorySyncMsg{Message: m})
	}
	return chat
}

// shareRecent makes the phone send a chunk of recent history. progress is a percentage.
func (fx *fixture) shareRecent(progress uint32, list ...*waHistorySync.Conversation) {
	fx.t.Helper()
	fx.recentChunks++
	fx.must(fx.emu.ShareHistory(mine, &waHistorySync.HistorySync{
		SyncType: waHistorySync.HistorySync_RECENT.Enum(), ChunkOrder: new(fx.recentChunks), Progress: &progress, Conversations: list,
	}))
}

// awaitImport waits until the chunks that the phone has sent are imported.
func (fx *fixture) awaitImport(acct *fakeAccount) {
	fx.t.Helper()
	fx.receiveMessage(acct, friend, phone.SendRequest{To: mine, Text: "arrives after the announcements"})
	fx.eventually("the import", func() bool { return !acct.HasChunks() })
}

// importingTenant returns an account on the real store that imports history.
func (fx *fixture) importingTenant() tenant {
	ours, _ := fx.twoTenants()
	_, err := ours.db.Settings.ChangeSettings(fx.t.Context(), ours.cliente, func(set *account.Settings) error {
		set.History = account.HistoryRecent
		return nil
	})
	fx.must(err)
	fx.must(ours.ReadSettings(fx.t.Context()))
	return ours
}

// waitInChat waits until the messages of the chat with a number contain each text.
func (a tenant) waitInChat(number string, texts ...string) {
	a.w.t.Helper()
	for _, text := range texts {
		a.w.eventually(text, func() bool {
			list, _, err := storetest.ChatReader(a.db).Messages(a.w.t.Context(), a.cliente, []string{number + "@s.whatsapp.net"}, "", 10)
			return err == nil && strings.Contains(fmt.Sprintf("%s", list), text)
		})
	}
}

func TestImportedHistoryHasNoGaps(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.settings.History = account.HistoryRecent
	s := fx.pair(acct)
	now := time.Now()
	var all []*waWeb.WebMessageInfo
	for i := range 2110 {
		all = append(all, oldText(fmt.Sprint("OLD", i), "hola", now.Add(-time.Duration(i/30)*time.Second)))
	}

	fx.shareRecent(50, oldChat(friend, all[:2100]...))
	fx.awaitImport(acct)
	awaitFetches(t, s)
	stopNow(t, s)
	fx.waitState(fx.start(acct), account.Ready)
	fx.shareRecent(100, oldChat(friend, all[2100:]...), oldChat(neighbor, oldText("OTHER", "hola", now.Add(-time.Hour))))
	fx.awaitImport(acct)

	acct.update(func() {
		for i, m := range all {
			if _, ok := acct.incoming[m.Key.GetID()]; ok != (i < 2000) {
				t.Fatalf("message %d: imported is %v, want only the latest 2,000", i, ok)
			}
		}
		if _, ok := acct.incoming["OTHER"]; !ok {
			t.Error("another chat was cut too")
		}
	})
}

func TestImportedMessagesKeepTheirState(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	ours := fx.importingTenant()
	at := time.Now().Add(-time.Hour)
	yes := sha256.Sum256([]byte("Yes"))
	poll := oldText("POLL", "", at)
	poll.Key.FromMe = new(true)
	poll.Status = waWeb.WebMessageInfo_READ.Enum()
	poll.Message = &waE2E.Message{PollCreationMessage: &waE2E.PollCreationMessage{
		Name: new("Lunch?"), Options: []*waE2E.PollCreationMessage_Option{{OptionName: new("Yes")}, {OptionName: new("No")}},
	}}
	poll.Reactions = []*waWeb.Reaction{{Key: &waCommon.MessageKey{ID: new("R")}, Text: new("👍")}}
	poll.PollUpdates = []*waWeb.PollUpdate{
		{PollUpdateMessageKey: &waCommon.MessageKey{ID: new("V")}, Vote: &waE2E.PollVoteMessage{SelectedOptions: [][]byte{yes[:]}}},
	}

	fx.shareRecent(100, oldChat(neighbor, poll, oldText("TEXT", "hola", at)))
	ours.waitInChat(neighbor, `"from_me":false,"emoji":"👍"`, `"ack_name":"READ"`, `"from_me":false,"options":["Yes"]`)

	fx.must(fx.emu.ShareHistory(mine, &waHistorySync.HistorySync{
		SyncType:  waHistorySync.HistorySync_PUSH_NAME.Enum(),
		Pushnames: []*waHistorySync.Pushname{{ID: new(neighbor + "@s.whatsapp.net"), Pushname: new("Nora")}},
	}))
	ours.waitInChat(neighbor, `"name":"Nora"`)
}

func TestBroadcastIsInTheChatOfEachRecipient(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	ours := fx.importingTenant()
	ours.receive(friend, phone.SendRequest{Text: "Please cancel"})
	live := textFromFriend("LIVE", "")
	live.Message = &waE2E.Message{ImageMessage: &waE2E.ImageMessage{Caption: new("New offer"), DirectPath: new("/v/offer")}}
	live.Info.MessageSource = types.MessageSource{
		Chat: types.NewJID("7", types.BroadcastServer), Sender: types.NewJID(mine, types.DefaultUserServer), IsFromMe: true, IsGroup: true,
		BroadcastRecipients: []types.BroadcastRecipient{
			{PN: types.NewJID(friend, types.DefaultUserServer)}, {PN: types.NewJID(neighbor, types.DefaultUserServer)},
		},
	}
	old := oldText("OLD", "Old offer", time.Now().Add(-time.Hour))
	old.Key.FromMe = new(true)
	old.Broadcast = new(true)

	ours.handleEvent(ours.conn.Current().Client, live)
	fx.shareRecent(100, oldChat(friend, old), oldChat(neighbor, old))

	ours.waitInChat(friend, "New offer", "Old offer")
	ours.waitInChat(neighbor, "New offer", "Old offer")
	if unread, _, err := storetest.ChatReader(ours.db).Chats(t.Context(), ours.cliente, chats.Filter{Unread: true}, "", 10); len(unread) != 1 {
		t.Errorf("got %d unread chats, want 1: %v", len(unread), err)
	}
	for number, want := range map[string]bool{friend: true, neighbor: true, mine: false} {
		if _, ok, err := ours.db.Events.File(t.Context(), ours.cliente, "LIVE", "", number+"@s.whatsapp.net"); ok != want {
			t.Errorf("the file in the chat with %s: got %v, %v; want %v", number, ok, err, want)
		}
	}
}

func TestUnreadableMessageIsInItsChat(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	ours, _ := fx.twoTenants()
	ours.handleEvent(ours.conn.Current().Client, &events.UndecryptableMessage{Info: textFromFriend("A", "").Info})
	ours.waitInChat(friend, "cannot be decrypted")

	forward := account.Message{To: friend, Forward: &account.Forward{Chat: friend, Of: account.Reference{ID: "A"}}}
	if _, err := fx.trySend(ours.Session, "forward", forward); !errors.Is(err, account.ErrInvalidMessage) {
		t.Errorf("forwarding: got %v, want %v", err, account.ErrInvalidMessage)
	}
	err := ours.Do(t.Context(), &account.RecoverMessage{Chat: friend, Sender: mine, ID: "A", Key: "recover"})
	if !errors.Is(err, account.ErrNoSuchMessage) {
		t.Errorf("recovering with the wrong sender: got %v, want %v", err, account.ErrNoSuchMessage)
	}
}
