package edge

import (
	"bytes"
	"context"
	"io"
	"net"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/router/call"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
)

// write writes an answer. This is the only place that does.
func (s *Server) write(ctx *fasthttp.RequestCtx, q *call.Call, h *head, a *call.Answer) {
	to := &ctx.Response.Header
	to.SetStatusCode(a.Status)
	a.Headers(false, func(name, value string) { to.SetCanonical([]byte(name), []byte(value)) })
	to.SetCanonical([]byte(headerRequestID), []byte(q.RequestID))
	if h.isPrivate {
		to.SetCanonical([]byte(fasthttp.HeaderCacheControl), []byte("no-store")) // answers have private data, and QR codes are secrets
	}
	switch a.Status {
	case fasthttp.StatusUnauthorized:
		to.Set(fasthttp.HeaderWWWAuthenticate, "Bearer")
	case fasthttp.StatusMethodNotAllowed:
		to.Set(fasthttp.HeaderAllow, a.Allow)
	}
	if a.Encoding != "" {
		to.Set(fasthttp.HeaderContentEncoding, a.Encoding)
	}
	if a.Policy != "" {
		to.Set("Content-Security-Policy", a.Policy)
		to.Set("X-Content-Type-Options", "nosniff")
		to.Set(fasthttp.HeaderCacheControl, "no-store") // the parts of a page are of one release
	}
	if len(s.cfg.Origins.Pages) > 0 {
		s.permitPage(ctx, h)
	}
	if s.leaving.Load() {
		ctx.SetConnectionClose()
	}
	if a.Stream != nil {
		s.stream(ctx, q, sse.Source(a.Stream))
		return
	}
	if a.File != nil {
		s.file(ctx, a.File)
		return
	}
	ctx.Response.SetBodyRaw(a.Body)
	if conn, ok := ctx.Conn().(interface{ onceWritten(func()) }); ok && a.Report != "" {
		to, epoch := a.Report, a.Epoch
		conn.onceWritten(func() { s.cfg.Written(q, to, epoch) })
	}
}

// stream takes the connection over, and streams what follows the head.
func (s *Server) stream(ctx *fasthttp.RequestCtx, q *call.Call, source sse.Source) {
	head := &ctx.Response.Header
	head.Set(fasthttp.HeaderCacheControl, "no-store")
	head.Set("X-Accel-Buffering", "no") // nginx would gather events
	head.SetConnectionClose()           // its end is that of the answer
	ctx.HijackSetNoResponse(true)
	ctx.Hijack(func(net.Conn) {
		text := bytes.Clone(head.Header())
		if ctx.Response.SkipBody { // of a HEAD
			source = func(context.Context, io.Writer) error { return nil }
		}
		if conn, ok := ctx.Conn().(interface{ endStalled(time.Duration) error }); ok {
			_ = conn.endStalled(sse.Stalled) // where it fails, so does what follows
		}
		by := sse.Right{Key: q.KeyName(), Stands: func() bool { return s.stillMay(q) }}
		if q.Grant != nil {
			by.Expires = q.Grant.Expires
		}
		s.cfg.Receivers.Serve(ctx.Conn(), text, by, source)
	})
}

// stillMay reports whether the key with which a stream began is for it now.
func (s *Server) stillMay(q *call.Call) bool {
	if q.Grant == nil {
		return true
	}
	now := s.cfg.Keys.Now(q.Grant)
	if now != nil && q.May(keys.Control) && !now.May(keys.Control) { // what it sees was chosen as it began
		return false
	}
	return now != nil && now.May(keys.Read) && (now.All || q.Cliente != 0 && now.Allows(q.Cliente))
}
