package session

import (
	"context"
	"encoding/json"
	"slices"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// A message may offer choices. Phones show it as a text, so that people answer with one. A text that quotes the question answers it, and so
// does one that quotes nothing, while the question is the last message that the account has written in the chat.

// maxAnswer is the longest text, in characters, that can be an answer. Some phones add blanks.
const maxAnswer = account.MaxTitle + 10

// answer sets the choice that a message makes. What the account has written on its phone ends the question in that chat. It returns false
// if WhatsApp must deliver the message again.
func (s *Session) answer(ctx context.Context, written time.Time, event string, p *payload.Message) bool {
	switch {
	case event == account.EventSent:
		chat := addressesIn(p)
		asked := s.stores.Incoming.Question(chat...)
		if asked.MessageID == "" || isBefore(written, asked.AskedAt) {
			return true
		}
		return s.stored(func() error { return s.stores.Incoming.EndQuestion(ctx, chat...) })
	case event != account.EventMessage, p.Type != "text", p.Text == nil, utf8.RuneCountInString(*p.Text) > maxAnswer:
		return true
	}
	latest := ""
	if asked := s.stores.Incoming.Question(addressesIn(p)...); !p.Offline || !isBefore(written, asked.AskedAt) {
		latest = asked.MessageID
	}
	switch {
	case p.ReplyTo != nil && account.IsMarked(p.ReplyTo.ID):
		return s.stored(func() error { return s.answerQuoted(ctx, p, latest) })
	case p.ReplyTo != nil, latest == "":
		return true
	}
	return s.stored(func() error {
		q, err := s.readQuestion(ctx, latest)
		p.Choice = q.choose(*p.Text)
		return err
	})
}

// answerQuoted sets the choice of a text that quotes a message, if that is the account's question in the same chat. The text may also name
// an option from another part of that question. latest is the ID of the chat's open question, or "".
func (s *Session) answerQuoted(ctx context.Context, p *payload.Message, latest string) error {
	id := p.ReplyTo.ID
	events, err := s.stores.Incoming.EventsWithID(ctx, id)
	var quoted payload.Message
	if err != nil || len(events) == 0 || json.Unmarshal(events[0].Payload, &quoted) != nil || quoted.Choices == nil {
		return err
	}
	sameChat := slices.ContainsFunc(addressesIn(p), func(address string) bool { return slices.Contains(addressesIn(&quoted), address) })
	if !sameChat || p.ReplyTo.Sender != nil && *p.ReplyTo.Sender != quoted.From {
		return nil
	}
	if option, ok := chosenOption(quoted.Choices, *p.Text); ok {
		p.Choice = &account.Choice{Kind: quoted.Choices.Kind, Option: option, MessageID: id}
		return nil
	}
	q, err := s.readQuestion(ctx, latest)
	if err == nil && !slices.Contains(q.messages, id) {
		q, err = s.readQuestion(ctx, id)
	}
	p.Choice = q.choose(*p.Text)
	return err
}

// addressesIn returns the addresses of a message's chat.
func addressesIn(p *payload.Message) []string {
	if !p.Group && p.LID != nil && *p.LID != p.Chat {
		return []string{p.Chat, *p.LID}
	}
	return []string{p.Chat}
}

// isBefore reports whether a message was written before a question. WhatsApp's times are whole seconds.
func isBefore(written, asked time.Time) bool { return written.Before(asked.Truncate(time.Second)) }
