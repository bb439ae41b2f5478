package session

import (
	"context"
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"go.mau.fi/whatsmeow/util/gcmutil"
	"go.mau.fi/whatsmeow/util/hkdfutil"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/lifecycle"
)

// seal encrypts m with the secret of the message that it refers to, like whatsmeow's msgsecret.go.
func seal(t *testing.T, secret []byte, target string, by types.JID, use string, m proto.Message) (sealed, iv []byte) {
	t.Helper()
	plain, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	sender := by.ToNonAD().String()
	key := hkdfutil.SHA256(secret, nil, []byte(target+sender+sender+use), 32)
	iv = make([]byte, 12)
	sealed, err = gcmutil.Encrypt(key, iv, plain, nil)
	if err != nil {
		t.Fatal(err)
	}
	return sealed, iv
}

// A change to a message is stored before it is acknowledged, with its type and the ID of the target message.
func TestIncomingChangesAreStored(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	ctx := context.Background()
	contact := types.NewJID(friend, types.DefaultUserServer)
	secret := make([]byte, 32)
	if err := s.client.Store.MsgSecrets.PutMessageSecret(ctx, contact, contact, "ORIGINAL", secret); err != nil {
		t.Fatal(err)
	}
	key := &waCommon.MessageKey{ID: proto.String("ORIGINAL"), RemoteJID: proto.String(contact.String())}
	unknown := &waCommon.MessageKey{ID: proto.String("NEVER SEEN"), RemoteJID: proto.String(contact.String())}
	newText := &waE2E.Message{Conversation: proto.String("better")}
	protocol := func(kind waE2E.ProtocolMessage_Type, target *waCommon.MessageKey, newText *waE2E.Message) *waE2E.Message {
		return &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{Type: kind.Enum(), Key: target, EditedMessage: newText}}
	}
	edit := protocol(waE2E.ProtocolMessage_MESSAGE_EDIT, key, newText)
	reaction := &waE2E.ReactionMessage{Key: key, Text: proto.String("👍")}
	sealedEdit, editIV := seal(t, secret, "ORIGINAL", contact, "Message Edit", edit)
	sealedReaction, reactionIV := seal(t, secret, "ORIGINAL", contact, "Enc Reaction", reaction)
	encReaction := &waE2E.EncReactionMessage{TargetMessageKey: key, EncPayload: sealedReaction, EncIV: reactionIV}
	vote := &waE2E.PollUpdateMessage{PollCreationMessageKey: key, Vote: &waE2E.PollEncValue{}}
	sealed := func(key *waCommon.MessageKey) *waE2E.Message {
		return &waE2E.Message{SecretEncryptedMessage: &waE2E.SecretEncryptedMessage{
			SecretEncType: waE2E.SecretEncryptedMessage_MESSAGE_EDIT.Enum(), TargetMessageKey: key, EncPayload: sealedEdit, EncIV: editIV}}
	}
	for id, c := range map[string]struct {
		message                *waE2E.Message
		event, target, content string // content is the text or the emoji
	}{
		"plain":    {newText, account.EventMessage, "", "better"},
		"edit":     {edit, account.EventEdited, "ORIGINAL", "better"},
		"wrapped":  {&waE2E.Message{EditedMessage: &waE2E.FutureProofMessage{Message: edit}}, account.EventEdited, "ORIGINAL", "better"},
		"keyless":  {&waE2E.Message{EditedMessage: &waE2E.FutureProofMessage{Message: newText}}, account.EventEdited, "keyless", "better"},
		"sealed":   {sealed(key), account.EventEdited, "ORIGINAL", "better"},
		"unseen":   {sealed(unknown), account.EventEdited, "NEVER SEEN", ""},
		"revoke":   {protocol(waE2E.ProtocolMessage_REVOKE, key, nil), account.EventRevoked, "ORIGINAL", ""},
		"reaction": {&waE2E.Message{ReactionMessage: reaction}, account.EventReaction, "ORIGINAL", "👍"},
		"taken":    {&waE2E.Message{ReactionMessage: &waE2E.ReactionMessage{Key: key}}, account.EventReaction, "ORIGINAL", ""},
		"secret":   {&waE2E.Message{EncReactionMessage: encReaction}, account.EventReaction, "ORIGINAL", "👍"},
		"vote":     {&waE2E.Message{PollUpdateMessage: vote}, account.EventVote, "ORIGINAL", ""},
		"keys":     {protocol(waE2E.ProtocolMessage_APP_STATE_SYNC_KEY_SHARE, nil, nil), "", "", ""},
	} {
		e := &events.Message{RawMessage: c.message, Info: types.MessageInfo{ID: id, PushName: "Ana\x00", Timestamp: time.Unix(1, 0),
			MessageSource: types.MessageSource{Chat: contact, Sender: contact, SenderAlt: types.NewJID("9", types.HiddenUserServer)}}}
		if !s.handleEvent(s.client, e.UnwrapRaw()) {
			t.Errorf("%s is not acknowledged", id)
		}
		acct.mu.Lock()
		in, stored := acct.incoming[id]
		acct.mu.Unlock()
		if stored != (c.event != "") || in.Event != c.event {
			t.Errorf("%s: stored %v as %q, want %q", id, stored, in.Event, c.event)
			continue
		}
		if !stored {
			continue
		}
		var p payload.Message
		if err := json.Unmarshal(in.JSON, &p); err != nil {
			t.Fatal(err)
		}
		target, content := "", ""
		if p.RefersTo != nil {
			target = p.RefersTo.ID
		}
		for _, text := range []*string{p.Text, p.Emoji} {
			if text != nil {
				content += *text
			}
		}
		if p.ID != id || target != c.target || content != c.content || *p.Phone != friend || *p.LID != "9@lid" {
			t.Errorf("%s: %s", id, in.JSON)
		}
	}
}

// A message that can't be decrypted is stored as undecryptable, unless the official apps hide it.
func TestUndecryptableMessageIsStored(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	from := types.NewJID(friend, types.DefaultUserServer)
	info := types.MessageInfo{ID: "X", MessageSource: types.MessageSource{Chat: from, Sender: from}}
	hidden := info
	hidden.ID = "hidden"
	s.handleEvent(s.client, &events.UndecryptableMessage{Info: info})
	s.handleEvent(s.client, &events.UndecryptableMessage{Info: hidden, DecryptFailMode: events.DecryptFailHide})
	acct.mu.Lock()
	defer acct.mu.Unlock()
	if len(acct.incoming) != 1 || acct.incoming["X"].Event != account.EventUndecryptable {
		t.Errorf("stored %+v", acct.incoming)
	}
}

// An event that the database rejects is acknowledged, because a redelivery would be rejected too.
func TestEventRejectedByDatabaseIsAcknowledged(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	acct.mu.Lock()
	acct.rejectValues = true
	acct.mu.Unlock()
	logins := fx.emu.Devices()[0].Logins
	if _, err := fx.emu.SendMessage(friend, mine, "refused"); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the database to reject the message", func() bool { acct.mu.Lock(); defer acct.mu.Unlock(); return acct.puts == 1 })
	from := types.NewJID(friend, types.DefaultUserServer)
	another := &events.Message{RawMessage: &waE2E.Message{Conversation: proto.String("refused")},
		Info: types.MessageInfo{ID: "X", Timestamp: time.Now(), MessageSource: types.MessageSource{Chat: from, Sender: from}}}
	if !s.handleEvent(s.client, another.UnwrapRaw()) {
		t.Error("the message was not acknowledged")
	}
	if _, err := s.Send(context.Background(), keyedText("k", "still there")); err != nil {
		t.Error(err)
	}
	if now := fx.emu.Devices()[0].Logins; now != logins {
		t.Errorf("got %d more logins, want 0", now-logins)
	}
}

// A rejected ratchet update ends the connection, but isn't reported as a store failure.
func TestRejectedRatchetUpdateHasOwnErrorCode(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	for cause, code := range map[error]string{
		fmt.Errorf("the ratchet has moved on: %w", context.Canceled): lifecycle.CodeUnanswered,
		fmt.Errorf("a statement: %w", account.ErrStoreUnavailable):   account.CodeStoreUnavailable,
		fmt.Errorf("a statement: %w", account.ErrStoreFailed):        account.CodeStoreFailed,
	} {
		connCtx, cancel := context.WithCancelCause(s.conn.Context())
		cancel(cause)
		if end, ok := s.canceledEnding(connCtx).(lifecycle.Lost); !ok || end.Code != code {
			t.Errorf("%v: got %+v, want %s", cause, end, code)
		}
	}
}
