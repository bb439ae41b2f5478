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
func (h *Handler) upload(ctx context.Context, req *call.Request, s account.Session) call.Response {
	if req.File == nil {
		return req.Reject(codes.InvalidRequest, "The file is missing")
	}
	c := account.Upload{ID: cloudapi.NewUpload(req.Cliente).String(), File: *req.File}
	if resp, ok := h.api.Do(ctx, req, s, &c); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, Uploaded{c.ID})
}

// Upload uploads the request's file, which can then be sent and read for a few weeks. The response body is an Uploaded.
func (h *Handler) Upload(req *call.Request) call.Response {
	forwarded := *req
	forwarded.Action, forwarded.Body, forwarded.Args, forwarded.Key = h.api.ActionByNumber(uploadNumber), nil, nil, ""
	return h.api.Forward(&forwarded)
}
