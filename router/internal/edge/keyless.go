package edge

import (
	"context"

	"github.com/valyala/fasthttp"

	"session-manager/router/call"
)

// handleKeyless runs a request to a route that needs no API key: a probe, a page's file, or a route that checks a token of its own.
func (s *Server) handleKeyless(baseCtx context.Context, ctx *fasthttp.RequestCtx, req *call.Request, h *headers) call.Response {
	flags := req.Action.Flags
	if flags&call.NeedsCredential != 0 {
		req.Credential, h.isPrivate = string(h.presentedKey()), true
	}
	if isOAuth(req.Action) {
		req.Set(call.RawQuery, string(ctx.URI().QueryString()))
		req.Credential = string(h.authorization)
		h.isPrivate = true
	}
	if flags&call.SignedByChatwoot != 0 {
		for _, name := range []string{call.ChatwootSignature, call.ChatwootTimestamp} {
			req.Set(name, string(ctx.Request.Header.Peek(name)))
		}
	}
	if rejected, ok := checkToken(baseCtx, req); !ok {
		return rejected
	}

	if flags&call.HasBody != 0 {
		b, rejected := s.body(ctx, req)
		if b == nil {
			return rejected
		}
		defer b.release()
	}
	resp := s.cfg.Serve(req)
	if isOAuth(req.Action) && resp.Status == fasthttp.StatusUnauthorized {
		s.rejections.add(ctx, req, "unknown OAuth client or secret")
	}
	if flags&call.Audited != 0 && resp.Status < fasthttp.StatusBadRequest { // anyone can cause a rejection, and could flood the log
		s.audit(ctx, req, &resp, ctx.Time())
	}
	return resp
}

// checkToken runs the action's CheckToken, if it has one.
func checkToken(ctx context.Context, req *call.Request) (rejected call.Response, ok bool) {
	if req.Action.CheckToken == nil {
		return rejected, true
	}

	ctx, cancel := context.WithDeadline(ctx, req.Deadline)
	defer cancel()
	return req.Action.CheckToken(ctx, req)
}
