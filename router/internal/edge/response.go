package edge

import (
	"bytes"
	"cmp"
	"context"
	"io"
	"net"
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"session-manager/router/call"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
)

// write writes a response. All responses go through it.
func (s *Server) write(ctx *fasthttp.RequestCtx, req *call.Request, h *headers, resp *call.Response) {
	to := &ctx.Response.Header
	to.SetStatusCode(resp.Status)
	resp.Headers(false, func(name, value string) { to.SetCanonical([]byte(name), []byte(value)) })
	to.SetCanonical([]byte(headerRequestID), []byte(req.RequestID))
	if h.isPrivate {
		to.SetCanonical([]byte(fasthttp.HeaderCacheControl), []byte("no-store")) // responses contain private data, and QR codes are secrets
	}
	switch resp.Status {
	case fasthttp.StatusUnauthorized:
		to.Set(fasthttp.HeaderWWWAuthenticate, s.challenge(ctx, req, h))
	case fasthttp.StatusMethodNotAllowed:
		to.Set(fasthttp.HeaderAllow, resp.Allow)
	}
	if resp.WillFail != "" {
		to.Set("X-Will-Fail", resp.WillFail)
	}
	if resp.Encoding != "" {
		to.Set(fasthttp.HeaderContentEncoding, resp.Encoding)
	}
	if resp.Policy != "" {
		to.Set("Content-Security-Policy", resp.Policy)
		to.Set("X-Content-Type-Options", "nosniff")
		to.Set(fasthttp.HeaderCacheControl, "no-store") // a page must not mix files of different releases
	}
	if len(s.cfg.Origins.Pages) > 0 {
		s.setCORSHeaders(ctx, h)
	}
	if s.noKeepAlive.Load() {
		ctx.SetConnectionClose()
	}
	if resp.Stream != nil {
		s.stream(ctx, req, sse.Source(resp.Stream))
		return
	}
	if resp.File != nil {
		s.file(ctx, req, h, resp.File)
		return
	}
	if resp.Export != nil {
		s.export(ctx, resp.Export)
		return
	}
	ctx.Response.SetBodyRaw(resp.Body)
	if conn, ok := ctx.Conn().(interface{ onceWritten(func()) }); ok && resp.Report != "" {
		to, epoch := resp.Report, resp.Epoch
		conn.onceWritten(func() { s.cfg.OnDelivered(req, to, epoch) })
	}
}

// stream hijacks the connection and streams the response body.
func (s *Server) stream(ctx *fasthttp.RequestCtx, req *call.Request, source sse.Source) {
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
		credential := sse.Credential{Key: req.KeyName(), Valid: func() bool { return s.streamAllowed(req) && !s.cfg.EndsStream(req) }}
		if req.Grant != nil {
			credential.Expires = func() time.Time { return cmp.Or(s.cfg.Keys.Current(req.Grant), req.Grant).ValidUntil() }
		}
		s.cfg.Receivers.Serve(ctx.Conn(), text, credential, source)
	})
}

// streamAllowed reports whether the key that opened a stream still allows it.
func (s *Server) streamAllowed(req *call.Request) bool {
	if req.Grant == nil {
		return true
	}
	current := s.cfg.Keys.Current(req.Grant)
	// the stream's event types were chosen with the control scope
	if current != nil && req.HasScope(keys.Control) && !current.HasScope(keys.Control) {
		return false
	}
	// The stream filters by the chats that the key had when it was opened.
	if current != nil && !slices.Equal(current.Chats, req.Grant.Chats) {
		return false
	}
	return current != nil && current.HasScope(keys.Read) && (current.All || req.Cliente != 0 && current.Allows(req.Cliente))
}
