package chatwoot

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/chatwoot"
	"session-manager/node/codes"
	"session-manager/node/media/inspect"
	"session-manager/router/api"
	"session-manager/router/internal/markdown"
)

const (
	// itemLifetime is how long an agent's message may wait. After that, the agent should decide whether it still makes sense.
	itemLifetime = time.Hour
	// uploadLag is how long after a callback Chatwoot may still be storing a file.
	uploadLag = time.Minute
)

// rejection is a cause for which a message can't be sent. The agent sees its text.
type rejection string

func (r rejection) Error() string { return string(r) }

// queue queues a new message, or else the given parts of a known one. It marks a message that can't be sent as failed.
func (c *callback) queue(ctx context.Context, failed []account.ChatwootMessage) error {
	err := c.tryQueue(ctx, failed)
	if cause, ok := errors.AsType[rejection](err); ok {
		return c.bridge.Fail(ctx, c.webhook, c.Conversation.ID, c.ID, string(cause))
	}
	if errors.Is(err, account.ErrOutboxFull) || errors.Is(err, account.ErrStorageFull) || errors.Is(err, account.ErrNoAccount) ||
		errors.Is(err, account.ErrAccountSuspended) {
		code, _ := codes.Of(err)
		return c.bridge.Fail(ctx, c.webhook, c.Conversation.ID, c.ID, chatwoot.CauseOf(c.webhook, code.Name))
	}
	return err
}

func (c *callback) tryQueue(ctx context.Context, failed []account.ChatwootMessage) (err error) {
	if problem, err := c.problem(ctx); err != nil || problem != "" {
		return cmp.Or[error](err, rejection(problem))
	}
	if c.Conversation.Meta.Contact.Blocked && !c.isByAgent() {
		return rejection("A blocked contact gets no automatic messages")
	}

	jids, err := c.recipient(ctx)
	if err != nil {
		return err
	}
	defer func() { c.recordOutcome(jids.JID(), err) }()

	messages, err := c.split(ctx)
	if err != nil {
		return err
	}

	var requests []account.OutboxRequest
	var parts []account.ChatwootMessage
	for i, m := range messages {
		part := account.ChatwootMessage{Chat: jids.JID(), Conversation: c.Conversation.ID, ID: c.ID, Part: i, Attempt: 1}
		part.ContactID = c.Conversation.Meta.Contact.ID
		part.ShownPhone = c.Conversation.Meta.Contact.Phone
		if at := slices.IndexFunc(failed, func(f account.ChatwootMessage) bool { return f.Part == i }); at >= 0 {
			part.Attempt = failed[at].Attempt + 1
		} else if failed != nil {
			continue
		}

		m.To = jids.JID()
		r := c.newRequest(m, fmt.Sprint("attempt ", part.Attempt), i)
		if _, err := c.outbox.Prepare(ctx, c.api, c.cliente(), &r, jids); err != nil {
			return err
		}
		if quoted := r.Message.ReplyTo; quoted != nil && quoted.Sender == "" { // the log no longer has it, or it is in another chat
			r.Message.ReplyTo = nil
		}
		requests = append(requests, r)
		parts = append(parts, part)
	}
	return c.store.Queue(ctx, c.webhook, requests, parts)
}

// recordOutcome updates the account's rejected sends. The router can't, because a callback succeeds even if its message is rejected.
func (c *callback) recordOutcome(to string, err error) {
	store := c.cfg.Rejected()
	sum := sha256.Sum256(fmt.Appendln(nil, c.webhook.ID, c.ID))
	id := account.SendIdentity{Request: sum, Key: sum}

	code, _ := codes.Of(err)
	if _, ok := errors.AsType[rejection](err); ok {
		code = codes.InvalidRequest
	}
	switch {
	case err == nil:
		store.Accept(c.cliente(), id)
	case code != nil:
		store.Reject(c.cliente(), id, account.RejectedSend{Recipient: to, Route: "POST /chatwoot/{id}/{token}", Code: code.Name})
	}
}

// newRequest returns the request for a part of the message. Its key has spaces, which callers' keys can't contain.
func (c *callback) newRequest(m account.Message, purpose string, part int) account.OutboxRequest {
	m.Key = fmt.Sprintf("chatwoot %s %d %s part %d", c.webhook.ID, c.ID, purpose, part)
	m.BodyHash = sha256.Sum256([]byte(m.Key))
	m.SentBy = c.cfg.KeyName(c.webhook.Chatwoot.APIKey)
	m.Origin = account.OriginAutomatic
	if c.isByAgent() {
		m.Origin = account.OriginPerson
	}
	return account.OutboxRequest{Message: m, ExpiresAt: time.Now().Add(itemLifetime), APIKey: c.webhook.Chatwoot.APIKey}
}

// split returns a WhatsApp message for each file. The first file that allows a caption gets the text, which is otherwise sent first.
func (c *callback) split(ctx context.Context) (messages []account.Message, err error) {
	text, err := c.text(ctx)
	if err != nil {
		return nil, err
	}

	for _, a := range c.Attachments {
		u, err := account.ParseURL(a.URL)
		if err != nil {
			return nil, rejection("An attachment has no file that WhatsApp can show")
		}
		fileType := c.api.Converters.ChooseTypeByName(inspect.Options{SourceName: inspect.NameInURLs(u, u)}, false)
		m := account.Message{File: &account.File{Type: string(fileType), AutoType: true, URL: a.URL, ExpectedBy: time.Now().Add(uploadLag)}}
		if text.Text != "" && text.Choices == nil && api.AllowsCaption(m.File.Type) {
			m.Text = text.Text
			text.Text = ""
		}
		messages = append(messages, m)
	}
	if text.Text != "" {
		messages = slices.Insert(messages, 0, text)
	}
	if len(messages) == 0 {
		return nil, rejection("The message has no text or file that WhatsApp can show")
	}

	if id := int64(c.Attributes.InReplyTo); id != 0 {
		quoted, err := c.store.Parts(ctx, c.webhook, c.Conversation.ID, id)
		if err != nil {
			return nil, err
		}
		if len(quoted) > 0 && quoted[0].WhatsAppID != "" {
			messages[0].ReplyTo = &account.Reference{ID: quoted[0].WhatsAppID}
		}
	}
	return messages, nil
}

// text returns a message with the converted text, which may be empty.
func (c *callback) text(ctx context.Context) (m account.Message, err error) {
	if utf8.RuneCountInString(c.Content) > api.MaxText {
		return m, rejection("The text is too long for WhatsApp")
	}
	m.Text = strings.TrimSpace(markdown.ToWhatsApp(strings.ReplaceAll(c.Content, "\\\n", "\n"))) // the editor writes such line breaks

	switch {
	case c.ContentType == "input_select" && len(c.Attributes.Items) > 0:
		m.Choices = &account.Choices{Kind: account.ListChoices}
		for i, item := range c.Attributes.Items {
			m.Choices.Options = append(m.Choices.Options, account.Option{ID: strconv.Itoa(i + 1), Title: item.Title})
		}
		m.Text = strings.TrimSpace(m.Text + "\n\n" + m.Choices.Lines())
	case c.ContentType == "input_csat" && !strings.Contains(m.Text, "/survey/responses/"):
		url, err := c.bridge.SurveyURL(ctx, c.webhook, c.Conversation.ID)
		m.Text = strings.TrimSpace(m.Text + " " + url)
		return m, err
	}
	return m, nil
}
