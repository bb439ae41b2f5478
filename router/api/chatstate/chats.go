package chatstate

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/node/payload"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

// chatBody is the JSON form of a chat's settings.
type chatBody struct {
	chatID
	Archived     bool               `json:"archived"`
	Pinned       bool               `json:"pinned"`
	MutedUntil   payload.MutedUntil `json:"muted_until"`
	Unread       bool               `json:"unread"`
	Disappearing uint32             `json:"disappearing_seconds"`
	Labels       []labelBody        `json:"labels"`
	chats.BotPause
}

// Chat handles GET /chats/{chat}.
func (h *handler) Chat(ctx context.Context, req *call.Request, s account.Session) call.Response {
	read := account.ReadChatSettings{Chat: req.Arg("chat")}
	if resp, ok := h.api.Do(ctx, req, s, &read); !ok {
		return resp
	}
	timer := account.ReadChatTimer{Chat: req.Arg("chat")}
	if resp, ok := h.api.Do(ctx, req, keepsFormerGroups{s}, &timer); !ok {
		return resp
	}
	pause := account.ReadBotPause{Chat: req.Arg("chat")}
	if resp, ok := h.api.Do(ctx, req, s, &pause); !ok {
		return resp
	}

	set := read.Settings
	return call.JSON(http.StatusOK, chatBody{
		chatID: chatIDOf(set.ChatID), Archived: set.Archived, Pinned: set.Pinned, MutedUntil: payload.MutedUntil(set.MutedUntil),
		Unread: set.Unread, Disappearing: timer.Seconds, Labels: labelsOf(set.Labels), BotPause: api.ShowBotPause(pause.Pause),
	})
}

// keepsFormerGroups is a session whose commands don't fail for a group that the account has left. Such a chat still has its settings.
type keepsFormerGroups struct{ account.Session }

func (s keepsFormerGroups) Do(ctx context.Context, c account.Command) error {
	if err := s.Session.Do(ctx, c); !errors.Is(err, account.ErrNotInGroup) && !errors.Is(err, account.ErrGroupUnknown) {
		return err
	}
	return nil
}

// ChangeChat handles PATCH /chats/{chat}.
func (h *handler) ChangeChat(ctx context.Context, req *call.Request, s account.Session) call.Response {
	const yesOrNo, timers = "true or false", "0, 86400, 604800 or 7776000"
	r := api.ReadFields(req, "archived", "pinned", "muted_until", "unread", "disappearing_seconds")
	change := account.ChangeChatSettings{
		Chat: req.Arg("chat"), Archived: optional[bool](&r, "archived", yesOrNo), Pinned: optional[bool](&r, "pinned", yesOrNo),
		Unread: optional[bool](&r, "unread", yesOrNo), MutedUntil: readMutedUntil(&r),
	}
	seconds := optional[int64](&r, "disappearing_seconds", timers)
	switch {
	case len(r.Raw) == 0:
		r.Fail("The body must contain at least one field to change")
	case seconds != nil && !account.IsTimer(*seconds):
		r.Fail("disappearing_seconds must be %s", timers)
	case change.Archived != nil && *change.Archived && change.Pinned != nil && *change.Pinned:
		r.Fail("A chat can't be both archived and pinned")
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	resp, ok := h.api.Do(ctx, req, s, &change)
	var timer account.SetChatTimer
	if ok && seconds != nil { // last, because the other person sees it and it can't be taken back
		timer = account.SetChatTimer{Chat: change.Chat, Seconds: uint32(*seconds), Key: req.Key, BodyHash: hashOf("timer", change.Chat, seconds)}
		if resp, ok = h.api.Do(ctx, req, s, &timer); ok {
			change.Applied = append(change.Applied, "disappearing_seconds")
		}
	}
	if ok {
		resp = h.Chat(ctx, req, s)
		resp.Replayed = timer.Replayed
	}
	if resp = api.WithApplied(resp, change.Applied); seconds != nil {
		return api.WithReport(req, resp)
	}
	return resp
}

// readMutedUntil reads muted_until. It returns nil if the field is absent, and the zero time if it is null.
func readMutedUntil(r *api.Fields) *time.Time {
	const want = `a future time with an offset, "forever", or null to unmute`
	if _, present := r.Raw["muted_until"]; !present {
		return nil
	}
	switch raw := r.Raw["muted_until"]; {
	case jsonbody.IsNull(raw):
		return new(time.Time)
	case jsonbody.Literal(raw) == "forever":
		return new(account.MutedForever)
	}

	until := api.Field[time.Time](r, "muted_until", want)
	if !until.After(time.Now()) {
		r.Fail("muted_until must be %s", want)
	}
	return &until
}

// DeleteChat handles DELETE /chats/{chat}.
func (h *handler) DeleteChat(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.clear(ctx, req, s, account.ClearChat{Delete: true})
}

// ClearChat handles DELETE /chats/{chat}/messages.
func (h *handler) ClearChat(ctx context.Context, req *call.Request, s account.Session) call.Response {
	includeStarred, err := rest.BoolArg(req, "include_starred")
	if err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	return h.clear(ctx, req, s, account.ClearChat{IncludeStarred: includeStarred})
}

func (h *handler) clear(ctx context.Context, req *call.Request, s account.Session, c account.ClearChat) call.Response {
	c.Chat, c.Key = req.Arg("chat"), req.Key
	c.BodyHash = hashOf("clear chat", c.Chat, c.Delete, c.IncludeStarred)
	if resp, ok := api.CheckRejection(ctx, req, s, c.BodyHash); !ok {
		return resp
	}

	resp := h.api.Run(ctx, req, s, &c)
	resp.Replayed = c.Replayed
	return api.WithReport(req, resp)
}

// Star handles PUT /messages/{id}/star.
func (h *handler) Star(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := api.ReadFields(req, "chat", "sender")
	star := account.StarMessage{Chat: r.Text("chat"), Starred: true}
	if sender := optional[string](&r, "sender", "a string"); sender != nil {
		if star.Of.Sender = *sender; *sender == "" {
			r.Fail("sender must be a phone number or a JID")
		}
	}
	return h.star(ctx, req, s, &r, star)
}

// Unstar handles DELETE /messages/{id}/star.
func (h *handler) Unstar(ctx context.Context, req *call.Request, s account.Session) call.Response {
	var r api.Fields
	if slices.Contains(req.Args, call.Arg{Name: "sender"}) {
		r.Fail("sender must be a phone number or a JID")
	}
	return h.star(ctx, req, s, &r, account.StarMessage{Chat: req.Arg("chat"), Of: account.Reference{Sender: req.Arg("sender")}})
}

func (h *handler) star(ctx context.Context, req *call.Request, s account.Session, r *api.Fields, star account.StarMessage) call.Response {
	if star.Chat == "" {
		r.Fail("chat is required: a phone number, or the chat JID from the message's event")
	}
	if star.Of.ID = req.Arg("id"); !account.IsMessageID(star.Of.ID) {
		r.Fail("The path must contain a valid message ID")
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	return h.api.Run(ctx, req, s, &star)
}
