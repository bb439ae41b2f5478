package api

import (
	"context"
	"net/http"
	"slices"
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
	// Pauses returns the pause of each chat. A chat is given by its JIDs.
	Pauses(ctx context.Context, c ownership.Cliente, chats []address.Chat) ([]account.BotPause, error)
	// WaitingChats returns all addresses of the chats that need a person. The result is never nil.
	WaitingChats(ctx context.Context, c ownership.Cliente) ([]string, error)
}

// PauseBot handles PUT /chats/{chat}/bot-pause.
func (h *Handler) PauseBot(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "minutes", "needs_person")
	needsPerson := r.Bool("needs_person")
	minutes := Field[int](&r, "minutes", "a whole number")
	if minutes < 1 || minutes > account.MaxBotPauseMinutes {
		r.Fail("minutes must be between 1 and %d", account.MaxBotPauseMinutes)
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}

	set := account.SetBotPause{Chat: req.Arg("chat"), Until: time.Now().Add(time.Duration(minutes) * time.Minute), NeedsPerson: needsPerson}
	if err := s.Do(ctx, &set); err != nil {
		return rejectStoredChange(req, err)
	}
	return WarnIfUnresolved(call.JSON(http.StatusOK, ShowBotPause(set.Pause)), set.Unresolved)
}

// ResumeBot handles DELETE /chats/{chat}/bot-pause.
func (h *Handler) ResumeBot(ctx context.Context, req *call.Request, s account.Session) call.Response {
	set := account.SetBotPause{Chat: req.Arg("chat")}
	if err := s.Do(ctx, &set); err != nil {
		return rejectStoredChange(req, err)
	}
	return WarnIfUnresolved(call.NoContent, set.Unresolved)
}

// addBotPauses sets the BotPause of each chat.
func (h *Handler) addBotPauses(ctx context.Context, c ownership.Cliente, list []chats.Chat) error {
	addresses := make([]address.Chat, len(list))
	for i := range list {
		addresses[i] = []string{list[i].Chat}
	}

	pauses, err := h.BotPauses().Pauses(ctx, c, addresses)
	for i, pause := range pauses {
		list[i].BotPause = ShowBotPause(pause)
	}
	return err
}

// ShowBotPause converts a pause to the API form.
func ShowBotPause(p account.BotPause) chats.BotPause {
	return chats.BotPause{BotPausedUntil: rest.TimeOrNull(p.Until(time.Now())), NeedsPersonSince: rest.TimeOrNull(p.NeedsPersonSince)}
}

// waitingChats returns the addresses of those of the caller's chats that need a person. The result is never nil.
func (h *Handler) waitingChats(ctx context.Context, req *call.Request) ([]string, error) {
	jids, err := h.BotPauses().WaitingChats(ctx, req.Cliente)
	return slices.DeleteFunc(jids, func(jid string) bool { return !req.AllowsChat(jid) }), err
}
