package api

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/router/call"
)

// What the account sees of people, and whom it has blocked.

// About answers GET /contacts/{number}/about.
func (h *Handler) About(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	about := account.ReadAbout{Of: q.Arg("number")}
	if a, ok := h.Do(ctx, q, s, &about); !ok {
		return a
	}
	return call.JSON(http.StatusOK, struct {
		About     *string `json:"about"`
		ChangedAt *string `json:"changed_at"`
		Hidden    bool    `json:"hidden"`
	}{orNull(about.Text), milliseconds(about.Since), about.Hidden})
}

// Block answers PUT /contacts/{number}/block.
func (h *Handler) Block(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	return h.Run(ctx, q, s, &account.Block{Who: q.Arg("number")})
}

// Unblock answers DELETE /contacts/{number}/block.
func (h *Handler) Unblock(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	return h.Run(ctx, q, s, &account.Block{Who: q.Arg("number"), End: true})
}

// Blocked answers GET /blocklist.
func (h *Handler) Blocked(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	var blocked account.ListBlocked
	if a, ok := h.Do(ctx, q, s, &blocked); !ok {
		return a
	}
	contacts := make([]Person, len(blocked.People))
	for i, p := range blocked.People {
		contacts[i] = PersonOf(p)
	}
	return call.JSON(http.StatusOK, struct {
		Contacts []Person `json:"contacts"`
	}{contacts})
}
