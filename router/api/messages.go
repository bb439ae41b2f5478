package api

import (
	"context"
	"slices"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/keys"
)

func (h *Handler) messageRoutes() []call.Action {
	return []call.Action{
		{Name: "reaction", Route: "POST /messages/{id}/reaction", Scope: keys.Send, Number: 23, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.React},
		{Name: "edit", Route: "PUT /messages/{id}", Scope: keys.Send, Number: 24, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.Edit},
		{Name: "revoke", Route: "DELETE /messages/{id}", Scope: keys.Send, Number: 25,
			Flags: call.Slow | call.Idempotent | call.Replays | call.Audited, Query: "chat sender", Owner: h.Revoke},
		{Name: "forward", Route: "POST /messages/{id}/forward", Scope: keys.Read | keys.Send, Number: 53,
			Flags: call.Slow | call.Idempotent | call.HasBody, Owner: h.ForwardMessage},
		{Name: "pin", Route: "POST /messages/{id}/pin", Scope: keys.Send, Number: 54, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.Pin},
		{Name: "pin", Route: "DELETE /messages/{id}/pin", Scope: keys.Send, Number: 55, Flags: call.Slow | call.Idempotent | call.Replays,
			Query: "chat sender", Owner: h.Unpin},
		{Name: "vote", Route: "POST /messages/{id}/vote", Scope: keys.Send, Number: 56, Flags: call.Slow | call.Idempotent | call.HasBody,
			Owner: h.Vote},
	}
}

// messageInPath returns the ID of the message that a request refers to. It records a problem if the ID or the message's chat is missing.
func messageInPath(req *call.Request, r *Fields, chat string) (id string) {
	if chat == "" {
		r.Fail("chat is required: a phone number, or the chat JID from the message's event")
	}
	if id = req.Arg("id"); !account.IsMessageID(id) {
		r.Fail("The path must contain a valid message ID")
	}
	return id
}

// change sends a change to the message in the path. It fills in m.Change.Of.ID.
func (h *Handler) change(ctx context.Context, req *call.Request, s account.Session, r *Fields, m account.Message) call.Response {
	m.IncludeChat, m.Change.Of.ID = true, messageInPath(req, r, m.To)
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	return h.send(ctx, req, s, m)
}

// React handles POST /messages/{id}/reaction.
func (h *Handler) React(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "chat", "emoji", "sender")
	if _, ok := r.Raw["emoji"]; !ok {
		r.Fail(`emoji is required; use "" to remove a reaction`)
	}
	return h.change(ctx, req, s, &r, account.Message{To: r.Text("chat"), Change: &account.Change{
		Kind: account.React, Emoji: r.Text("emoji"), Of: account.Reference{Sender: r.Text("sender")},
	}})
}

// Edit handles PUT /messages/{id}.
func (h *Handler) Edit(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "chat", "message", "caption", "mentions", "markdown")
	m := account.Message{To: r.Text("chat"), Text: r.Text("message"), Change: &account.Change{Kind: account.Edit}}
	if !jsonbody.IsEmpty(r.Raw["mentions"]) { // without the field, the message keeps its mentions
		m.Mentions = r.Texts("mentions", maxMentions)
	}
	caption, hasCaption := r.Raw["caption"]
	switch {
	case hasCaption && m.Text != "":
		r.Fail("exactly one of message and caption is required")
	case !jsonbody.IsNull(caption):
		m.Text, m.Change.Kind = r.Text("caption"), account.EditCaption
	case m.Text == "":
		r.Fail("message is required; to delete the message, use DELETE")
	}

	if r.Bool("markdown") {
		convertMarkdown(&m)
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

// ForwardMessage handles POST /messages/{id}/forward.
func (h *Handler) ForwardMessage(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "to", "chat", "sender")
	to, chat := r.Text("to"), r.Text("chat")
	if to == "" {
		r.Fail("to is required: the phone number or JID that receives the message")
	}
	of := account.Reference{ID: messageInPath(req, &r, chat), Sender: r.Text("sender")}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	return h.send(ctx, req, s, account.Message{To: to, Forward: &account.Forward{Of: of, Chat: chat}, IncludeChat: true})
}

// Pin handles POST /messages/{id}/pin.
func (h *Handler) Pin(ctx context.Context, req *call.Request, s account.Session) call.Response {
	const durations = "86400 (24 hours), 604800 (7 days) or 2592000 (30 days)"
	r := ReadFields(req, "chat", "seconds", "sender")
	seconds := account.PinWeek
	if given := Field[*int](&r, "seconds", durations); given != nil {
		seconds = *given
	}
	if seconds != account.PinDay && seconds != account.PinWeek && seconds != account.PinMonth {
		r.Fail("seconds must be %s", durations)
	}
	return h.change(ctx, req, s, &r, account.Message{To: r.Text("chat"), Change: &account.Change{
		Kind: account.Pin, Seconds: seconds, Of: account.Reference{Sender: r.Text("sender")},
	}})
}

// Unpin handles DELETE /messages/{id}/pin.
func (h *Handler) Unpin(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.change(ctx, req, s, new(Fields), account.Message{To: req.Arg("chat"), Change: &account.Change{
		Kind: account.Unpin, Of: account.Reference{Sender: req.Arg("sender")},
	}})
}

// maxVoteOptions limits the options in a vote. It exceeds maxOptions, because that limit doesn't bind other people's polls.
const maxVoteOptions = 100

// Vote handles POST /messages/{id}/vote.
func (h *Handler) Vote(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "chat", "options", "sender")
	if jsonbody.IsNull(r.Raw["options"]) {
		r.Fail("options is required: the names of the chosen options, or [] to withdraw the vote")
	}
	options := r.Texts("options", maxVoteOptions)
	if len(slices.Compact(slices.Sorted(slices.Values(options)))) < len(options) {
		r.Fail("options must not contain duplicates")
	}
	return h.change(ctx, req, s, &r, account.Message{To: r.Text("chat"), Change: &account.Change{
		Kind: account.Vote, Options: options, Of: account.Reference{Sender: r.Text("sender")},
	}})
}
