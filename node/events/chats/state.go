package chats

import (
	"encoding/json"
	"slices"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
)

// stateFields holds the fields that are added to the payload of a message.
type stateFields struct {
	Origin    account.Origin `json:"origin,omitempty"` // only if the payload lacks it
	Edited    *edit          `json:"edited"`
	Revoked   *revoke        `json:"revoked"`
	Reactions []reaction     `json:"reactions"`
	Votes     []vote         `json:"poll_votes,omitempty"`
	Ack       *account.Ack   `json:"ack"` // nil for an incoming message
	AckName   *string        `json:"ack_name"`

	UnreadableEdit bool               `json:"unreadable_edit,omitempty"`
	Error          *account.Rejection `json:"error,omitempty"`
}

type edit struct {
	Text    *string `json:"text"`
	Caption *string `json:"caption"`
	At      string  `json:"timestamp"`

	Poll     *payload.Poll     `json:"poll,omitempty"`
	Event    *payload.Meeting  `json:"event,omitempty"`
	Location *payload.Location `json:"location,omitempty"`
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

// fieldsOf returns the API form of a message's state.
func fieldsOf(m *message.Stored, state *message.State) stateFields {
	f := stateFields{Reactions: []reaction{}, UnreadableEdit: state.UnreadableEdit}
	if e := state.Edit; e != nil {
		c := &state.Content
		f.Edited = &edit{c.Text, c.Caption, e.At, c.Poll, c.Event, c.Location}
	}
	if state.IsDeleted() {
		first := state.Deletions[len(state.Deletions)-1]
		f.Revoked = &revoke{first.From, first.At}
	}

	for _, r := range state.Reactions {
		f.Reactions = append(f.Reactions, reaction{r.From, r.FromMe, *r.Emoji, r.At})
	}
	for _, v := range state.Votes {
		f.Votes = append(f.Votes, vote{v.From, v.FromMe, v.Options, v.At})
	}

	if m.FromMe {
		f.Ack = &m.Ack
		f.AckName = new(m.Ack.String())
		f.Origin = missingOrigin(m)
	}
	return f
}

// missingOrigin returns the origin of an outgoing message that an older release has stored without one, and "" for any other.
func missingOrigin(m *message.Stored) account.Origin {
	switch {
	case m.Origin != "":
		return ""
	case m.OutboxID != "":
		return account.OriginOutbox
	case m.Source == payload.SourceAPI:
		return account.OriginAPI
	}
	return account.OriginPhone
}

// appendTo returns a copy of a message's payload, extended by the state.
func (f stateFields) appendTo(stored []byte) json.RawMessage {
	text, err := json.Marshal(f)
	if err != nil {
		panic(err) // all of its fields can be marshaled
	}
	return slices.Concat(stored[:len(stored)-1], []byte{','}, text[1:]) // both are non-empty JSON objects
}
