package receive

import (
	"context"
	"encoding/json"
	"slices"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/send"
)

// A message may offer choices. Phones show it as a text, so that people answer with one. A text that quotes the question answers it, and so
// does one that quotes nothing, while the question is the last message that the account has written in the chat.

// maxAnswer is the longest text, in characters, that can be an answer. Some phones add blanks.
const maxAnswer = account.MaxTitle + 10

// answer sets the choice that a message makes. What the account has written on its phone ends the question in that chat. It returns false
// if WhatsApp must deliver the message again.
func (rc *Receiver) answer(ctx context.Context, written time.Time, event string, p *payload.Message) bool {
	switch {
	case event == account.EventSent:
		chat := addressesIn(p)
		asked := rc.store.Question(chat...)
		if asked.MessageID == "" || isBefore(written, asked.AskedAt) {
			return true
		}
		return rc.conn.Persist(func() error { return rc.store.EndQuestion(ctx, chat...) })
	case event != account.EventMessage, p.Type != "text", p.Text == nil, utf8.RuneCountInString(*p.Text) > maxAnswer:
		return true
	}
	latest := ""
	if asked := rc.store.Question(addressesIn(p)...); !p.Offline || !isBefore(written, asked.AskedAt) {
		latest = asked.MessageID
	}
	switch {
	case p.ReplyTo != nil && account.IsMarked(p.ReplyTo.ID):
		return rc.conn.Persist(func() error { return rc.answerQuoted(ctx, p, latest) })
	case p.ReplyTo != nil, latest == "":
		return true
	}
	return rc.conn.Persist(func() error {
		q, err := rc.readQuestion(ctx, latest)
		p.Choice = q.choose(*p.Text)
		return err
	})
}

// answerQuoted sets the choice of a text that quotes a message, if that is the account's question in the same chat. The text may also name
// an option from another part of that question. latest is the ID of the chat's open question, or "".
func (rc *Receiver) answerQuoted(ctx context.Context, p *payload.Message, latest string) error {
	id := p.ReplyTo.ID
	events, err := rc.store.EventsWithID(ctx, id)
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
	q, err := rc.readQuestion(ctx, latest)
	if err == nil && !slices.Contains(q.messages, id) {
		q, err = rc.readQuestion(ctx, id)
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

// question is a sent message with choices, joined with the earlier messages whose numbering it continues.
type question struct {
	account.Choices
	messages []string // the ID of the message that offers each option
}

// readQuestion returns the question whose last part is a message. It has no options if the message offers none.
func (rc *Receiver) readQuestion(ctx context.Context, id string) (q question, err error) {
	for id != "" && len(q.Options) < send.MaxSharedOptions {
		part, err := rc.store.Choices(ctx, id)
		if err != nil || part == nil {
			return q, err
		}
		q.Kind, q.Offset, q.Options = part.Kind, part.Offset, slices.Concat(part.Options, q.Options)
		q.messages = append(slices.Repeat([]string{id}, len(part.Options)), q.messages...)
		id = part.Follows
	}
	return q, nil
}

// choose returns the choice that a text makes, or nil.
func (q *question) choose(text string) *account.Choice {
	i, ok := chosenIndex(&q.Choices, text)
	if !ok {
		return nil
	}
	return &account.Choice{Kind: q.Kind, Option: q.Options[i], MessageID: q.messages[i]}
}
