package api

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/keys"
)

func (h *Handler) historyRoutes() []call.Action {
	const flags = call.Slow | call.Idempotent | call.HasBody
	return []call.Action{
		{Name: "history", Route: "POST /chats/{chat}/history", Scope: keys.Send, Number: 81, Flags: flags, Owner: h.RequestHistory},
		{Name: "recover", Route: "POST /messages/{id}/recover", Scope: keys.Send, Number: 82, Flags: flags, Owner: h.RecoverMessage},
	}
}

// RequestHistory handles POST /chats/{chat}/history.
func (h *Handler) RequestHistory(ctx context.Context, req *call.Request, s account.Session) call.Response {
	c := account.RequestHistory{Chat: req.Arg("chat"), Key: req.Key}
	if len(bytes.TrimSpace(req.Body)) > 0 {
		r := ReadFields(req, "before")
		if before := Field[*string](&r, "before", "a message ID"); before != nil {
			if c.Before = *before; !account.IsMessageID(c.Before) {
				r.Fail("before must be a message ID")
			}
		}
		if r.Problem != "" {
			return req.Reject(codes.InvalidRequest, r.Problem)
		}
	}
	c.BodyHash = sha256.Sum256(fmt.Appendf(nil, "history %q %q", c.Chat, c.Before))
	resp, ok := h.Do(ctx, req, s, &c)
	if ok {
		resp = phoneAsked(c.ID, c.Replayed)
	}
	return WithReport(req, resp)
}

// RecoverMessage handles POST /messages/{id}/recover.
func (h *Handler) RecoverMessage(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := ReadFields(req, "chat", "sender")
	c := account.RecoverMessage{Chat: r.Text("chat"), Sender: r.Text("sender"), Key: req.Key}
	if c.ID = messageInPath(req, &r, c.Chat); r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	c.BodyHash = sha256.Sum256(fmt.Appendf(nil, "recover %q %q %q", c.Chat, c.Sender, c.ID))
	resp, ok := h.Do(ctx, req, s, &c)
	if ok {
		resp = phoneAsked(c.ID, c.Replayed)
	}
	return WithReport(req, resp)
}

// phoneAsked returns the response to a request that is on its way to the account's phone. The answer's event has id in its payload.
func phoneAsked(id string, replayed bool) call.Response {
	resp := call.JSON(http.StatusAccepted, struct {
		ID string `json:"id"`
	}{id})
	resp.Replayed = replayed
	return resp
}
