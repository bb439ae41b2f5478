package api

import (
	"context"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// What is done to messages that were sent before, and what people see of the account in a chat.

// ReadFields reads the body of a request, a JSON object with these fields.
func ReadFields(q *call.Call, fields ...string) Fields {
	in, err := jsonbody.Object(q.Body)
	if err != nil {
		return Fields{Problem: q.DescribeBodyError(err)}
	}
	r := Fields{Raw: in}
	r.only(fields)
	return r
}

// change sends a change of the message that the path names. of.ID is set here.
func (h *Handler) change(ctx context.Context, q *call.Call, s account.Session, r *Fields, m account.Message) call.Answer {
	m.Named, m.Change.Of.ID = true, q.Arg("id")
	if m.To == "" {
		r.Fail("chat is missing: a phone number, or the JID of the message's event")
	}
	if !account.IsMessageID(m.Change.Of.ID) {
		r.Fail("The path has no message's ID")
	}
	if r.Problem != "" {
		return q.Refuse(codes.InvalidRequest, r.Problem)
	}
	return h.send(ctx, q, s, m, "")
}

// React answers POST /messages/{id}/reaction.
func (h *Handler) React(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := ReadFields(q, "chat", "emoji", "sender")
	if _, ok := r.Raw["emoji"]; !ok {
		r.Fail(`emoji is missing: "" takes a reaction back`)
	}
	return h.change(ctx, q, s, &r, account.Message{To: r.digits("chat"), Change: &account.Change{
		Kind: account.React, Emoji: r.Text("emoji"), Of: account.Reference{Sender: r.digits("sender")},
	}})
}

// Edit answers PUT /messages/{id}.
func (h *Handler) Edit(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := ReadFields(q, "chat", "message", "caption", "mentions")
	m := account.Message{To: r.digits("chat"), Text: r.digits("message"), Change: &account.Change{Kind: account.Edit}}
	if !isEmpty(r.Raw["mentions"]) { // without the field, the message keeps its mentions
		m.Mentions = r.Texts("mentions", maxMentions)
	}
	caption, hasCaption := r.Raw["caption"]
	switch {
	case hasCaption && m.Text != "":
		r.Fail("want either message or caption")
	case hasCaption && string(caption) != "null":
		m.Text, m.Change.Kind = r.digits("caption"), account.EditCaption
	case m.Text == "":
		r.Fail("message is missing: DELETE deletes the message")
	}
	if utf8.RuneCountInString(m.Text) > MaxText {
		return q.Refuse(codes.TextTooLong)
	}
	return h.change(ctx, q, s, &r, m)
}

// Revoke answers DELETE /messages/{id}.
func (h *Handler) Revoke(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	return h.change(ctx, q, s, new(Fields), account.Message{To: q.Arg("chat"), Change: &account.Change{
		Kind: account.Revoke, Of: account.Reference{Sender: q.Arg("sender")},
	}})
}

// maxRead is how many messages one request marks as read.
const maxRead = 256

// MarkRead answers POST /chats/{chat}/read.
func (h *Handler) MarkRead(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := ReadFields(q, "message_ids", "sender")
	mark := account.MarkRead{Chat: q.Arg("chat"), Sender: r.digits("sender"), IDs: r.Texts("message_ids", maxRead)}
	for _, id := range mark.IDs {
		if !account.IsMessageID(id) {
			r.Fail("message_ids must be IDs of messages")
		}
	}
	if len(mark.IDs) == 0 {
		r.Fail("message_ids is missing")
	}
	return h.done(ctx, q, s, &r, &mark)
}

// ShowTyping answers POST /chats/{chat}/typing.
func (h *Handler) ShowTyping(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := ReadFields(q, "state")
	show := account.ShowTyping{Chat: q.Arg("chat"), State: account.Typing(r.Text("state"))}
	switch show.State {
	case account.IsTyping, account.IsRecording, account.HasPaused:
	default:
		r.Fail("state must be typing, recording or paused")
	}
	return h.done(ctx, q, s, &r, &show)
}

// done carries out a command that has no results.
func (h *Handler) done(ctx context.Context, q *call.Call, s account.Session, r *Fields, c account.Command) call.Answer {
	if r.Problem != "" {
		return q.Refuse(codes.InvalidRequest, r.Problem)
	}
	return h.Run(ctx, q, s, c)
}

// Run is done for a request without a body.
func (h *Handler) Run(ctx context.Context, q *call.Call, s account.Session, c account.Command) call.Answer {
	if a, ok := h.Do(ctx, q, s, c); !ok {
		return a
	}
	return call.NoContent
}
