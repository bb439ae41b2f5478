package session

import (
	"context"
	"encoding/json"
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
)

// seal encrypts m with the secret of the message that it refers to, like whatsmeow's msgsecret.go.
func seal(t *testing.T, secret []byte, about string, by types.JID, use string, m proto.Message) (sealed, iv []byte) {
	t.Helper()
	plain, err := proto.Marshal(m)
	if err != nil {
		t.Fatal(err)
	}
	sender := by.ToNonAD().String()
	key := hkdfutil.SHA256(secret, nil, []byte(about+sender+sender+use), 32)
	iv = make([]byte, 12)
	sealed, err = gcmutil.Encrypt(key, iv, plain, nil)
	if err != nil {
		t.Fatal(err)
	}
	return sealed, iv
}

// A change to a message is stored before it is acknowledged, with its kind and the ID of that message.
func TestFaultA5EditsRevokesReactions(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	ctx := context.Background()
	contact := types.NewJID(friend, types.DefaultUserServer)
	secret := make([]byte, 32)
	if err := s.client.Store.MsgSecrets.PutMessageSecret(ctx, contact, contact, "ORIGINAL", secret); err != nil {
		t.Fatal(err)
	}
	key := &waCommon.MessageKey{ID: proto.String("ORIGINAL"), RemoteJID: proto.String(contact.String())}
	unknown := &waCommon.MessageKey{ID: proto.String("NEVER SEEN"), RemoteJID: proto.String(contact.String())}
	words := &waE2E.Message{Conversation: proto.String("better")}
	protocol := func(kind waE2E.ProtocolMessage_Type, about *waCommon.MessageKey, words *waE2E.Message) *waE2E.Message {
		return &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{Type: kind.Enum(), Key: about, EditedMessage: words}}
	}
	edit := protocol(waE2E.ProtocolMessage_MESSAGE_EDIT, key, words)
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
		message           *waE2E.Message
		event, about, has string // has: the text or the emoji
	}{
		"plain":    {words, account.EventMessage, "", "better"},
		"edit":     {edit, account.EventEdited, "ORIGINAL", "better"},
		"wrapped":  {&waE2E.Message{EditedMessage: &waE2E.FutureProofMessage{Message: edit}}, account.EventEdited, "ORIGINAL", "better"},
		"keyless":  {&waE2E.Message{EditedMessage: &waE2E.FutureProofMessage{Message: words}}, account.EventEdited, "keyless", "better"},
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
		if !s.handle(s.client, e.UnwrapRaw()) {
			t.Errorf("%s is not acknowledged", id)
		}
		m.mu.Lock()
		in, stored := m.incoming[id]
		m.mu.Unlock()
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
		about, has := "", ""
		if p.RefersTo != nil {
			about = p.RefersTo.ID
		}
		for _, text := range []*string{p.Text, p.Emoji} {
			if text != nil {
				has += *text
			}
		}
		if p.ID != id || about != c.about || has != c.has || *p.Phone != friend || *p.LID != "9@lid" {
			t.Errorf("%s: %s", id, in.JSON)
		}
	}
}

// A message that can't be decrypted is stored as such, unless apps hide it too.
func TestFaultA4UndecryptableIsStored(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	from := types.NewJID(friend, types.DefaultUserServer)
	info := types.MessageInfo{ID: "X", MessageSource: types.MessageSource{Chat: from, Sender: from}}
	hidden := info
	hidden.ID = "hidden"
	s.handle(s.client, &events.UndecryptableMessage{Info: info})
	s.handle(s.client, &events.UndecryptableMessage{Info: hidden, DecryptFailMode: events.DecryptFailHide})
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.incoming) != 1 || m.incoming["X"].Event != account.Undecryptable {
		t.Errorf("stored %+v", m.incoming)
	}
}

// An event that the database refuses is acknowledged, because it would be refused every time.
func TestFaultB2RefusedIsAcknowledged(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	m.mu.Lock()
	m.refuse = true
	m.mu.Unlock()
	logins := w.emu.Devices()[0].Logins
	if _, err := w.emu.SendMessage(friend, mine, "refused"); err != nil {
		t.Fatal(err)
	}
	w.eventually("the message to be refused", func() bool { m.mu.Lock(); defer m.mu.Unlock(); return m.puts == 1 })
	from := types.NewJID(friend, types.DefaultUserServer)
	another := &events.Message{RawMessage: &waE2E.Message{Conversation: proto.String("refused")},
		Info: types.MessageInfo{ID: "X", Timestamp: time.Now(), MessageSource: types.MessageSource{Chat: from, Sender: from}}}
	if !s.handle(s.client, another.UnwrapRaw()) {
		t.Error("it is not acknowledged, and would come again")
	}
	if _, err := s.Send(context.Background(), message("k", "still there")); err != nil {
		t.Error(err)
	}
	if now := w.emu.Devices()[0].Logins; now != logins {
		t.Errorf("%d logins", now-logins)
	}
}
