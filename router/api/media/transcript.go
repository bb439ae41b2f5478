package media

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// Transcript handles GET /messages/{id}/transcript. It finds the message as GET /messages/{id} does, which keeps to the caller's chats, and
// knows whether the message was deleted.
func (h *Handler) Transcript(ctx context.Context, req *call.Request) call.Response {
	found := h.api.Message(ctx, req)
	if found.Status == http.StatusNotFound {
		return req.Reject(codes.MediaUnknown)
	} else if found.Status != http.StatusOK {
		return found
	}

	var message struct {
		Chat     string `json:"chat"`
		From     string `json:"from"`
		ViewOnce bool   `json:"view_once"`
		Revoked  any    `json:"revoked"`
	}
	switch err := json.Unmarshal(found.Body, &message); {
	case err != nil:
		return req.Reject(codes.InternalError, err.Error())
	case req.Arg("sender") != "" && req.Arg("sender") != message.From:
		return req.Reject(codes.MediaUnknown, "The message with this ID has another sender; pass its chat, and its from as sender")
	case message.Revoked != nil:
		return req.Reject(codes.MessageDeleted)
	case message.ViewOnce:
		return req.Reject(codes.MediaUnknown, "A view-once message can't be transcribed")
	}

	forwarded := *req
	forwarded.Action = h.api.ActionByNumber(transcribeNumber)
	forwarded.Args = []call.Arg{{Name: "id", Value: req.Arg("id")}, {Name: "chat", Value: message.Chat}, {Name: "sender", Value: message.From}}
	resp := h.api.Forward(&forwarded)

	// The owner is unreachable, or has a release before 1.2. A second transcription is better than none.
	if resp.Status == http.StatusServiceUnavailable && resp.Owner == "" && ctx.Err() == nil {
		return h.transcribe(ctx, &forwarded, nil)
	}
	return resp
}

// transcribe runs on the owner, or on the node that would own a stopped account, so that one cache serves the whole cluster.
func (h *Handler) transcribe(ctx context.Context, req *call.Request, _ account.Session) call.Response {
	f, err := h.fetch(ctx, req, account.FileRef{MessageID: req.Arg("id"), Chat: req.Arg("chat"), Sender: req.Arg("sender"), Transcript: true})
	switch {
	case errors.Is(err, account.ErrTranscriptionLimit):
		midnight := time.Now().Truncate(24 * time.Hour).Add(24 * time.Hour)
		return req.RejectFor(time.Until(midnight), codes.RateLimited, err.Error())
	case errors.Is(err, account.ErrTranscriptRejected):
		body := req.ErrorBody(codes.TranscriptionFailed, err.Error())
		body.Retryable = false
		return req.RejectWith(codes.TranscriptionFailed, body, 0)
	case err != nil:
		return h.rejectFile(req, err)
	}
	defer f.Close()

	text, err := io.ReadAll(io.NewSectionReader(f, 0, f.Size))
	if err != nil {
		return req.Reject(codes.MediaBusy)
	}
	return call.JSON(http.StatusOK, map[string]string{"text": string(text)})
}
