package chatwoot

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"mime/multipart"
	"net/http"
	"net/textproto"
	"slices"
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

// draft is a message to post.
type draft struct {
	content    string
	isIncoming bool
	isPrivate  bool
	refersTo   account.ChatwootMessage // the message to quote; zero if there is none or Chatwoot lacks it
	quote      string                  // describes that message, because Chatwoot quotes only within a conversation
	file       *account.ReceivedFile
}

// post posts the message or the note for an event, unless an earlier attempt has.
func (c client) post(ctx context.Context, e *account.Event, m *payload.Message, tries int) error {
	record, err := c.Store.MessageByKey(ctx, c.webhook, e.ID)
	if err == nil && record.Key != "" && record.ID == 0 {
		err = c.settle(ctx, &record)
	}
	if err != nil || record.ID != 0 {
		return err
	}

	d, err := c.compose(ctx, e.Name, m, tries)
	if err != nil || d == nil {
		return err
	}
	if d.file != nil {
		defer d.file.Close()
	}

	record = account.ChatwootMessage{Key: e.ID, Chat: m.Chat}
	if !d.isPrivate {
		record.WhatsAppID = m.ID
	}
	err = c.attempt(ctx, record, m, d, false)
	if statusOf(err) == http.StatusNotFound { // an agent has deleted the contact or the conversation
		err = c.attempt(ctx, record, m, d, true)
	}
	return err
}

// settle looks for an earlier attempt in its conversation, and sets record.ID if Chatwoot has stored it.
func (c client) settle(ctx context.Context, record *account.ChatwootMessage) error {
	asked := time.Now()
	for after := record.After; ; {
		page, err := c.messagesAfter(ctx, record.Conversation, after)
		if err != nil && statusOf(err) != http.StatusNotFound {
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
	ID       int64  `json:"id"`
	SourceID string `json:"source_id"`
	Status   string `json:"status"`
}

func (c client) messagesAfter(ctx context.Context, conversation, id int64) ([]listedMessage, error) {
	var list struct {
		Payload []listedMessage `json:"payload"`
	}
	err := c.call(ctx, http.MethodGet, c.inAccount("/conversations/%d/messages?after=%d", conversation, id), nil, &list)
	return list.Payload, err
}

// attempt records an attempt, makes it, and records its outcome. For refresh, see conversationFor.
func (c client) attempt(ctx context.Context, record account.ChatwootMessage, m *payload.Message, d *draft, refresh bool) (err error) {
	if d.isPrivate && d.refersTo.ID != 0 && !refresh { // a reaction must not start a conversation
		record.Conversation = d.refersTo.Conversation
	} else if record.Conversation, err = c.conversationFor(ctx, m, refresh); err != nil {
		return err
	}
	last, err := c.Store.LastMessage(ctx, c.webhook, record.Conversation)
	if err != nil {
		return err
	}

	record.After = last.ID
	record.UnsureUntil = time.Now().Add(commitTime)
	if err := c.Store.PutMessage(ctx, c.webhook, record); err != nil {
		return err
	}

	record.ID, err = c.createMessage(ctx, &record, d)
	switch status := statusOf(err); {
	case errors.Is(err, context.DeadlineExceeded), status == http.StatusGatewayTimeout:
		record.UnsureUntil = time.Now().Add(slowCommitTime)
	case err != nil && (status == 0 || status == http.StatusBadGateway):
		record.UnsureUntil = time.Now().Add(commitTime)
	default:
		record.UnsureUntil = time.Time{}
	}
	return cmp.Or(err, c.Store.PutMessage(ctx, c.webhook, record))
}

// createMessage posts a draft, and returns the message's ID.
func (c client) createMessage(ctx context.Context, record *account.ChatwootMessage, d *draft) (int64, error) {
	fields := object{"source_id": record.Key, "message_type": "incoming"}
	content := d.content
	if d.refersTo.ID != 0 && d.refersTo.Conversation == record.Conversation {
		fields["content_attributes"] = object{"in_reply_to": d.refersTo.ID}
	} else {
		content = joinLines(d.quote, content)
	}

	if !d.isIncoming {
		fields["message_type"] = "outgoing"
		content = escapeLiquid(content)
	}
	if d.isPrivate {
		fields["private"] = true
	}
	fields["content"] = content

	var out created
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

// upload posts fields and a file as a form. The file is streamed.
func (c client) upload(ctx context.Context, path string, fields object, file *account.ReceivedFile, out any) error {
	var buffer bytes.Buffer // writing to it can't fail
	form := multipart.NewWriter(&buffer)
	for name, value := range fields {
		text, isText := value.(string)
		if !isText {
			encoded, _ := json.Marshal(value)
			text = string(encoded)
		}
		_ = form.WriteField(name, text)
	}
	_, _ = form.CreatePart(textproto.MIMEHeader{
		"Content-Disposition": {multipart.FileContentDisposition("attachments[]", file.Filename)}, "Content-Type": {file.Mimetype},
	})
	start := slices.Clone(buffer.Bytes())
	buffer.Reset()
	_ = form.Close()

	ctx, cancel := context.WithTimeout(ctx, max(c.timeout(), uploadTimeout))
	defer cancel()
	body := io.MultiReader(bytes.NewReader(start), io.NewSectionReader(file, 0, file.Size), &buffer)
	request, err := c.newRequest(ctx, http.MethodPost, path, body)
	if err != nil {
		return err
	}
	request.ContentLength = int64(len(start)+buffer.Len()) + file.Size
	request.Header.Set("Content-Type", form.FormDataContentType())
	return c.do(request, out)
}
