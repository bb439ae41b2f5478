package chats

import (
	"encoding/json"
	"slices"

	"session-manager/node/account"
)

// messageState holds the fields that are added to the payload of a message.
type messageState struct {
	Origin    account.Origin `json:"origin,omitempty"` // only if the payload lacks it
	Edited    *edit          `json:"edited"`
	Revoked   *revoke        `json:"revoked"`
	Reactions []reaction     `json:"reactions"`
	Votes     []vote         `json:"poll_votes,omitempty"`
	Ack       *account.Ack   `json:"ack"` // nil for an incoming message
	AckName   *string        `json:"ack_name"`

	Error *account.Rejection `json:"error,omitempty"`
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

type vote struct {
	From    string   `json:"from"`
	FromMe  bool     `json:"from_me"`
	Options []string `json:"options"`
	At      string   `json:"timestamp"`
}

// stateOf returns the state of message m. Its changes are ordered newest first. acks holds the delivery status of outgoing messages.
func stateOf(m *entry, changes []*entry, acks map[string]account.Ack) messageState {
	f := messageState{Reactions: []reaction{}}
	reacted := make(map[string]bool)
	voted := make(map[string]bool)
	for _, c := range changes {
		switch c.event {
		case account.EventEdited:
			if f.Edited == nil {
				f.Edited = &edit{c.Text, c.Caption, c.At}
			}
		case account.EventRevoked:
			f.Revoked = &revoke{c.From, c.At}
		case account.EventReaction:
			author := c.author()
			if !reacted[author] && c.Emoji != nil && *c.Emoji != "" {
				f.Reactions = append(f.Reactions, reaction{c.From, c.FromMe, *c.Emoji, c.At})
			}
			reacted[author] = reacted[author] || c.Emoji != nil // nil: the reaction was unreadable
		case account.EventVote:
			author := c.author()
			if !voted[author] && len(c.Options) > 0 {
				f.Votes = append(f.Votes, vote{c.From, c.FromMe, c.Options, c.At})
			}
			voted[author] = voted[author] || c.Options != nil
		}
	}
	if m.FromMe {
		ack, ok := acks[m.ID]
		if !ok && m.Source != "api" { // a message sent from the phone has already passed through WhatsApp's server
			ack = account.AckServer
		}
		if m.History {
			ack = max(ack, m.HistoryAck)
		}
		f.Ack, f.AckName = &ack, new(ack.String())
		f.Origin = missingOrigin(m)
	}
	return f
}

// missingOrigin returns the origin of an outgoing message that an older release has stored without one, and "" for any other.
func missingOrigin(m *entry) account.Origin {
	switch {
	case m.Origin != "":
		return ""
	case m.OutboxID != "":
		return account.OriginOutbox
	case m.Source == "api":
		return account.OriginAPI
	}
	return account.OriginPhone
}

// appendTo returns a copy of a message's payload, extended by the state.
func (s messageState) appendTo(payload []byte) json.RawMessage {
	text, err := json.Marshal(s)
	if err != nil {
		panic(err) // all of its fields can be marshaled
	}
	return slices.Concat(payload[:len(payload)-1], []byte{','}, text[1:]) // both are non-empty JSON objects
}
