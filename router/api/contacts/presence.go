package contacts

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/keys"
)

func (h *handler) presenceRoutes() []call.Action {
	return []call.Action{
		{Name: "settings", Route: "POST /presence", Scope: keys.Control, Flags: call.HasBody | call.Audited | call.Repeatable,
			Local: h.SetPresence},
		{Name: "settings", Route: "PUT /chats/{chat}/presence", Scope: keys.Control, Flags: call.Audited | call.Repeatable,
			Local: h.WatchPresence},
		{Name: "settings", Route: "DELETE /chats/{chat}/presence", Scope: keys.Control, Flags: call.Audited | call.Repeatable,
			Local: h.UnwatchPresence},
	}
}

// Presence is a setting: any node stores it, and the owner applies it to the current connection and all later ones.

func noContent(account.Settings) call.Response { return call.NoContent }

// SetPresence handles POST /presence, which shows the account online or offline.
func (h *handler) SetPresence(ctx context.Context, req *call.Request) call.Response {
	var body struct {
		State string `json:"state"`
	}
	unknown, err := jsonbody.DecodeKnown(req.Body, &body)
	if err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	if body.State != "online" && body.State != "offline" {
		return req.Reject(codes.InvalidRequest, `Body must be {"state":"online"} or {"state":"offline"}`)
	}
	resp := h.api.UpdateSettings(ctx, req, func(set *account.Settings) error {
		set.Online = body.State == "online"
		return nil
	}, noContent)
	resp.Ignore(unknown)
	return resp
}

// WatchPresence handles PUT /chats/{chat}/presence, which subscribes to a person's presence.
func (h *handler) WatchPresence(ctx context.Context, req *call.Request) call.Response {
	return h.watch(ctx, req, true)
}

// UnwatchPresence handles DELETE /chats/{chat}/presence.
func (h *handler) UnwatchPresence(ctx context.Context, req *call.Request) call.Response {
	return h.watch(ctx, req, false)
}

func (h *handler) watch(ctx context.Context, req *call.Request, follow bool) call.Response {
	jid, err := h.api.Person(req.Arg("chat"))
	if err != nil {
		return req.Reject(codes.InvalidRecipient, err.Error())
	}
	return h.api.UpdateSettings(ctx, req, func(set *account.Settings) error { return set.Watch(jid, follow) }, noContent)
}
