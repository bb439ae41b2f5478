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

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/fair"
	"session-manager/node/media/spool"
	"session-manager/router/call"
	"session-manager/router/internal/form"
)

// bodyBuffer holds a request body, and counts against a memory limit for all bodies. It grows only as data arrives,
// because a declared length costs the caller nothing.
type bodyBuffer struct {
	bytes  []byte
	taken  int64 // bytes counted against the limit
	holder fair.Holder
	server *Server
	file   *spool.File // optional attachment
}

const (
	// freeBodySize is the part of each body that doesn't count against the limit, so that text messages still get
	// through when large bodies have used it up.
	freeBodySize = 4 << 10
	// prefetchSize is how much of a body fasthttp reads before calling the handler: as little as possible.
	prefetchSize = 1
	// chunked is the length that fasthttp reports for a chunked body.
	chunked = -1
)

var (
	errBodiesFull = errors.New("too many request bodies are buffered")
	errTruncated  = errors.New("the body is truncated")
)

// grow doubles the buffer, up to limit bytes.
func (b *bodyBuffer) grow(limit int) error {
	size := max(min(2*cap(b.bytes), limit), freeBodySize)
	if more := int64(size) - freeBodySize - b.taken; more > 0 {
		if !b.server.cfg.Bodies.TryAcquire(b.holder, more) {
			return errBodiesFull
		}
		b.taken += more
	}
	if size > cap(b.bytes) {
		b.bytes = append(make([]byte, 0, size), b.bytes...)
	}
	return nil
}

// release returns the buffer to the pool and closes its file. Neither may be used afterwards.
func (b *bodyBuffer) release() {
	if b.taken > 0 {
		b.server.cfg.Bodies.Release(b.holder, b.taken)
	}
	if b.file != nil {
		_ = b.file.Close()
	}
	b.bytes, b.taken, b.file = b.bytes[:0], 0, nil
	if cap(b.bytes) > freeBodySize {
		b.bytes = nil
	}
	b.server.bodyBuffers.Put(b)
}

// read reads a body of the given length, or until EOF if length is negative. It fails for more than limit bytes.
func (b *bodyBuffer) read(from io.Reader, length, limit int) error {
	if length > limit {
		return fasthttp.ErrBodyTooLarge
	}
	for length < 0 || len(b.bytes) < length {
		if len(b.bytes) == cap(b.bytes) {
			if len(b.bytes) > limit {
				return fasthttp.ErrBodyTooLarge
			}
			target := length
			if length < 0 {
				target = limit + 1 // one extra byte detects an oversized body
			}
			if err := b.grow(target); err != nil {
				return err
			}
		}
		n, err := from.Read(b.bytes[len(b.bytes):cap(b.bytes)])
		b.bytes = b.bytes[:len(b.bytes)+n]
		switch {
		case err == io.EOF && (length < 0 || len(b.bytes) == length):
			length = len(b.bytes)
		case err == io.EOF:
			return errTruncated
		case err != nil:
			return err
		}
	}
	if len(b.bytes) > limit {
		return fasthttp.ErrBodyTooLarge
	}
	return nil
}

// trailerlessReader reads a chunked body and ignores its trailers, even forbidden ones, after which fasthttp closes the
// connection.
type trailerlessReader struct{ io.Reader }

func (u trailerlessReader) Read(b []byte) (int, error) {
	n, err := u.Reader.Read(b)
	if err != nil && err != io.EOF && strings.Contains(err.Error(), "forbidden trailer") {
		err = io.EOF
	}
	return n, err
}

// body reads the request body into req, where it is valid until b.release. If b is nil, the caller must return the
// response.
func (s *Server) body(ctx *fasthttp.RequestCtx, req *call.Request) (b *bodyBuffer, rejected call.Response) {
	if encoding := ctx.Request.Header.ContentEncoding(); len(encoding) > 0 && !strings.EqualFold(string(encoding), "identity") {
		return nil, req.Reject(codes.Encoding)
	}
	b = s.bodyBuffers.Get().(*bodyBuffer)
	b.holder = req.CallerHolder()
	from := ctx.RequestBodyStream()
	if from == nil {
		return b, rejected
	}
	var err error
	limit := min(s.cfg.MaxBody, s.maxBodySize(req.Action)) // for a body without an attachment
	length, isForm := ctx.Request.Header.ContentLength(), bytes.HasPrefix(ctx.Request.Header.ContentType(), multipart)
	if req.Action.Flags&call.AcceptsFile != 0 && (length < 0 || length > maxInlineBody || isForm) {
		err = b.readAttached(ctx, req)
	} else if length >= 0 {
		err = b.read(from, length, limit)
	} else {
		err = b.read(trailerlessReader{from}, chunked, limit)
	}
	if err != nil {
		b.release()
		return nil, rejectUnread(req, err)
	}
	ctx.Request.SetBodyRaw(nil) // marks the stream as consumed
	req.Body = form.TrimBOM(b.bytes)
	// cannot match inside a string, where quotes are escaped
	if req.Action.Flags&call.AcceptsFile != 0 && (req.File != nil || bytes.Contains(req.Body, []byte(`"file"`))) {
		req.Deadline = time.Now().Add(s.cfg.FileTimeout)
	}
	return b, rejected
}

// rejectUnread maps an error from reading a request to a response.
func rejectUnread(req *call.Request, err error) call.Response {
	var small *fasthttp.ErrSmallBuffer
	var network net.Error
	var invalid form.InvalidError
	var slow slowUploadError
	switch {
	case errors.As(err, &small):
		return req.Reject(codes.HeaderTooLarge)
	case errors.Is(err, fasthttp.ErrBodyTooLarge):
		return req.Reject(codes.BodyTooLarge)
	case errors.Is(err, errFileTooLarge):
		return req.Reject(codes.MediaTooLarge)
	case errors.Is(err, spool.ErrFull):
		return req.Reject(codes.Of(account.MediaBusy(err)))
	case errors.As(err, &invalid):
		return req.Reject(codes.InvalidRequest, invalid.Error())
	case errors.Is(err, errBodiesFull):
		return req.Reject(codes.ServerBusy, "Too many large requests are in progress; retry")
	case errors.As(err, &slow):
		return req.Reject(codes.RequestTimeout,
			fmt.Sprintf("The upload is too slow: send at least %d bytes per second, and pause for less than %v",
				minUploadRate, slow.slack))
	case errors.As(err, &network) && network.Timeout(), errors.Is(err, fasthttp.ErrTimeout):
		return req.Reject(codes.RequestTimeout)
	}
	return req.Reject(codes.BadRequest)
}
