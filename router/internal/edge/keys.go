package edge

import (
	"bytes"
	"context"

	"github.com/valyala/fasthttp"

	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// authenticate sets req.Grant from the caller's key. If ok is false, the caller must return resp.
func (s *Server) authenticate(baseCtx context.Context, ctx *fasthttp.RequestCtx, req *call.Request, h *headers) (resp call.Response,
	ok bool) {
	key, withheld := s.callerKey(ctx, h)
	if len(key) > 0 {
		if req.Grant = s.cfg.Keys.Check(key); req.Grant == nil {
			req.Grant = s.cfg.Keys.Lookup(baseCtx, key) // the key may have just been created
		}
	}
	switch {
	case req.Grant != nil:
		req.Grant = req.Grant.Without(withheld)
		return resp, true
	case len(key) > 0 && !s.cfg.Keys.IsComplete():
		return req.Reject(codes.NotReady, "This node has not loaded all API keys yet; retry"), false
	case len(key) == 0 && req.Action != nil && req.Action.Flags&call.Page != 0 && wantsPage(h.accept):
		resp = s.cfg.Serve(req) // the page prompts for the key
		resp.Status = fasthttp.StatusUnauthorized
		return resp, false
	case len(key) == 0:
		s.rejections.add(ctx, req, "missing API key")
	default:
		s.rejections.add(ctx, req, "unknown API key")
	}
	return req.Reject(codes.Unauthorized), false
}

// recheckKey checks the caller's key again, because the key may have expired, been revoked or lost a scope during a long upload or a
// wait. If it returns false, it also returns the response.
func (s *Server) recheckKey(ctx *fasthttp.RequestCtx, req *call.Request) (resp call.Response, ok bool) {
	if req.Grant == nil {
		return resp, true
	}
	current := s.cfg.Keys.Current(req.Grant)
	if current == nil {
		s.rejections.add(ctx, req, "API key was revoked or expired during the upload")
		return req.Reject(codes.Unauthorized), false
	}
	req.Grant = current
	return s.authorize(ctx, req)
}

// presentedKey returns the API key in the request, if any.
func (h *headers) presentedKey() []byte {
	if len(h.apiKey) > 0 {
		return h.apiKey
	}
	scheme, key, ok := bytes.Cut(h.authorization, []byte(" "))
	switch {
	case !ok:
		return h.authorization
	case bytes.EqualFold(scheme, []byte("bearer")):
		return bytes.TrimSpace(key)
	}
	return nil // such as Basic, meant for a proxy in front of this node
}

// wantsPage reports whether the caller accepts HTML.
func wantsPage(accept []byte) bool { return bytes.Contains(accept, []byte("text/html")) }

// isAllowed reports whether the caller's key is valid for the account and has the scope.
func isAllowed(req *call.Request) bool {
	scope := req.Action.Scope
	if req.Action.Flags&call.AnyKey != 0 && req.Grant.Scopes&^keys.Metrics != 0 {
		return true
	}
	if req.Action.Flags&call.OwnAccounts != 0 && req.Cliente == 0 {
		return req.Grant.HasScope(scope)
	}
	return req.Grant.HasScope(scope) && (req.Grant.All || scope == keys.Metrics || req.Cliente != 0 && req.Grant.Allows(req.Cliente))
}

// authorize reports whether the caller's key allows the request. If not, it also returns the response.
func (s *Server) authorize(ctx *fasthttp.RequestCtx, req *call.Request) (resp call.Response, ok bool) {
	if isAllowed(req) {
		return resp, true
	}
	scope := req.Action.Scope
	reason := "API key lacks the scope " + scope.String() + "; use a key created with --scopes " + scope.String()
	switch {
	case scope == keys.Operator:
		reason = "API key is not valid for operator routes"
	case scope == keys.Metrics:
		reason = "API key is not valid for metrics; use a key created with --scopes metrics"
	case req.Cliente == 0 && req.Action.Flags&call.OwnAccounts != 0: // only the scope can be missing
	case req.Cliente == 0 && !req.Grant.All:
		reason = "API key is not valid for all accounts; specify an account in X-Cliente-Id"
	case !req.Grant.All && !req.Grant.Allows(req.Cliente):
		reason = "API key is not valid for this account"
	}
	s.rejections.add(ctx, req, "API key lacks permission", "cliente", req.Cliente, "scope", scope.String())
	return req.Reject(codes.Forbidden, reason), false
}
