package send

import (
	"cmp"
	"context"
	"encoding/json"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// messageState is what has happened to a stored message since it was written.
type messageState struct {
	edit      *payload.Message // the latest edit, or nil
	deletedBy []types.JID      // the people who have deleted the message for everyone
	rejected  bool             // WhatsApp rejected the account's message, so nobody has it
}

// shown returns the content of a message as its latest edit has left it.
func (s *messageState) shown(stored *payload.Message) payload.Content {
	c := stored.Content
	if e := s.edit; e != nil {
		c.Text, c.Caption, c.Mentions, c.LinkPreview, c.Poll = e.Text, e.Caption, e.Mentions, e.LinkPreview, cmp.Or(e.Poll, c.Poll)
	}
	return c
}

// stateOf reads the edits and deletions of a stored message. A change sent through the API counts only once WhatsApp has acknowledged it:
// its event is stored before it is sent, and a caller must be able to repeat a change that failed.
func (b *builder) stateOf(ctx context.Context, people payload.People, chat types.JID, m *targetMessage) (state messageState, err error) {
	events, err := b.store.Changes(ctx, m.id, m.sequence)
	if err != nil {
		return state, err
	}
	var sent []string
	if m.stored.Source == payload.SourceAPI {
		sent = append(sent, m.id)
	}
	changes := make([]payload.Message, len(events))
	for i, e := range events {
		if json.Unmarshal(e.Payload, &changes[i]) == nil && changes[i].Source == payload.SourceAPI {
			sent = append(sent, changes[i].ID)
		}
	}
	var acks map[string]account.Ack
	if len(sent) > 0 {
		if acks, err = b.store.Acks(ctx, sent...); err != nil {
			return state, err
		}
	}
	state.rejected = acks[m.id] == account.AckError
	for i := range changes {
		c := &changes[i]
		by, err := types.ParseJID(c.From)
		if err != nil || c.RefersTo == nil || c.RefersTo.ID != m.id || !belongsTo(people, chat, c) ||
			c.Source == payload.SourceAPI && acks[c.ID] < account.AckServer {
			continue
		}
		switch byAuthor := addr.SamePerson(people, by, m.author); events[i].Name {
		case account.EventEdited:
			if byAuthor && state.edit == nil && c.Reason == "" { // an edit with a reason could not be decrypted
				state.edit = c
			}
		case account.EventRevoked:
			if byAuthor || c.Group && c.RefersTo.Sender != nil && addr.SameChat(people, m.author, *c.RefersTo.Sender) {
				state.deletedBy = append(state.deletedBy, by)
			}
		}
	}
	return state, nil
}
