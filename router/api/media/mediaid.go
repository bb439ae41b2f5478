package media

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/router/call"
)

// These methods address a file by its media ID. Their errors are those of GET /messages/{id}/media.

// DescribeMedia returns a file's metadata. A response with a nonzero status rejects the request.
func (h *Handler) DescribeMedia(ctx context.Context, req *call.Request, id cloudapi.MediaID) (f *account.ReceivedFile,
	rejected call.Response) {
	of, err := h.files.FileOf(ctx, id)
	if err == nil {
		f, err = h.files.Describe(ctx, id.Cliente, of)
	}
	if err != nil {
		return nil, h.rejectFile(req, err)
	}
	f.Mimetype = mediaType(f.Mimetype)
	return f, rejected
}

// ReadMedia responds with a file's content.
func (h *Handler) ReadMedia(ctx context.Context, req *call.Request, id cloudapi.MediaID) call.Response {
	of, err := h.files.FileOf(ctx, id)
	var f *account.ReceivedFile
	switch {
	case err != nil:
	case id.IsUpload: // the phone has no copy
		f, err = h.files.File(ctx, id.Cliente, of)
	default:
		f, err = h.fetch(ctx, req, of)
	}
	if err != nil {
		return h.rejectFile(req, err)
	}
	f.Mimetype = mediaType(f.Mimetype)
	f.Inline = isInlineSafe(f.Mimetype)
	return call.Response{Status: http.StatusOK, Type: f.Mimetype, File: f}
}

// DropMedia deletes an upload, or removes a received file from this node's cache.
func (h *Handler) DropMedia(ctx context.Context, req *call.Request, id cloudapi.MediaID) call.Response {
	if err := h.files.Drop(ctx, id); err != nil {
		return h.rejectFile(req, err)
	}
	return call.NoContent
}
