package api

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/router/call"
)

// maxTypingSeconds limits how long the node renews a typing indicator.
const maxTypingSeconds = 120

// ShowTyping handles POST /chats/{chat}/typing.
func (h *Handler) ShowTyping(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "state", "seconds", "unless_bot_paused")
	seconds := Field[int](&r, "seconds", "a whole number")
	show := account.ShowTyping{Chat: req.Arg("chat"), State: account.Typing(r.Text("state")), Duration: time.Duration(seconds) * time.Second}
	show.UnlessBotPaused = r.Bool("unless_bot_paused")

	switch {
	case seconds < 0 || seconds > maxTypingSeconds:
		r.Fail("seconds must be between 0 and %d", maxTypingSeconds)
	case show.State == account.TypingPaused && seconds > 0:
		r.Fail("seconds requires the state typing or recording")
	case show.State != account.TypingText && show.State != account.TypingRecording && show.State != account.TypingPaused:
		r.Fail("state must be typing, recording or paused")
	}
	return h.runIfValid(ctx, req, s, &r, &show)
}
