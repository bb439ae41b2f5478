package history

import (
	"bytes"

	"go.mau.fi/whatsmeow/proto/waWeb"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"
)

// message reads a HistorySyncMsg, one entry of a chat. secrets counts the chat's secrets that were passed on so far.
func (v Visitor) message(f *fields, id string, secrets *int) error {
	chat, err := types.ParseJID(id)
	if err != nil || chat.User == "" { // the message could never be looked up
		return nil
	}
	return f.each(func(head field) error {
		if head.number != 1 || head.size < 0 { // field 1 of HistorySyncMsg is the message
			return nil
		}
		if v.Message == nil || head.size > maxMessage {
			return v.secret(f.nested(head), chat, secrets)
		}
		content, err := f.bytes(head, maxMessage)
		if err != nil {
			return err
		}

		var m waWeb.WebMessageInfo
		if countParts(content, m.ProtoReflect().Descriptor(), maxParts) > maxParts {
			return v.secret(readFields(bytes.NewReader(content)), chat, secrets)
		}
		if proto.Unmarshal(content, &m) != nil {
			return nil
		}

		key := m.GetKey()
		if secret := m.GetMessageSecret(); secret != nil && *secrets < maxSecrets {
			err = v.emitSecret(chat, messageSecret{key.GetFromMe(), key.GetID(), key.GetParticipant(), m.GetParticipant(), secret}, secrets)
			if err != nil {
				return err
			}
		}
		return v.Message(chat, &m)
	})
}

// messageSecret is the secret of a message, with the fields that identify the sender.
type messageSecret struct {
	fromMe                  bool
	id, author, participant string
	secret                  []byte
}

// secret reads only the secret of a message, not its content.
func (v Visitor) secret(f *fields, chat types.JID, secrets *int) error {
	if *secrets >= maxSecrets {
		return nil
	}

	var m messageSecret
	if err := f.each(func(head field) (err error) {
		switch head.number { // field numbers of WebMessageInfo
		case 1:
			err = m.key(f.nested(head))
		case 5:
			m.participant, err = f.text(head, maxJID)
		case 49:
			m.secret, err = f.bytes(head, maxToken)
		}
		return err
	}); err != nil {
		return err
	}
	if m.secret == nil {
		return nil
	}
	return v.emitSecret(chat, m, secrets)
}

// key reads a MessageKey.
func (m *messageSecret) key(f *fields) error {
	return f.each(func(head field) (err error) {
		switch head.number {
		case 2:
			m.fromMe = head.value != 0
		case 3:
			m.id, err = f.text(head, maxJID)
		case 4:
			m.author, err = f.text(head, maxJID)
		}
		return err
	})
}

// emitSecret passes on a secret, with the sender that whatsmeow will look it up by.
func (v Visitor) emitSecret(chat types.JID, m messageSecret, secrets *int) error {
	sender := chat
	if m.fromMe {
		sender = v.Own
	} else if _, isPerson := parsePerson(chat.String()); !isPerson {
		var err error
		if m.author == "" {
			m.author = m.participant
		}
		if sender, err = types.ParseJID(m.author); err != nil || sender.User == "" {
			return nil
		}
	}
	if m.id == "" || max(len(m.id), len(m.author)) > maxJID || len(m.secret) > maxToken {
		return nil
	}
	*secrets++
	return v.Secret(wastore.MessageSecretInsert{Chat: chat, Sender: sender.ToNonAD(), ID: m.id, Secret: m.secret})
}
