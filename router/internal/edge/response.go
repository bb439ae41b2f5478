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

// write writes a response. All responses go through it.
func (s *Server) write(ctx *fasthttp.RequestCtx, q *call.Request, h *headers, a *call.Response) {
	to := &ctx.Response.Header
	to.SetStatusCode(a.Status)
	a.Headers(false, func(name, value string) { to.SetCanonical([]byte(name), []byte(value)) })
	to.SetCanonical([]byte(headerRequestID), []byte(q.RequestID))
	if h.isPrivate {
		to.SetCanonical([]byte(fasthttp.HeaderCacheControl), []byte("no-store")) // responses contain private data, and QR codes are secrets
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
		to.Set(fasthttp.HeaderCacheControl, "no-store") // a page must not mix files of different releases
	}
	if len(s.cfg.Origins.Pages) > 0 {
		s.setCORSHeaders(ctx, h)
	}
	if s.noKeepAlive.Load() {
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
		conn.onceWritten(func() { s.cfg.OnDelivered(q, to, epoch) })
	}
}

// stream hijacks the connection and streams the response body.
func (s *Server) stream(ctx *fasthttp.RequestCtx, q *call.Request, source sse.Source) {
	head := &ctx.Response.Header
	head.Set(fasthttp.HeaderCacheControl, "no-store")
	head.Set("X-Accel-Buffering", "no") // otherwise nginx buffers events
	head.SetConnectionClose()           // closing the connection ends the response
	ctx.HijackSetNoResponse(true)
	ctx.Hijack(func(net.Conn) {
		text := bytes.Clone(head.Header())
		if ctx.Response.SkipBody { // HEAD request
			source = func(context.Context, io.Writer) error { return nil }
		}
		if conn, ok := ctx.Conn().(interface{ setStallTimeout(time.Duration) error }); ok {
			_ = conn.setStallTimeout(sse.StallTimeout) // if this fails, so does the next write
		}
		credential := sse.Credential{Key: q.KeyName(), Valid: func() bool { return s.streamAllowed(q) }}
		if q.Grant != nil {
			credential.Expires = q.Grant.Expires
		}
		s.cfg.Receivers.Serve(ctx.Conn(), text, credential, source)
	})
}

// streamAllowed reports whether the key that opened a stream still allows it.
func (s *Server) streamAllowed(q *call.Request) bool {
	if q.Grant == nil {
		return true
	}
	current := s.cfg.Keys.Current(q.Grant)
	// the stream's event types were chosen with the control scope
	if current != nil && q.HasScope(keys.Control) && !current.HasScope(keys.Control) {
		return false
	}
	return current != nil && current.HasScope(keys.Read) && (current.All || q.Cliente != 0 && current.Allows(q.Cliente))
}
