package media

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// Uploaded answers an upload.
type Uploaded struct {
	ID string `json:"id"` // a cloudapi.MediaID
}

// upload uploads the file that came with the call to WhatsApp, for a node that was asked for it.
func (h *Handler) upload(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	if q.File == nil {
		return q.Refuse(codes.InvalidRequest, "The file is missing")
	}
	c := account.Upload{ID: cloudapi.NewUpload(q.Cliente).String(), File: *q.File}
	if a, ok := h.api.Do(ctx, q, s, &c); !ok {
		return a
	}
	return call.JSON(http.StatusOK, Uploaded{c.ID})
}

// Upload uploads the file of a call, so that it can be sent and read for some weeks. The answer has its media ID, as {"id"}.
func (h *Handler) Upload(q *call.Call) call.Answer {
	asked := *q
	asked.Action, asked.Body, asked.Args, asked.Key = h.api.Numbered(uploadNumber), nil, nil, ""
	return h.api.Ask(&asked)
}
