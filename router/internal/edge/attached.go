package edge

import (
	"errors"

	"github.com/valyala/fasthttp"

	"session-manager/node/media/spool"
	"session-manager/router/call"
	"session-manager/router/internal/form"
)

// Bodies that may carry a file are read as they come: the file goes to the disk, and the rest into memory.

// inline is the size in bytes up to which a body of JSON is read as a whole, whatever it has.
const inline = 64 << 10

// multipart begins the media type of forms with files.
var multipart = []byte("multipart/")

var errFileTooLarge = errors.New("the file is too large")

// longest returns how many bytes a request may have: those of the largest file as base64, with what else there is to say.
func (s *Server) longest(a *call.Action) int {
	if a != nil && a.Is&call.Attached != 0 {
		return int(s.cfg.Largest)*3/2 + s.cfg.Body // with line breaks
	}
	return s.cfg.Body
}

// tooLong says what is wrong with a request that has more.
func tooLong(a *call.Action) error {
	if a != nil && a.Is&call.Attached != 0 {
		return errFileTooLarge
	}
	return fasthttp.ErrBodyTooLarge
}

// readAttached reads a body with a file.
func (b *payload) readAttached(ctx *fasthttp.RequestCtx, q *call.Call) error {
	if ctx.Request.Header.ContentLength() > b.of.longest(q.Action) {
		return tooLong(q.Action)
	}
	f := form.Form{Said: said{b}, Room: said{b}.room, Open: func() (form.Storage, error) {
		var err error
		b.file, err = b.of.cfg.Spool.Open(b.by)
		return bounded{b.file, b.of.cfg.Largest}, err
	}}
	from := &rateChecker{body: untrailed{ctx.RequestBodyStream()}, conn: ctx.Conn()}
	if err := f.Read(string(ctx.Request.Header.ContentType()), from); err != nil {
		return err
	}
	q.File = f.File
	return nil
}

// said gathers what a request says besides its file.
type said struct{ *payload }

func (s said) Write(b []byte) (int, error) {
	if err := s.room(len(s.bytes) + len(b)); err != nil {
		return 0, err
	}
	if s.bytes = append(s.bytes, b...); len(s.bytes) > s.of.cfg.Body {
		return 0, fasthttp.ErrBodyTooLarge
	}
	return len(b), nil
}

// room makes room for n bytes in all.
func (s said) room(n int) error {
	for n > cap(s.bytes) {
		if cap(s.bytes) > s.of.cfg.Body {
			return fasthttp.ErrBodyTooLarge
		}
		if err := s.grow(s.of.cfg.Body + 1); err != nil {
			return err
		}
	}
	return nil
}

// bounded is a file that may have so many bytes.
type bounded struct {
	*spool.File
	most int64
}

func (b bounded) Write(p []byte) (int, error) {
	if b.Size()+int64(len(p)) > b.most {
		return 0, errFileTooLarge
	}
	return b.File.Write(p)
}
