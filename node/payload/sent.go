package payload

import (
	"cmp"
	"crypto/sha256"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// Sent returns the name and the payload of the event for a message that a caller sends. Both are empty if the message has no event. That
// is the case for the message that announces an album: as with a received album, each item has its own event.
func Sent(
	id string, chat types.JID, m *waE2E.Message, at time.Time, people People, annotations account.Annotations,
) (event string, payload []byte) {
	p := NewMessage(&types.MessageInfo{
		MessageSource: types.MessageSource{Chat: chat, Sender: people.Own, IsFromMe: true}, ID: id, Timestamp: at,
	}, people, false)
	event = account.EventSent
	if text := m.GetConversation(); text != "" { // a shortcut for plain texts
		p.Type, p.Text = "text", &text
	} else {
		event = p.Describe(m, nil)
	}

	p.Source = SourceAPI
	p.Annotations = annotations
	p.Origin = cmp.Or(annotations.Origin, account.OriginAPI)
	p.SentBy = annotations.SentBy

	switch {
	case event == "":
		return "", nil
	case event == account.EventVote:
		p.describeOwnVote()
	case p.ViewOnce && p.Media != nil: // the file is not kept
		p.Media.URL, p.Media.Thumbnail = nil, false
	case p.Type == kinds["interactiveMessage"].typ:
		p.removeButtons()
	}
	return event, p.JSON()
}

// describeOwnVote sets the fields that a received vote has.
func (m *Message) describeOwnVote() {
	hashes := [][]byte{}
	for _, name := range m.VotedFor {
		hash := sha256.Sum256([]byte(name))
		hashes = append(hashes, hash[:])
	}
	m.Vote(hashes)
	m.Options = append([]string{}, m.VotedFor...) // an empty list, not null, for a withdrawn vote
}

// removeButtons describes a message with native buttons as the text or file that it would be without them. The event is stored before
// it is known whether WhatsApp accepts the buttons, and its choices list them anyway.
func (c *Content) removeButtons() {
	c.Type, c.Buttons = "text", nil
	if c.Media != nil {
		c.Type, c.Media.Type = c.Media.Type, ""
	}
}
