package api

import (
	"context"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) botPauseRoutes() []call.Action {
	const flags = call.Slow | call.Idempotent | call.MustExist | call.Audited
	return []call.Action{
		{Name: "bot-pause", Route: "PUT /chats/{chat}/bot-pause", Scope: keys.Send, Number: 96, Flags: flags | call.HasBody,
			Owner: h.PauseBot, Local: h.ForwardIfExists},
		{Name: "bot-pause", Route: "DELETE /chats/{chat}/bot-pause", Scope: keys.Send, Number: 97, Flags: flags,
			Owner: h.ResumeBot, Local: h.ForwardIfExists},
	}
}

// BotPauseStore reads where the bots of any account are paused.
type BotPauseStore interface {
	// PauseEnds returns the end of the latest pause in each chat, or the zero time. A chat is given by its JIDs.
	PauseEnds(ctx context.Context, c ownership.Cliente, chats []address.Chat) ([]time.Time, error)
}

// PauseBot handles PUT /chats/{chat}/bot-pause.
func (h *Handler) PauseBot(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "minutes")
	minutes := Field[int](&r, "minutes", "a whole number")
	if minutes < 1 || minutes > account.MaxBotPauseMinutes {
		r.Fail("minutes must be between 1 and %d", account.MaxBotPauseMinutes)
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}

	set := account.SetBotPause{Chat: req.Arg("chat"), Until: time.Now().Add(time.Duration(minutes) * time.Minute)}
	if err := s.Do(ctx, &set); err != nil {
		return rejectStoredChange(req, err)
	}
	return WarnIfUnresolved(call.JSON(http.StatusOK, struct {
		Until string `json:"bot_paused_until"`
	}{rest.Time(set.Until)}), set.Unresolved)
}

// ResumeBot handles DELETE /chats/{chat}/bot-pause.
func (h *Handler) ResumeBot(ctx context.Context, req *call.Request, s account.Session) call.Response {
	set := account.SetBotPause{Chat: req.Arg("chat")}
	if err := s.Do(ctx, &set); err != nil {
		return rejectStoredChange(req, err)
	}
	return WarnIfUnresolved(call.NoContent, set.Unresolved)
}

// addBotPauses sets BotPausedUntil of the chats in which the bot is paused.
func (h *Handler) addBotPauses(ctx context.Context, c ownership.Cliente, list []chats.Chat) error {
	addresses := make([]address.Chat, len(list))
	for i := range list {
		addresses[i] = []string{list[i].Chat}
	}

	ends, err := h.BotPauses().PauseEnds(ctx, c, addresses)
	for i, end := range ends {
		if end.After(time.Now()) {
			list[i].BotPausedUntil = rest.TimeOrNull(end)
		}
	}
	return err
}
