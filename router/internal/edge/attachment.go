package edge

import (
	"errors"

	"github.com/valyala/fasthttp"

	"session-manager/node/media/spool"
	"session-manager/router/call"
	"session-manager/router/internal/form"
)

// A body that may carry a file is streamed: the file goes to disk, and the other fields stay in memory.

// maxInlineBody is the size in bytes up to which a JSON body is read into memory, even if it contains a file.
const maxInlineBody = 64 << 10

// multipart is the content type prefix of forms.
var multipart = []byte("multipart/")

var errFileTooLarge = errors.New("the file is too large")

// maxBodySize returns the size limit of a request body. For an action that accepts a file, it fits the largest file as
// base64 plus the other fields.
func (s *Server) maxBodySize(a *call.Action) int {
	if a != nil && a.Flags&call.AcceptsFile != 0 {
		return int(s.cfg.MaxFile)*3/2 + s.cfg.MaxBody // base64 with line breaks
	}
	if a != nil && a.Scope == 0 && a.CheckToken == nil && a.Flags&call.HasBody != 0 { // strangers must not use up the memory for bodies
		return freeBodySize / 2
	}
	return s.cfg.MaxBody
}

// tooLargeError returns the error for a body that exceeds maxBodySize.
func tooLargeError(a *call.Action) error {
	if a != nil && a.Flags&call.AcceptsFile != 0 {
		return errFileTooLarge
	}
	return fasthttp.ErrBodyTooLarge
}

// readAttached reads a body with a file.
func (b *bodyBuffer) readAttached(ctx *fasthttp.RequestCtx, req *call.Request) error {
	if ctx.Request.Header.ContentLength() > b.server.maxBodySize(req.Action) {
		return tooLargeError(req.Action)
	}
	f := form.Form{Fields: fieldWriter{b}, Reserve: fieldWriter{b}.reserve, Holder: req.Holder(), Open: func() (form.Storage, error) {
		var err error
		b.file, err = b.server.cfg.Spool.Open(req.Holder())
		return limitedFile{b.file, b.server.cfg.MaxFile}, err
	}}
	f.AcceptsAlbum = req.Action.Flags&call.AcceptsAlbum != 0
	from := &rateChecker{body: trailerlessReader{ctx.RequestBodyStream()}, conn: ctx.Conn(), slack: b.server.cfg.UploadSlack}
	if err := f.Read(string(ctx.Request.Header.ContentType()), from); err != nil {
		return err
	}
	req.File = f.File
	req.RejectUnlessRetry(f.Doubt)
	return nil
}

// fieldWriter collects the fields of a request other than its file.
type fieldWriter struct{ *bodyBuffer }

func (s fieldWriter) Write(b []byte) (int, error) {
	if err := s.reserve(len(s.bytes) + len(b)); err != nil {
		return 0, err
	}
	if s.bytes = append(s.bytes, b...); len(s.bytes) > s.server.cfg.MaxBody {
		return 0, fasthttp.ErrBodyTooLarge
	}
	return len(b), nil
}

// reserve grows the buffer to hold n bytes in total.
func (s fieldWriter) reserve(n int) error {
	for n > cap(s.bytes) {
		if cap(s.bytes) > s.server.cfg.MaxBody {
			return fasthttp.ErrBodyTooLarge
		}
		if err := s.grow(s.server.cfg.MaxBody + 1); err != nil {
			return err
		}
	}
	return nil
}

// limitedFile is a spool file with a size limit.
type limitedFile struct {
	*spool.File
	limit int64
}

func (b limitedFile) Write(p []byte) (int, error) {
	if b.Size()+int64(len(p)) > b.limit {
		return 0, errFileTooLarge
	}
	return b.File.Write(p)
}
