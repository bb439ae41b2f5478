package media

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/router/call"
)

// These are for callers who know a file by its media ID. Refusals are those of GET /messages/{id}/media.

// DescribeMedia returns a file without its content. If it refuses the call, the answer has a status.
func (h *Handler) DescribeMedia(ctx context.Context, q *call.Call, id cloudapi.MediaID) (f *account.Received, refused call.Answer) {
	of, err := h.files.FileOf(ctx, id)
	if err == nil {
		f, err = h.files.Describe(ctx, id.Cliente, of)
	}
	if err != nil {
		return nil, h.refuseFile(q, err)
	}
	f.Mimetype = mediaType(f.Mimetype)
	return f, refused
}

// ReadMedia answers with a file.
func (h *Handler) ReadMedia(ctx context.Context, q *call.Call, id cloudapi.MediaID) call.Answer {
	of, err := h.files.FileOf(ctx, id)
	var f *account.Received
	switch {
	case err != nil:
	case id.IsUpload: // the phone has none
		f, err = h.files.File(ctx, id.Cliente, of)
	default:
		f, err = h.fetch(ctx, q, of)
	}
	if err != nil {
		return h.refuseFile(q, err)
	}
	f.Mimetype = mediaType(f.Mimetype)
	f.Shown = isShown(f.Mimetype)
	return call.Answer{Status: http.StatusOK, Type: f.Mimetype, File: f}
}

// DropMedia deletes an upload, or what this node has cached of a received file.
func (h *Handler) DropMedia(ctx context.Context, q *call.Call, id cloudapi.MediaID) call.Answer {
	if err := h.files.Drop(ctx, id); err != nil {
		return h.refuseFile(q, err)
	}
	return call.NoContent
}
