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

// object reads the body of a request, a JSON object with these fields.
func object(q *call.Call, fields ...string) reader {
	in, err := jsonbody.Object(q.Body)
	if err != nil {
		return reader{wrong: q.DescribeBodyError(err)}
	}
	r := reader{in: in}
	r.only(fields)
	return r
}

// change sends a change of the message that the path names. of.ID is set here.
func (h *Handler) change(ctx context.Context, q *call.Call, s account.Session, r *reader, m account.Message) call.Answer {
	m.Named, m.Change.Of.ID = true, q.Arg("id")
	if m.To == "" {
		r.fail("chat is missing: a phone number, or the JID of the message's event")
	}
	if !account.IsMessageID(m.Change.Of.ID) {
		r.fail("The path has no message's ID")
	}
	if r.wrong != "" {
		return q.Refuse(codes.InvalidRequest, r.wrong)
	}
	return h.send(ctx, q, s, m, "")
}

// React answers POST /messages/{id}/reaction.
func (h *Handler) React(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := object(q, "chat", "emoji", "sender")
	if _, ok := r.in["emoji"]; !ok {
		r.fail(`emoji is missing: "" takes a reaction back`)
	}
	return h.change(ctx, q, s, &r, account.Message{To: r.digits("chat"), Change: &account.Change{
		Kind: account.React, Emoji: r.text("emoji"), Of: account.Reference{Sender: r.digits("sender")},
	}})
}

// Edit answers PUT /messages/{id}.
func (h *Handler) Edit(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := object(q, "chat", "message", "caption", "mentions")
	m := account.Message{To: r.digits("chat"), Text: r.digits("message"), Change: &account.Change{Kind: account.Edit}}
	if !isEmpty(r.in["mentions"]) { // without the field, the message keeps its mentions
		m.Mentions = r.texts("mentions", maxMentions)
	}
	caption, hasCaption := r.in["caption"]
	switch {
	case hasCaption && m.Text != "":
		r.fail("want either message or caption")
	case hasCaption && string(caption) != "null":
		m.Text, m.Change.Kind = r.digits("caption"), account.EditCaption
	case m.Text == "":
		r.fail("message is missing: DELETE deletes the message")
	}
	if utf8.RuneCountInString(m.Text) > MaxText {
		return q.Refuse(codes.TextTooLong)
	}
	return h.change(ctx, q, s, &r, m)
}

// Revoke answers DELETE /messages/{id}.
func (h *Handler) Revoke(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	return h.change(ctx, q, s, new(reader), account.Message{To: q.Arg("chat"), Change: &account.Change{
		Kind: account.Revoke, Of: account.Reference{Sender: q.Arg("sender")},
	}})
}

// maxRead is how many messages one request marks as read.
const maxRead = 256

// MarkRead answers POST /chats/{chat}/read.
func (h *Handler) MarkRead(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := object(q, "message_ids", "sender")
	mark := account.MarkRead{Chat: q.Arg("chat"), Sender: r.digits("sender"), IDs: r.texts("message_ids", maxRead)}
	for _, id := range mark.IDs {
		if !account.IsMessageID(id) {
			r.fail("message_ids must be IDs of messages")
		}
	}
	if len(mark.IDs) == 0 {
		r.fail("message_ids is missing")
	}
	return h.done(ctx, q, s, &r, &mark)
}

// ShowTyping answers POST /chats/{chat}/typing.
func (h *Handler) ShowTyping(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	r := object(q, "state")
	show := account.ShowTyping{Chat: q.Arg("chat"), State: account.Typing(r.text("state"))}
	switch show.State {
	case account.IsTyping, account.IsRecording, account.HasPaused:
	default:
		r.fail("state must be typing, recording or paused")
	}
	return h.done(ctx, q, s, &r, &show)
}

// done carries out a command that has no results.
func (h *Handler) done(ctx context.Context, q *call.Call, s account.Session, r *reader, c account.Command) call.Answer {
	if r.wrong != "" {
		return q.Refuse(codes.InvalidRequest, r.wrong)
	}
	return h.carryOut(ctx, q, s, c)
}

// carryOut is done for a request without a body.
func (h *Handler) carryOut(ctx context.Context, q *call.Call, s account.Session, c account.Command) call.Answer {
	if a, ok := h.do(ctx, q, s, c); !ok {
		return a
	}
	return call.NoContent
}
