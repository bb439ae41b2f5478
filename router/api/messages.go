package api

import (
	"context"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/keys"
)

func (h *Handler) messageRoutes() []call.Action {
	return []call.Action{
		{Name: "reaction", Route: "POST /messages/{id}/reaction", Scope: keys.Send, Number: 23, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.React},
		{Name: "edit", Route: "PUT /messages/{id}", Scope: keys.Send, Number: 24, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.Edit},
		{Name: "revoke", Route: "DELETE /messages/{id}", Scope: keys.Send, Number: 25, Flags: call.Slow | call.Idempotent, Query: "chat sender",
			Owner: h.Revoke},
	}
}

// change sends a reaction, edit or revocation for the message in the path. It fills in m.Change.Of.ID.
func (h *Handler) change(ctx context.Context, req *call.Request, s account.Session, r *Fields, m account.Message) call.Response {
	m.IncludeChat, m.Change.Of.ID = true, req.Arg("id")
	if m.To == "" {
		r.Fail("chat is required: a phone number, or the chat JID from the message's event")
	}
	if !account.IsMessageID(m.Change.Of.ID) {
		r.Fail("The path must contain a valid message ID")
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	return h.send(ctx, req, s, m, "")
}

// React handles POST /messages/{id}/reaction.
func (h *Handler) React(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "chat", "emoji", "sender")
	if _, ok := r.Raw["emoji"]; !ok {
		r.Fail(`emoji is required; use "" to remove a reaction`)
	}
	return h.change(ctx, req, s, &r, account.Message{To: r.digits("chat"), Change: &account.Change{
		Kind: account.React, Emoji: r.Text("emoji"), Of: account.Reference{Sender: r.digits("sender")},
	}})
}

// Edit handles PUT /messages/{id}.
func (h *Handler) Edit(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "chat", "message", "caption", "mentions")
	m := account.Message{To: r.digits("chat"), Text: r.digits("message"), Change: &account.Change{Kind: account.Edit}}
	if !isEmpty(r.Raw["mentions"]) { // without the field, the message keeps its mentions
		m.Mentions = r.Texts("mentions", maxMentions)
	}
	caption, hasCaption := r.Raw["caption"]
	switch {
	case hasCaption && m.Text != "":
		r.Fail("exactly one of message and caption is required")
	case hasCaption && string(caption) != "null":
		m.Text, m.Change.Kind = r.digits("caption"), account.EditCaption
	case m.Text == "":
		r.Fail("message is required; to delete the message, use DELETE")
	}
	if utf8.RuneCountInString(m.Text) > MaxText {
		return req.Reject(codes.TextTooLong)
	}
	return h.change(ctx, req, s, &r, m)
}

// Revoke handles DELETE /messages/{id}.
func (h *Handler) Revoke(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.change(ctx, req, s, new(Fields), account.Message{To: req.Arg("chat"), Change: &account.Change{
		Kind: account.Revoke, Of: account.Reference{Sender: req.Arg("sender")},
	}})
}
