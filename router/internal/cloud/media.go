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
	Upload(req *call.Request) call.Response
	DescribeMedia(ctx context.Context, req *call.Request, id cloudapi.MediaID) (f *account.ReceivedFile, rejected call.Response)
	ReadMedia(ctx context.Context, req *call.Request, id cloudapi.MediaID) call.Response
	DropMedia(ctx context.Context, req *call.Request, id cloudapi.MediaID) call.Response
}

// unknownType is the media type that clients send when they don't know it.
const unknownType = "application/octet-stream"

// Upload handles POST /{id}/media.
func (h *Handler) Upload(_ context.Context, req *call.Request) call.Response {
	if req.File == nil {
		return reject(req, metaMissingParam, "file is required, as a multipart form part")
	}
	in := parseBody(req)
	if in.failed() {
		return reject(req, in.err.metaError, in.err.details)
	}
	f := *req.File
	if f.Mimetype == unknownType {
		f.Mimetype = ""
	}
	if declared := cmp.Or(in.text("type"), in.text("typeFile")); strings.Contains(declared, "/") {
		f.Mimetype = declared
	}
	req.File = &f
	return in.reportUnread(h.explainNotReady(req, h.cfg.Files.Upload(req)))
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
func (h *Handler) Get(ctx context.Context, req *call.Request) call.Response {
	id, isFile := cloudapi.ParseMediaID(req.Arg("id"))
	if !isFile {
		return h.ForAccount((*Handler).Number)(ctx, req)
	}
	f, rejected := h.cfg.Files.DescribeMedia(ctx, req, id)
	if rejected.Status != 0 {
		return rejected
	}
	return call.JSON(http.StatusOK, fileBody{product, id.String(), req.BaseURL + "/" + id.String() + "/content", f.Mimetype, f.SHA256, f.Size})
}

// Content handles GET /{id}/content, which downloads a file.
func (h *Handler) Content(ctx context.Context, req *call.Request) call.Response {
	return h.file(ctx, req, h.cfg.Files.ReadMedia)
}

// Delete handles DELETE /{id}, where id is a media ID.
func (h *Handler) Delete(ctx context.Context, req *call.Request) call.Response {
	if id, isFile := cloudapi.ParseMediaID(req.Arg("id")); isFile && !id.IsUpload && !req.CanRead() {
		return req.RejectReceivedFile()
	}
	return succeeded(h.file(ctx, req, h.cfg.Files.DropMedia))
}

func (h *Handler) file(
	ctx context.Context, req *call.Request, serve func(context.Context, *call.Request, cloudapi.MediaID) call.Response,
) call.Response {
	id, isFile := cloudapi.ParseMediaID(req.Arg("id"))
	if !isFile {
		return req.Reject(codes.MediaUnknown)
	}
	return serve(ctx, req, id)
}
