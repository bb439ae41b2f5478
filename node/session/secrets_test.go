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

// waitOwnCopy waits until the account's phone has its copy of a sent message.
func (fx *fixture) waitOwnCopy(id string) (found phone.SentCopy) {
	fx.t.Helper()
	fx.eventually("the own phone's copy of "+id, func() bool {
		sent, _ := fx.emu.Sent(mine)
		at := slices.IndexFunc(sent, func(c phone.SentCopy) bool { return c.ID == id })
		if at >= 0 {
			found = sent[at]
		}
		return at >= 0
	})
	return found
}

// storedSecrets returns the number of rows that hold the secret of a message.
func (acct *fakeAccount) storedSecrets(t *testing.T, id string) (n int) {
	t.Helper()
	if err := acct.db.QueryRow("SELECT count(*) FROM whatsmeow_message_secrets WHERE message_id = $1", id).Scan(&n); err != nil {
		t.Fatal(err)
	}
	return n
}

// Messages carry a reporting token that the recipient can verify. Only a poll's secret is stored.
func TestMessagesHaveReportingTokens(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	for key, c := range map[string]struct {
		message account.Message
		stored  int
	}{
		"text":     {account.Message{To: friend, Text: "hola"}, 0},
		"group":    {account.Message{To: fx.addFriendsGroup(), Text: "hola"}, 0},
		"location": {account.Message{To: friend, Location: &account.Location{Latitude: 1, Longitude: 2}}, 0},
		"poll":     {account.Message{To: friend, Poll: &account.Poll{Name: "When?", Options: []string{"now", "later"}}}, 1},
	} {
		id := fx.mustSend(s, key, c.message)
		if got := fx.waitShown(friend, id); !got.Reportable || got.Problem != "" {
			t.Errorf("%s: reportable is %v, the problem is %q", key, got.Reportable, got.Problem)
		}
		if problem := fx.waitOwnCopy(id).Problem; problem != "" {
			t.Errorf("%s: the own phone has the problem %q", key, problem)
		}
		if n := acct.storedSecrets(t, id); n != c.stored {
			t.Errorf("%s: %d secrets are stored, want %d", key, n, c.stored)
		}
	}
}

// The next owner repeats a send with the same secret, and reads an edit that the phone encrypts with the secret of the first copy.
func TestARepeatedSendKeepsItsSecret(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	text := account.Message{To: friend, Text: "hola"}
	id := fx.mustSend(s, "key", text)
	fx.waitShown(friend, id)
	fx.waitOwnCopy(id)
	stopNow(t, s)
	acct.mu.Lock()
	unacknowledged := acct.sends["key"]
	unacknowledged.Acked = false
	acct.sends["key"] = unacknowledged
	acct.mu.Unlock()

	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	fx.mustSend(s, "key", text)
	fx.eventually("the second copy", func() bool { return fx.waitShown(friend, id).Copies == 2 })
	if problem := fx.waitShown(friend, id).Problem; problem != "" {
		t.Error(problem)
	}
	fx.checkEncryptedEdit(acct, id)
}

// checkEncryptedEdit makes the account's phone edit a sent message, and checks that the event has the new text.
func (fx *fixture) checkEncryptedEdit(acct *fakeAccount, id string) {
	fx.t.Helper()
	edit, err := fx.emu.Edit(mine, phone.SendRequest{To: friend, ID: id, Sender: mine, Text: "corrected", Encrypted: true})
	if err != nil {
		fx.t.Fatal(err)
	}
	var event account.Incoming
	fx.eventually("the edit", func() (ok bool) {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		event, ok = acct.incoming[edit]
		return ok
	})
	if !strings.Contains(string(event.JSON), "corrected") {
		fx.t.Errorf("the edit was not decrypted: %s", event.JSON)
	}
}

// When the next owner resends a message after a retry receipt, the copy has the message's secret where the recipient
// expects it.
func TestACopyAfterARetryReceiptKeepsItsSecret(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.waitOwnCopy(fx.mustSend(s, "first", account.Message{To: friend, Text: "starts the Signal session"}))
	reply, err := fx.emu.SendMessage(mine, friend, "confirms the Signal session")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("the reply", func() bool { acct.mu.Lock(); defer acct.mu.Unlock(); _, ok := acct.incoming[reply]; return ok })
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Away, Number: mine}); err != nil {
		t.Fatal(err)
	}
	id := fx.mustSend(s, "second", account.Message{To: friend, Text: "hola"})
	stopNow(t, s)
	if err := fx.emu.ForgetSessions(mine); err != nil {
		t.Fatal(err)
	}
	fx.waitState(fx.start(acct), account.Ready)
	fx.emu.ClearFaults()
	if problem := fx.waitOwnCopy(id).Problem; problem != "" {
		t.Error(problem)
	}
	fx.eventually("the retry receipt", func() bool { return fx.counter("session_manager_retries_total") > 0 })
	fx.checkEncryptedEdit(acct, id)
}

// Encrypted reactions and comments to a sent message are readable, whichever of the account's addresses they use.
func TestEncryptedRepliesToSentMessagesAreReadable(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	name := fx.addFriendsGroup()
	id := fx.mustSend(s, "announcement", account.Message{To: name, Text: "hola"})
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
