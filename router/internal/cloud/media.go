package cloud

import (
	"cmp"
	"context"
	"net/http"
	"strings"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/router/call"
)

// Files accesses received and uploaded files by media ID, from any node. A response with a nonzero status from
// DescribeMedia is an error.
type Files interface {
	// Upload uploads the request's file, and responds with {"id"}.
	Upload(q *call.Request) call.Response
	DescribeMedia(ctx context.Context, q *call.Request, id cloudapi.MediaID) (f *account.ReceivedFile, rejected call.Response)
	ReadMedia(ctx context.Context, q *call.Request, id cloudapi.MediaID) call.Response
	DropMedia(ctx context.Context, q *call.Request, id cloudapi.MediaID) call.Response
}

// unknownType is the media type that clients send when they don't know it.
const unknownType = "application/octet-stream"

// Upload handles POST /{id}/media.
func (h *Handler) Upload(_ context.Context, q *call.Request) call.Response {
	if q.File == nil {
		return reject(q, metaMissingParam, "file is missing: the part of a form that has the file")
	}
	in := parseBody(q)
	if in.failed() {
		return reject(q, in.err.metaError, in.err.details)
	}
	f := *q.File
	if f.Mimetype == unknownType {
		f.Mimetype = ""
	}
	if declared := cmp.Or(in.text("type"), in.text("typeFile")); strings.Contains(declared, "/") {
		f.Mimetype = declared
	}
	q.File = &f
	return in.reportUnread(h.explainNotReady(q, h.cfg.Files.Upload(q)))
}

// fileBody describes a file and where to download it.
type fileBody struct {
	Product  string `json:"messaging_product"`
	ID       string `json:"id"`
	URL      string `json:"url"`
	Mimetype string `json:"mime_type"`
	SHA256   string `json:"sha256"`
	Size     int64  `json:"file_size"`
}

// Get handles GET /{id}, where id is a media ID or an account.
func (h *Handler) Get(ctx context.Context, q *call.Request) call.Response {
	id, isFile := cloudapi.ParseMediaID(q.Arg("id"))
	if !isFile {
		return h.ForAccount((*Handler).Number)(ctx, q)
	}
	f, rejected := h.cfg.Files.DescribeMedia(ctx, q, id)
	if rejected.Status != 0 {
		return rejected
	}
	return call.JSON(http.StatusOK, fileBody{product, id.String(), q.BaseURL + "/" + id.String() + "/content", f.Mimetype, f.SHA256, f.Size})
}

// Content handles GET /{id}/content, which downloads a file.
func (h *Handler) Content(ctx context.Context, q *call.Request) call.Response {
	return h.file(ctx, q, h.cfg.Files.ReadMedia)
}

// Delete handles DELETE /{id}, where id is a media ID.
func (h *Handler) Delete(ctx context.Context, q *call.Request) call.Response {
	if id, isFile := cloudapi.ParseMediaID(q.Arg("id")); isFile && !id.IsUpload && !q.CanRead() {
		return q.RejectReceivedFile()
	}
	return succeeded(h.file(ctx, q, h.cfg.Files.DropMedia))
}

func (h *Handler) file(
	ctx context.Context, q *call.Request, serve func(context.Context, *call.Request, cloudapi.MediaID) call.Response,
) call.Response {
	id, isFile := cloudapi.ParseMediaID(q.Arg("id"))
	if !isFile {
		return q.Reject(codes.MediaUnknown)
	}
	return serve(ctx, q, id)
}
