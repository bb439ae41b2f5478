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

// Files have accounts' files by their IDs, at any node: those that were received, and those that callers have uploaded. A refusal has a
// status.
type Files interface {
	// Upload uploads the file of a call. The answer has its ID, as {"id"}.
	Upload(q *call.Call) call.Answer
	DescribeMedia(ctx context.Context, q *call.Call, id cloudapi.MediaID) (f *account.Received, refused call.Answer)
	ReadMedia(ctx context.Context, q *call.Call, id cloudapi.MediaID) call.Answer
	DropMedia(ctx context.Context, q *call.Call, id cloudapi.MediaID) call.Answer
}

// anyType is the media type of a file of which nobody has said anything.
const anyType = "application/octet-stream"

// Upload answers POST /{id}/media.
func (d *Desk) Upload(_ context.Context, q *call.Call) call.Answer {
	if q.File == nil {
		return refuse(q, missing, "file is missing: the part of a form that has the file")
	}
	in := read(q)
	if in.isWrong() {
		return refuse(q, in.then.fault, in.then.details)
	}
	f := *q.File
	if f.Mimetype == anyType {
		f.Mimetype = ""
	}
	if said := cmp.Or(in.text("type"), in.text("typeFile")); strings.Contains(said, "/") {
		f.Mimetype = said
	}
	q.File = &f
	return in.reportUnread(d.whyNot(q, d.cfg.Files.Upload(q)))
}

// fileBody says where a file is.
type fileBody struct {
	Product  string `json:"messaging_product"`
	ID       string `json:"id"`
	URL      string `json:"url"`
	Mimetype string `json:"mime_type"`
	SHA256   string `json:"sha256"`
	Size     int64  `json:"file_size"`
}

// Get answers GET /{id}, of a file or of an account.
func (d *Desk) Get(ctx context.Context, q *call.Call) call.Answer {
	id, isFile := cloudapi.ParseMediaID(q.Arg("id"))
	if !isFile {
		return d.Of((*Desk).Number)(ctx, q)
	}
	f, refused := d.cfg.Files.DescribeMedia(ctx, q, id)
	if refused.Status != 0 {
		return refused
	}
	return call.JSON(http.StatusOK, fileBody{product, id.String(), q.Site + "/" + id.String() + "/content", f.Mimetype, f.SHA256, f.Size})
}

// Content answers GET /{id}/content, with a file.
func (d *Desk) Content(ctx context.Context, q *call.Call) call.Answer {
	return d.file(ctx, q, d.cfg.Files.ReadMedia)
}

// Delete answers DELETE /{id}, of a file.
func (d *Desk) Delete(ctx context.Context, q *call.Call) call.Answer {
	if id, isFile := cloudapi.ParseMediaID(q.Arg("id")); isFile && !id.IsUpload && !q.MayRead() {
		return q.RefuseReceivedFile()
	}
	return succeeded(d.file(ctx, q, d.cfg.Files.DropMedia))
}

func (d *Desk) file(
	ctx context.Context, q *call.Call, answer func(context.Context, *call.Call, cloudapi.MediaID) call.Answer,
) call.Answer {
	id, isFile := cloudapi.ParseMediaID(q.Arg("id"))
	if !isFile {
		return q.Refuse(codes.MediaUnknown)
	}
	return answer(ctx, q, id)
}
