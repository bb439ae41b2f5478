package api

import (
	"context"

	"session-manager/node/account"
	"session-manager/router/call"
	"session-manager/router/keys"
)

func (h *Handler) callRoutes() []call.Action {
	return []call.Action{
		{Name: "reject-call", Route: "POST /calls/{id}/reject", Scope: keys.Send, Number: 50, Flags: call.Slow | call.Idempotent,
			Owner: h.RejectCall},
	}
}

// RejectCall handles POST /calls/{id}/reject.
func (h *Handler) RejectCall(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.Run(ctx, req, s, &account.RejectCall{ID: req.Arg("id")})
}
