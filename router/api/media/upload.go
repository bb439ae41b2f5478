package media

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// Uploaded is the response to an upload.
type Uploaded struct {
	ID string `json:"id"` // a cloudapi.MediaID
}

// upload runs on the owner and uploads the request's file to WhatsApp.
func (h *Handler) upload(ctx context.Context, q *call.Request, s account.Session) call.Response {
	if q.File == nil {
		return q.Reject(codes.InvalidRequest, "The file is missing")
	}
	c := account.Upload{ID: cloudapi.NewUpload(q.Cliente).String(), File: *q.File}
	if a, ok := h.api.Do(ctx, q, s, &c); !ok {
		return a
	}
	return call.JSON(http.StatusOK, Uploaded{c.ID})
}

// Upload uploads the request's file, which can then be sent and read for a few weeks. The response body is an Uploaded.
func (h *Handler) Upload(q *call.Request) call.Response {
	forwarded := *q
	forwarded.Action, forwarded.Body, forwarded.Args, forwarded.Key = h.api.ActionByNumber(uploadNumber), nil, nil, ""
	return h.api.Forward(&forwarded)
}
