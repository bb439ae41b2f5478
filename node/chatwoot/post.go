package chatwoot

import (
	"cmp"
	"context"
	"errors"
	"net/http"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/payload"
)

const (
	// commitTime is how long Chatwoot may take to store a message whose request has broken off. slowCommitTime applies after a timeout.
	// A commit that takes even longer causes a duplicate.
	commitTime     = 10 * time.Second
	slowCommitTime = 30 * time.Second
	// pageSize is how many messages Chatwoot returns after a given one.
	pageSize = 100
)

// UnsureError means that Chatwoot may still be storing an earlier attempt at a message.
type UnsureError struct{ Until time.Time }

func (*UnsureError) Error() string {
	return "waiting to see whether Chatwoot has stored the last message"
}

// kind says how Chatwoot treats a message.
type kind int

const (
	note      kind = iota // only agents see it
	incoming              // the customer now waits
	answer                // a person has written it, so the customer no longer waits
	automatic             // it is outgoing too, but the customer still waits
)

// noCampaign is the campaign_id that makes a message automatic. Chatwoot only checks that there is one.
const noCampaign = -1

// draft is a message to post.
type draft struct {
	kind         kind
	conversation int64 // 0 means the chat's current one
	mayOpen      bool  // the message is worth a new conversation
	whatsAppID   string

	author   string // begins a group's message
	content  string
	refersTo account.ChatwootMessage // the message to quote; its ID is 0 if there is none or Chatwoot lacks it
	quote    string                  // describes that message, because Chatwoot quotes only within a conversation
	file     *account.ReceivedFile
	problem  string // why there is no file
}

// post posts the message or the note for an event, unless an earlier attempt has.
func (c client) post(ctx context.Context, e *account.Event, m *payload.Message, tries int) error {
	key := e.ID
	if e.Name == account.EventUndecryptable { // a readable copy may replace the event
		key += " unreadable"
	}

	record, isDone, err := c.earlierAttempt(ctx, key)
	if err == nil && !isDone {
		record = account.ChatwootMessage{Key: key, Chat: m.Chat}
		err = c.postEvent(ctx, &record, e, m, tries)
	}
	if err != nil || !record.Incoming {
		return err
	}
	return c.addContext(ctx, e, m, record.Conversation)
}

// postNote posts a note to d.conversation, unless an earlier attempt with the key has.
func (c client) postNote(ctx context.Context, key, chat string, d *draft) error {
	if _, isDone, err := c.earlierAttempt(ctx, key); err != nil || isDone {
		return err
	}
	record := &account.ChatwootMessage{Key: key, Chat: chat, WhatsAppID: d.whatsAppID, Conversation: d.conversation}
	return ignoreDeleted(c.attempt(ctx, record, d))
}

// postEvent posts or withholds an event, and completes its record.
func (c client) postEvent(ctx context.Context, record *account.ChatwootMessage, e *account.Event, m *payload.Message, tries int) error {
	d, err := c.compose(ctx, e, m)
	if err != nil || d == nil {
		return err
	}
	record.WhatsAppID = d.whatsAppID
	record.Incoming = d.kind == incoming

	if d.conversation == 0 && !d.mayOpen {
		if d.conversation, err = c.openConversation(ctx, m); err != nil {
			return err
		}
		if d.conversation == 0 {
			record.Withheld = d.kind == automatic
			return c.Store.PutMessage(ctx, c.webhook, *record)
		}
	}

	if m.Media != nil && d.whatsAppID == m.ID {
		if d.file, d.problem, err = c.openFile(ctx, m, tries); err != nil {
			return err
		}
	}
	if d.file != nil {
		defer d.file.Close()
	}

	err = c.placeAndAttempt(ctx, record, m, d, false)
	if isDeleted(err) && d.mayOpen { // an agent has deleted the contact or the conversation
		return c.placeAndAttempt(ctx, record, m, d, true)
	}
	return ignoreDeleted(err)
}

// placeAndAttempt finds the conversation for a draft, and posts it there. For refresh, see conversationFor.
func (c client) placeAndAttempt(ctx context.Context, record *account.ChatwootMessage, m *payload.Message, d *draft, refresh bool) error {
	record.Conversation = d.conversation
	if d.conversation == 0 || refresh {
		conversation, err := c.conversationFor(ctx, m, refresh)
		if err != nil {
			return err
		}
		record.Conversation = conversation.ID
		record.ContactID = conversation.Meta.Contact.ID
		record.ShownPhone = conversation.Meta.Contact.Phone
	}

	err := c.attempt(ctx, record, d)
	switch status := statusOf(err); {
	case d.file != nil && status == http.StatusRequestEntityTooLarge: // from a proxy
		d.problem = c.fileProblem(m, c.translate("is too large for Chatwoot"))
	case d.file != nil && status == http.StatusUnprocessableEntity:
		d.problem = c.fileProblem(m, c.translate("was rejected by Chatwoot"))
	default:
		return err
	}

	d.file = nil
	return c.attempt(ctx, record, d)
}

// earlierAttempt returns the record with a key, and reports whether its message has been posted or withheld.
func (c client) earlierAttempt(ctx context.Context, key string) (record account.ChatwootMessage, isDone bool, err error) {
	record, err = c.Store.MessageByKey(ctx, c.webhook, key)
	switch {
	case err != nil, record.Key == "":
		return record, false, err
	case record.ID != 0, record.Conversation == 0:
		return record, true, nil
	}

	err = c.settle(ctx, &record)
	return record, record.ID != 0, err
}

// settle looks for an earlier attempt in its conversation, and sets record.ID if Chatwoot has stored it.
func (c client) settle(ctx context.Context, record *account.ChatwootMessage) error {
	asked := time.Now()
	for after := record.After; ; {
		page, err := c.messagesAfter(ctx, record.Conversation, after)
		if ignoreDeleted(err) != nil {
			return err
		}

		before := after
		for _, m := range page {
			if m.SourceID == record.Key {
				record.ID = m.ID
				return c.Store.PutMessage(ctx, c.webhook, *record)
			}
			after = max(after, m.ID)
		}
		if len(page) < pageSize || after == before {
			break
		}
	}

	if asked.Before(record.UnsureUntil) {
		return &UnsureError{record.UnsureUntil}
	}
	return nil
}

// listedMessage is a message as Chatwoot's API lists it.
type listedMessage struct {
	ID         int64  `json:"id"`
	SourceID   string `json:"source_id"`
	Status     string `json:"status"`
	Attributes struct {
		Deleted bool `json:"deleted"`
	} `json:"content_attributes"`
}

func (c client) messagesAfter(ctx context.Context, conversation, id int64) ([]listedMessage, error) {
	var list struct {
		Payload []listedMessage `json:"payload"`
	}
	err := c.call(ctx, http.MethodGet, c.inAccount("/conversations/%d/messages?after=%d", conversation, id), nil, &list)
	return list.Payload, err
}

// attempt records an attempt, makes it, and records its outcome.
func (c client) attempt(ctx context.Context, record *account.ChatwootMessage, d *draft) error {
	last, err := c.Store.LastMessage(ctx, c.webhook, record.Conversation)
	if err != nil {
		return err
	}

	record.After = last.ID
	record.UnsureUntil = time.Now().Add(commitTime)
	if err := c.Store.PutMessage(ctx, c.webhook, *record); err != nil {
		return err
	}

	record.ID, err = c.createMessage(ctx, record, d)
	switch status := statusOf(err); {
	case errors.Is(err, context.DeadlineExceeded), status == http.StatusGatewayTimeout:
		record.UnsureUntil = time.Now().Add(slowCommitTime)
	case err != nil && (status == 0 || status == http.StatusBadGateway):
		record.UnsureUntil = time.Now().Add(commitTime)
	default:
		record.UnsureUntil = time.Time{}
	}
	return cmp.Or(err, c.Store.PutMessage(ctx, c.webhook, *record))
}

// createMessage posts a draft, and returns the message's ID.
func (c client) createMessage(ctx context.Context, record *account.ChatwootMessage, d *draft) (int64, error) {
	fields := object{"source_id": record.Key, "message_type": "incoming"}
	content := strings.TrimSpace(d.author + joinLines(d.problem, d.content))
	if d.refersTo.ID != 0 && d.refersTo.Conversation == record.Conversation {
		fields["content_attributes"] = object{"in_reply_to": d.refersTo.ID}
	} else {
		content = joinLines(d.quote, content)
	}

	if d.kind != incoming {
		fields["message_type"] = "outgoing"
		content = escape(content)
	}
	switch d.kind {
	case note:
		fields["private"] = true
	case automatic:
		fields["campaign_id"] = noCampaign
	}
	fields["content"] = content

	var out listedMessage
	var err error
	if path := c.inAccount("/conversations/%d/messages", record.Conversation); d.file == nil {
		err = c.call(ctx, http.MethodPost, path, fields, &out)
	} else {
		err = c.upload(ctx, path, fields, d.file, &out)
	}
	if err == nil && out.ID == 0 {
		err = errNotChatwoot
	}
	return out.ID, err
}
