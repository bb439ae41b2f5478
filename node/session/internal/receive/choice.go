package receive

import (
	"context"
	"slices"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/send"
)

// A message may offer choices. Phones show it as plain text, so people answer with text. A text counts as an answer if
// it quotes the question, or if it quotes nothing while the question is the account's last message in the chat. A tap on a
// native button arrives like such a text, so that callers needn't know how a question was displayed.

// maxAnswer is the maximum length of an answer, in characters. It allows for the spaces that some phones add.
const maxAnswer = account.MaxTitle + 10

// matchChoice sets the choice of a message that answers a question. What a person has written on the account's phone closes the chat's
// question instead.
func (rc *Receiver) matchChoice(ctx context.Context, a *arrival) bool {
	p := &a.payload
	switch event := a.event; {
	case event == account.EventSent && !p.AutoReply:
		err := rc.endQuestion(ctx, p.Addresses(), a.info.Timestamp)
		return err == nil || rc.conn.Persist(func() error { return err })
	case event == account.EventMessage && p.Choice != nil && account.IsMarked(p.Choice.MessageID):
		return rc.conn.Persist(func() error { return rc.matchTap(ctx, p) })
	case event != account.EventMessage, p.Type != "text", p.Text == nil, utf8.RuneCountInString(*p.Text) > maxAnswer:
		return true
	}

	latest, err := rc.openQuestion(ctx, a)
	switch {
	case err != nil:
		return rc.conn.Persist(func() error { return err })
	case p.ReplyTo != nil && account.IsMarked(p.ReplyTo.ID):
		return rc.conn.Persist(func() error { return rc.matchQuotedChoice(ctx, p, latest) })
	case p.ReplyTo != nil, latest == "":
		return true
	}
	return rc.conn.Persist(func() error {
		q, err := rc.readQuestion(ctx, latest)
		if err != nil {
			return err
		}
		return rc.setChoice(ctx, p, q.choose(*p.Text))
	})
}

// endQuestion closes a chat's question, unless it was asked after a time. WhatsApp's times are whole seconds.
func (rc *Receiver) endQuestion(ctx context.Context, chat []string, at time.Time) error {
	if current := rc.store.Question(chat...); current.MessageID == "" || at.Before(current.AskedAt.Truncate(time.Second)) {
		return nil
	}
	return rc.store.EndQuestion(ctx, chat...)
}

// openQuestion returns the ID of the question that was open when a message was written, or "".
func (rc *Receiver) openQuestion(ctx context.Context, a *arrival) (string, error) {
	written := a.info.Timestamp
	switch current := rc.store.Question(a.payload.Addresses()...); {
	case !a.payload.Offline, current.MessageID != "" && current.AskedAt.Before(written):
		return current.MessageID, nil
	case !a.payload.Missed && !rc.store.HasAsked(): // most accounts catch up without a query
		return "", nil
	}

	err := rc.readEarlier(ctx, a, account.QuestionTTL)
	if last := a.earlier.last(byAPI, byOwner, byBroadcast); last.asks && written.Sub(last.at) <= account.QuestionTTL {
		return last.id, err
	}
	return "", err
}

// matchQuotedChoice sets the choice of a text that quotes a message, if that is the account's question in the same
// chat. The text may also name an option from another part of that question. latest is the ID of the chat's open
// question, or "".
func (rc *Receiver) matchQuotedChoice(ctx context.Context, p *payload.Message, latest string) error {
	id := p.ReplyTo.ID
	choices, err := rc.quotedChoices(ctx, p)
	if err != nil || choices == nil {
		return err
	}
	if option, ok := chosenOption(choices, *p.Text); ok {
		return rc.setChoice(ctx, p, &account.Choice{Kind: choices.Kind, Option: option, MessageID: id})
	}
	q, err := rc.readQuestion(ctx, latest)
	if err == nil && !slices.Contains(q.messages, id) {
		q, err = rc.readQuestion(ctx, id)
	}
	if err != nil {
		return err
	}
	return rc.setChoice(ctx, p, q.choose(*p.Text))
}

// matchTap turns a tap on a button of the account's question into a text whose choice is the option as it was offered. The tap itself has
// no description, and the sender controls its title.
func (rc *Receiver) matchTap(ctx context.Context, p *payload.Message) error {
	choices, err := rc.quotedChoices(ctx, p)
	if err != nil || choices == nil {
		return err
	}
	if i := slices.IndexFunc(choices.Options, func(o account.Option) bool { return o.ID == p.Choice.ID }); i >= 0 {
		p.Type = "text"
		p.Text = &choices.Options[i].Title
		return rc.setChoice(ctx, p, &account.Choice{Kind: choices.Kind, Option: choices.Options[i], MessageID: p.ReplyTo.ID})
	}
	return nil
}

// quotedChoices returns the choices of the message that p quotes, or nil unless that is the account's question in the same chat.
func (rc *Receiver) quotedChoices(ctx context.Context, p *payload.Message) (*account.Choices, error) {
	events, err := rc.store.EventsWithID(ctx, p.ReplyTo.ID)
	if err != nil || len(events) == 0 {
		return nil, err
	}

	quoted := message.Parse(events[0])
	sameChat := p.Addresses().Is(quoted.Addresses())
	if !sameChat || p.ReplyTo.Sender != nil && *p.ReplyTo.Sender != quoted.From {
		return nil, nil
	}
	return quoted.Choices, nil
}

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

		q.Kind = part.Kind
		q.Offset = part.Offset
		q.Numbers = part.Numbers // later parts count up
		q.Options = slices.Concat(part.Options, q.Options)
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
