package session

import (
	"slices"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"go.mau.fi/whatsmeow/util/gcmutil"
	"go.mau.fi/whatsmeow/util/hkdfutil"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// ownCopy waits until the account's phone has its copy of a sent message.
func (w *world) ownCopy(id string) (found phone.SentCopy) {
	w.t.Helper()
	w.eventually("the own phone's copy of "+id, func() bool {
		sent, _ := w.emu.Sent(mine)
		at := slices.IndexFunc(sent, func(c phone.SentCopy) bool { return c.ID == id })
		if at >= 0 {
			found = sent[at]
		}
		return at >= 0
	})
	return found
}

// storedSecrets returns the number of rows that hold the secret of a message.
func (m *memory) storedSecrets(t *testing.T, id string) (n int) {
	t.Helper()
	if err := m.db.QueryRow("SELECT count(*) FROM whatsmeow_message_secrets WHERE message_id = $1", id).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}

// Messages carry a reporting token that the recipient can verify. Only the secret of a poll costs a write.
func TestMessagesHaveReportingTokens(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	for key, c := range map[string]struct {
		message account.Message
		stored  int
	}{
		"text":     {account.Message{To: friend, Text: "hola"}, 0},
		"group":    {account.Message{To: w.ofTwo(), Text: "hola"}, 0},
		"location": {account.Message{To: friend, Location: &account.Location{Latitude: 1, Longitude: 2}}, 0},
		"poll":     {account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}}}, 1},
	} {
		id := w.kind(s, key, c.message)
		if got := w.shown(friend, id); !got.Reportable || got.Problem != "" {
			t.Errorf("%s: reportable is %v, the problem is %q", key, got.Reportable, got.Problem)
		}
		if problem := w.ownCopy(id).Problem; problem != "" {
			t.Errorf("%s: the own phone has the problem %q", key, problem)
		}
		if n := m.storedSecrets(t, id); n != c.stored {
			t.Errorf("%s: %d secrets are stored, want %d", key, n, c.stored)
		}
	}
}

// The next owner repeats a send with the same secret, and reads an edit that the phone encrypts with the secret of the first copy.
func TestARepeatedSendKeepsItsSecret(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	text := account.Message{To: friend, Text: "hola"}
	id := w.kind(s, "key", text)
	w.shown(friend, id)
	w.ownCopy(id)
	stopNow(t, s)
	m.mu.Lock()
	unacknowledged := m.sends["key"]
	unacknowledged.Done = false
	m.sends["key"] = unacknowledged
	m.mu.Unlock()

	s = w.start(m)
	w.waitFor(s, account.Ready)
	w.kind(s, "key", text)
	w.eventually("the second copy", func() bool { return w.shown(friend, id).Copies == 2 })
	if problem := w.shown(friend, id).Problem; problem != "" {
		t.Error(problem)
	}
	w.checkEncryptedEdit(m, id)
}

// checkEncryptedEdit makes the account's phone edit a sent message, and checks that the event has the new text.
func (w *world) checkEncryptedEdit(m *memory, id string) {
	w.t.Helper()
	edit, err := w.emu.Edit(mine, phone.Writing{To: friend, ID: id, Sender: mine, Text: "corrected", Encrypted: true})
	if err != nil {
		w.t.Fatal(err)
	}
	var event account.Incoming
	w.eventually("the edit", func() (ok bool) {
		m.mu.Lock()
		defer m.mu.Unlock()
		event, ok = m.incoming[edit]
		return ok
	})
	if !strings.Contains(string(event.JSON), "corrected") {
		w.t.Errorf("the edit was not decrypted: %s", event.JSON)
	}
}

// A copy that the next owner sends after a retry receipt has the message's secret, in the place where its recipient reads it.
func TestACopyAfterARetryReceiptKeepsItsSecret(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	w.ownCopy(w.kind(s, "first", account.Message{To: friend, Text: "starts the Signal session"}))
	answer, err := w.emu.SendMessage(mine, friend, "confirms the Signal session")
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("the answer", func() bool { m.mu.Lock(); defer m.mu.Unlock(); _, ok := m.incoming[answer]; return ok })
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Away, Number: mine}); err != nil {
		t.Fatal(err)
	}
	id := w.kind(s, "second", account.Message{To: friend, Text: "hola"})
	stopNow(t, s)
	if err := w.emu.ForgetSessions(mine); err != nil {
		t.Fatal(err)
	}
	w.waitFor(w.start(m), account.Ready)
	w.emu.ClearFaults()
	if problem := w.ownCopy(id).Problem; problem != "" {
		t.Error(problem)
	}
	w.eventually("the retry receipt", func() bool { return w.counted("session_manager_retries_total") > 0 })
	w.checkEncryptedEdit(m, id)
}

// Encrypted reactions and comments to a sent message are readable, whichever of the account's addresses they use.
func TestEncryptedRepliesToSentMessagesAreReadable(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	name := w.ofTwo()
	id := w.kind(s, "announcement", account.Message{To: name, Text: "hola"})
	group, err := types.ParseJID(name)
	if err != nil {
		t.Fatal(err)
	}
	_, kept, err := s.client.Store.EventBuffer.GetOutgoingEvent(t.Context(), group, types.EmptyJID, id)
	var sent waE2E.Message
	if err != nil || proto.Unmarshal(kept, &sent) != nil {
		t.Fatalf("the sent message was not kept: %v", err)
	}
	member, iv := types.NewJID("9", types.HiddenUserServer), make([]byte, 12)
	addresses := []types.JID{s.client.Store.GetJID().ToNonAD(), s.client.Store.GetLID().ToNonAD()}
	for _, named := range addresses {
		for _, inKey := range addresses {
			encrypt := func(use string, m proto.Message) []byte {
				plain, _ := proto.Marshal(m)
				key := hkdfutil.SHA256(sent.GetMessageContextInfo().GetMessageSecret(), nil, []byte(id+inKey.String()+member.String()+use), 32)
				encrypted, err := gcmutil.Encrypt(key, iv, plain, nil)
				if err != nil {
					t.Fatal(err)
				}
				return encrypted
			}
			target := &waCommon.MessageKey{ID: &id, RemoteJID: &name, Participant: new(named.String())}
			e := &events.Message{Info: types.MessageInfo{MessageSource: types.MessageSource{Chat: group, Sender: member, IsGroup: true}}}
			e.Message = &waE2E.Message{
				EncReactionMessage: &waE2E.EncReactionMessage{
					TargetMessageKey: target, EncIV: iv, EncPayload: encrypt("Enc Reaction", &waE2E.ReactionMessage{Text: new("👍")})},
				EncCommentMessage: &waE2E.EncCommentMessage{
					TargetMessageKey: target, EncIV: iv, EncPayload: encrypt("Enc Comment", &waE2E.Message{Conversation: new("bien")})},
			}
			if reaction, err := s.client.DecryptReaction(t.Context(), e); err != nil || reaction.GetText() != "👍" {
				t.Errorf("a reaction to %s with a key for %s: %v, %v", named, inKey, reaction, err)
			}
			if comment, err := s.client.DecryptComment(t.Context(), e); err != nil || comment.GetConversation() != "bien" {
				t.Errorf("a comment to %s with a key for %s: %v, %v", named, inKey, comment, err)
			}
		}
	}
	if secret, _, err := s.client.Store.MsgSecrets.GetMessageSecret(t.Context(), group, member, id); secret != nil || err != nil {
		t.Errorf("another member's message with the same ID has the secret %x: %v", secret, err)
	}
}
