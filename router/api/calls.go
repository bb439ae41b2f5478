package api

import (
	"context"

	"session-manager/node/account"
	"session-manager/router/call"
)

// RejectCall answers POST /calls/{id}/reject.
func (h *Handler) RejectCall(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	return h.Run(ctx, q, s, &account.RejectCall{ID: q.Arg("id")})
}
