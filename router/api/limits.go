package api

import (
	"context"
	"errors"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) limitRoutes() []call.Action {
	return []call.Action{
		{Name: "limits", Route: "GET /session/limits", Scope: keys.Read, Number: 57, Flags: call.Slow | call.MustExist,
			Owner: h.ShowLimits, Local: h.ForwardIfExists},
	}
}

// limitsBody is the JSON form of what limits an account's messages.
type limitsBody struct {
	SendPace   int64        `json:"send_pace_ms"`
	OutboxPace int64        `json:"outbox_pace_ms"`
	NewChats   newChatsBody `json:"new_chats"`
	Quota      *quotaBody   `json:"quota"`
	Lock       *lockBody    `json:"lock"`
	CheckedAt  *string      `json:"checked_at"`
}

type newChatsBody struct {
	Allowed     *int    `json:"allowed"` // null without the setting new_chats_per_day, like Used
	Used        *int    `json:"used"`
	NextAt      *string `json:"next_at"`
	PausedUntil *string `json:"paused_until"`
}

type quotaBody struct {
	Total       *int    `json:"total"` // null if there is no quota
	Used        int     `json:"used"`
	Status      *string `json:"status"`
	CycleEndsAt *string `json:"cycle_ends_at"`
}

type lockBody struct {
	Active bool    `json:"active"`
	Type   *string `json:"type"`
	Until  *string `json:"until"`
}

func limitsOf(l *account.Limits) limitsBody {
	b := limitsBody{
		SendPace: l.SendPace.Milliseconds(), OutboxPace: l.OutboxPace.Milliseconds(), CheckedAt: rest.TimeOrNull(l.CheckedAt),
		NewChats: newChatsBody{NextAt: rest.TimeOrNull(l.NextNewChat), PausedUntil: rest.TimeOrNull(l.PausedUntil)},
	}
	if l.NewChatsAllowed > 0 {
		b.NewChats.Allowed, b.NewChats.Used = &l.NewChatsAllowed, &l.NewChatsUsed
	}
	if q := l.Quota; q != nil {
		b.Quota = &quotaBody{Used: q.Used, Status: rest.OrNull(q.Status), CycleEndsAt: rest.TimeOrNull(q.CycleEnd)}
		if q.Total >= 0 {
			b.Quota.Total = &q.Total
		}
	}
	if lock := l.Lock; lock != nil {
		b.Lock = &lockBody{lock.Active, rest.OrNull(lock.Type), rest.TimeOrNull(lock.Until)}
	}
	return b
}

// ShowLimits handles GET /session/limits.
func (h *Handler) ShowLimits(ctx context.Context, req *call.Request, s account.Session) call.Response {
	if _, reason := readable(ctx, s); reason != "" { // a session that is about to be READY can ask WhatsApp
		return call.NotStarted(reason)
	}
	var read account.ReadLimits
	switch err := s.Do(ctx, &read); {
	case errors.Is(err, account.ErrStoreUnavailable):
		return req.Reject(codes.StoreUnavailable)
	case err != nil:
		return RejectCommand(req, err)
	}
	return call.JSON(http.StatusOK, limitsOf(&read.Limits))
}
