package history

import (
	"go.mau.fi/whatsmeow/proto/waWeb"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"
)

// message reads an entry of a chat, with the message in it. secrets counts those taken from the chat.
func (t Taker) message(f *fields, id string, secrets *int) error {
	chat, err := types.ParseJID(id)
	if err != nil || chat.User == "" { // the message could never be looked up
		return nil
	}
	return f.each(func(head field) error {
		if head.number != 1 || head.size < 0 { // of HistorySyncMsg
			return nil
		}
		if t.Message == nil || head.size > maxMessage {
			if *secrets >= maxSecrets {
				return nil
			}
			return t.secret(f.within(head), chat, secrets)
		}
		content, err := f.bytes(head, maxMessage)
		if err != nil {
			return err
		}
		var m waWeb.WebMessageInfo
		if proto.Unmarshal(content, &m) != nil {
			return nil
		}
		key := m.GetKey()
		if secret := m.GetMessageSecret(); secret != nil && *secrets < maxSecrets {
			err = t.keep(chat, said{key.GetFromMe(), key.GetID(), key.GetParticipant(), m.GetParticipant(), secret}, secrets)
			if err != nil {
				return err
			}
		}
		return t.Message(chat, &m)
	})
}

// said is the secret of a message, with the fields that identify the sender.
type said struct {
	fromMe          bool
	id, author, who string
	secret          []byte
}

// secret reads only the secret of a message, not its content.
func (t Taker) secret(f *fields, chat types.JID, secrets *int) error {
	var m said
	if err := f.each(func(head field) (err error) {
		switch head.number { // of WebMessageInfo
		case 1:
			err = m.key(f.within(head))
		case 5:
			m.who, err = f.text(head, maxJID)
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
	return t.keep(chat, m, secrets)
}

// key reads a MessageKey.
func (m *said) key(f *fields) error {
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

// keep passes on a secret, with the sender that whatsmeow will look it up by.
func (t Taker) keep(chat types.JID, m said, secrets *int) error {
	sender := chat
	if m.fromMe {
		sender = t.Own
	} else if _, isPerson := person(chat.String()); !isPerson {
		var err error
		if m.author == "" {
			m.author = m.who
		}
		if sender, err = types.ParseJID(m.author); err != nil || sender.User == "" {
			return nil
		}
	}
	if m.id == "" {
		return nil
	}
	*secrets++
	return t.Secret(wastore.MessageSecretInsert{Chat: chat, Sender: sender.ToNonAD(), ID: m.id, Secret: m.secret})
}
