package edge

import (
	"bytes"
	"context"

	"github.com/valyala/fasthttp"

	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// authenticate sets q.Grant from the caller's key. If ok is false, the caller must return the response a.
func (s *Server) authenticate(baseCtx context.Context, ctx *fasthttp.RequestCtx, q *call.Request, h *headers) (a call.Response, ok bool) {
	key := h.presentedKey()
	if len(key) > 0 {
		if q.Grant = s.cfg.Keys.Check(key); q.Grant == nil {
			q.Grant = s.cfg.Keys.Lookup(baseCtx, key) // the key may have just been created
		}
	}
	switch {
	case q.Grant != nil:
		return a, true
	case len(key) > 0 && !s.cfg.Keys.IsComplete():
		return q.Reject(codes.NotReady, "This node does not know all API keys yet - retry"), false
	case len(key) == 0 && q.Action != nil && q.Action.Flags&call.Page != 0 && wantsPage(h.accept):
		a = s.cfg.Serve(q) // the page prompts for the key
		a.Status = fasthttp.StatusUnauthorized
		return a, false
	case len(key) == 0:
		s.rejections.add(ctx, q, "missing API key")
	default:
		s.rejections.add(ctx, q, "unknown API key")
	}
	return q.Reject(codes.Unauthorized), false
}

// recheckKey checks the caller's key again after the body has arrived, because the key may have expired, been revoked or lost a scope
// during a long upload. If it returns false, it also returns the response.
func (s *Server) recheckKey(ctx *fasthttp.RequestCtx, q *call.Request) (a call.Response, ok bool) {
	if q.Grant == nil {
		return a, true
	}
	current := s.cfg.Keys.Current(q.Grant)
	if current == nil {
		s.rejections.add(ctx, q, "API key was revoked or expired during the upload")
		return q.Reject(codes.Unauthorized), false
	}
	q.Grant = current
	return s.authorize(ctx, q)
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
func isAllowed(q *call.Request) bool {
	scope := q.Action.Scope
	if q.Action.Flags&call.AnyKey != 0 && q.Grant.Scopes&^keys.Metrics != 0 {
		return true
	}
	return q.Grant.HasScope(scope) && (q.Grant.All || scope == keys.Metrics || q.Cliente != 0 && q.Grant.Allows(q.Cliente))
}

// authorize reports whether the caller's key allows the request. If not, it also returns the response.
func (s *Server) authorize(ctx *fasthttp.RequestCtx, q *call.Request) (a call.Response, ok bool) {
	if isAllowed(q) {
		return a, true
	}
	scope := q.Action.Scope
	reason := "API key lacks the scope " + scope.String() + " - use one made with --scopes " + scope.String()
	switch {
	case scope == keys.Operator:
		reason = "API key is not valid for the operator's routes"
	case scope == keys.Metrics:
		reason = "API key is not valid for metrics - use one made with --scopes metrics"
	case q.Cliente == 0 && !q.Grant.All:
		reason = "API key is not valid for all clientes - name one in X-Cliente-Id; GET /session shows it"
	case !q.Grant.All && !q.Grant.Allows(q.Cliente):
		reason = "API key is not valid for this cliente"
	}
	s.rejections.add(ctx, q, "API key lacks permission", "cliente", q.Cliente, "scope", scope.String())
	return q.Reject(codes.Forbidden, reason), false
}
