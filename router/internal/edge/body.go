package edge

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/node/codes"
	"session-manager/node/media/spool"
	"session-manager/router/call"
	"session-manager/router/internal/form"
	"session-manager/router/internal/quota"
)

// payload is a request's body, as far as it has been read. What all of them take has a bound. A caller's word for the length of a body
// costs nothing: its space grows with what has come.
type payload struct {
	bytes []byte
	taken int64  // of the bound
	by    string // the key's name
	of    *Server
	file  *spool.File // that came with it; nil: none did
}

const (
	// freeBody is what any body may take without counting, so that texts still pass where large
	// bodies have used up the bound.
	freeBody = 4 << 10
	// promptBody is what the server reads of a body before its handler is asked: as little as it can.
	promptBody = 1
	// chunked is fasthttp's length of a body that comes in chunks.
	chunked = -1
)

var (
	errBodiesFull = errors.New("too many bytes of bodies")
	errCutOff     = errors.New("body cut off")
)

// grow makes room for more, at most twice of what there is.
func (b *payload) grow(most int) error {
	size := max(min(2*cap(b.bytes), most), freeBody)
	if more := int64(size) - freeBody - b.taken; more > 0 {
		if most := b.of.cfg.BodyBytes; !b.of.cfg.Bodies.Take(b.by, more, most, quota.Most(most)) {
			return errBodiesFull
		}
		b.taken += more
	}
	if size > cap(b.bytes) {
		b.bytes = append(make([]byte, 0, size), b.bytes...)
	}
	return nil
}

// release gives the bytes back. Nobody may use them after it.
func (b *payload) release() {
	if b.taken > 0 {
		b.of.cfg.Bodies.GiveBack(b.by, b.taken)
	}
	if b.file != nil {
		_ = b.file.Close()
	}
	b.bytes, b.taken, b.file = b.bytes[:0], 0, nil
	if cap(b.bytes) > freeBody {
		b.bytes = nil
	}
	b.of.payloads.Put(b)
}

// read reads a body of the length; -1: until it ends. It takes no more than limit.
func (b *payload) read(from io.Reader, length, limit int) error {
	if length > limit {
		return fasthttp.ErrBodyTooLarge
	}
	for length < 0 || len(b.bytes) < length {
		if len(b.bytes) == cap(b.bytes) {
			if len(b.bytes) > limit {
				return fasthttp.ErrBodyTooLarge
			}
			most := length
			if length < 0 {
				most = limit + 1 // one more shows that it is too large
			}
			if err := b.grow(most); err != nil {
				return err
			}
		}
		n, err := from.Read(b.bytes[len(b.bytes):cap(b.bytes)])
		b.bytes = b.bytes[:len(b.bytes)+n]
		switch {
		case err == io.EOF && (length < 0 || len(b.bytes) == length):
			length = len(b.bytes)
		case err == io.EOF:
			return errCutOff
		case err != nil:
			return err
		}
	}
	if len(b.bytes) > limit {
		return fasthttp.ErrBodyTooLarge
	}
	return nil
}

// untrailed is a body in chunks whose trailers are of no interest, not even forbidden ones, after which fasthttp closes the connection.
type untrailed struct{ io.Reader }

func (u untrailed) Read(b []byte) (int, error) {
	n, err := u.Reader.Read(b)
	if err != nil && err != io.EOF && strings.Contains(err.Error(), "forbidden trailer") {
		err = io.EOF
	}
	return n, err
}

// body reads the request's body into the call, until release. If it returns nil, it refuses the request.
func (s *Server) body(ctx *fasthttp.RequestCtx, q *call.Call) (b *payload, refused call.Answer) {
	if encoding := ctx.Request.Header.ContentEncoding(); len(encoding) > 0 && !strings.EqualFold(string(encoding), "identity") {
		return nil, q.Refuse(codes.Encoding)
	}
	b = s.payloads.Get().(*payload)
	b.by = q.KeyName()
	from := ctx.RequestBodyStream()
	if from == nil {
		return b, refused
	}
	var err error
	length, isForm := ctx.Request.Header.ContentLength(), bytes.HasPrefix(ctx.Request.Header.ContentType(), multipart)
	if q.Action.Is&call.Attached != 0 && (length < 0 || length > inline || isForm) {
		err = b.readAttached(ctx, q)
	} else if length >= 0 {
		err = b.read(from, length, s.cfg.Body)
	} else {
		err = b.read(untrailed{from}, chunked, s.cfg.Body)
	}
	if err != nil {
		b.release()
		return nil, refuseUnread(q, err)
	}
	ctx.Request.SetBodyRaw(nil) // it has been read
	q.Body = form.TrimMark(b.bytes)
	if q.Action.Is&call.Attached != 0 && (q.File != nil || bytes.Contains(q.Body, []byte(`"file"`))) { // in a text the quotes are escaped
		q.Deadline = time.Now().Add(s.cfg.FileTime)
	}
	return b, refused
}

// refuseUnread refuses a request that did not come as a whole.
func refuseUnread(q *call.Call, err error) call.Answer {
	var small *fasthttp.ErrSmallBuffer
	var network net.Error
	var invalid form.Invalid
	switch {
	case errors.As(err, &small):
		return q.Refuse(codes.HeaderTooLarge)
	case errors.Is(err, fasthttp.ErrBodyTooLarge):
		return q.Refuse(codes.BodyTooLarge)
	case errors.Is(err, errFileTooLarge):
		return q.Refuse(codes.MediaTooLarge)
	case errors.Is(err, spool.ErrFull):
		return q.Refuse(codes.MediaBusy)
	case errors.As(err, &invalid):
		return q.Refuse(codes.InvalidRequest, invalid.Error())
	case errors.Is(err, errBodiesFull):
		return q.Refuse(codes.ServerBusy, "Too many large requests at once - retry")
	case errors.Is(err, errUploadTooSlow):
		return q.Refuse(codes.RequestTimeout, fmt.Sprintf("The upload is too slow: send at least %d bytes per second, and pause for less than %v",
			minUploadRate, uploadSlack))
	case errors.As(err, &network) && network.Timeout(), errors.Is(err, fasthttp.ErrTimeout):
		return q.Refuse(codes.RequestTimeout)
	}
	return q.Refuse(codes.BadRequest)
}
