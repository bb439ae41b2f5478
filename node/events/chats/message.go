package chats

import (
	"encoding/json"

	"session-manager/node/account"
)

// message is a message with its later changes.
type message struct {
	*entry
	changes []*entry // edits, revocations and reactions, newest first
}

// messageState holds the fields that are added to the payload of a message.
type messageState struct {
	Edited    *edit        `json:"edited"`
	Revoked   *revoke      `json:"revoked"`
	Reactions []reaction   `json:"reactions"`
	Ack       *account.Ack `json:"ack"` // nil for an incoming message
	AckName   *string      `json:"ack_name"`
}

type edit struct {
	Text    *string `json:"text"`
	Caption *string `json:"caption"`
	At      string  `json:"timestamp"`
}

type revoke struct {
	From string `json:"from"`
	At   string `json:"timestamp"`
}

type reaction struct {
	From   string `json:"from"`
	FromMe bool   `json:"from_me"`
	Emoji  string `json:"emoji"`
	At     string `json:"timestamp"`
}

// state returns the result of applying the message's changes.
func (m *message) state() messageState {
	f := messageState{Reactions: []reaction{}}
	reacted := make(map[string]bool)
	for _, c := range m.changes {
		switch c.event {
		case account.EventEdited:
			if f.Edited == nil {
				f.Edited = &edit{c.Text, c.Caption, c.At}
			}
		case account.EventRevoked:
			f.Revoked = &revoke{c.From, c.At}
		case account.EventReaction:
			author := c.From
			if c.LID != nil && !c.FromMe {
				author = *c.LID // the LID stays the same when a phone number becomes known
			}
			if !reacted[author] && c.Emoji != nil && *c.Emoji != "" {
				f.Reactions = append(f.Reactions, reaction{c.From, c.FromMe, *c.Emoji, c.At})
			}
			reacted[author] = reacted[author] || c.Emoji != nil // nil: the reaction was unreadable
		}
	}
	return f
}

// render returns the payload extended by the message's state. acks holds the delivery status of outgoing messages.
func (m *message) render(acks map[string]account.Ack) json.RawMessage {
	f := m.state()
	if m.FromMe {
		ack, ok := acks[m.ID]
		if !ok && m.Source != "api" { // a message sent from the phone has already passed through WhatsApp's server
			ack = account.AckServer
		}
		name := ack.String()
		f.Ack, f.AckName = &ack, &name
	}
	text, err := json.Marshal(f)
	if err != nil {
		panic(err) // all of its fields can be marshaled
	}
	whole := append([]byte(nil), m.payload[:len(m.payload)-1]...) // both are non-empty JSON objects
	return append(append(whole, ','), text[1:]...)
}

// changes holds the changes whose message hasn't been read yet, by message ID, newest first.
type changes map[string][]*entry

func (c changes) add(e *entry) {
	if e.RefersTo != nil {
		c[e.RefersTo.ID] = append(c[e.RefersTo.ID], e)
	}
}

// take removes the changes that apply to e and returns them with the message.
func (c changes) take(e *entry) *message {
	m := &message{entry: e}
	var others []*entry
	for _, change := range c[e.ID] {
		if change.targets(e) {
			m.changes = append(m.changes, change)
		} else {
			others = append(others, change)
		}
	}
	if c[e.ID] = others; others == nil {
		delete(c, e.ID)
	}
	return m
}

func (c changes) sequences() (list []int64) {
	for _, pending := range c {
		for _, e := range pending {
			list = append(list, e.sequence)
		}
	}
	return list
}
