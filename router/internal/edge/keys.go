package edge

import (
	"bytes"
	"context"

	"github.com/valyala/fasthttp"

	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// authenticate sets what the caller's key grants. If it returns false, it refuses the request.
func (s *Server) authenticate(life context.Context, ctx *fasthttp.RequestCtx, q *call.Call, h *head) (a call.Answer, ok bool) {
	key := h.shownKey()
	if len(key) > 0 {
		if q.Grant = s.cfg.Keys.Check(key); q.Grant == nil {
			q.Grant = s.cfg.Keys.Learn(life, key) // it may have been made a moment ago
		}
	}
	switch {
	case q.Grant != nil:
		return a, true
	case len(key) > 0 && !s.cfg.Keys.IsComplete():
		return q.Refuse(codes.NotReady, "This node does not know all API keys yet - retry"), false
	case len(key) == 0 && q.Action != nil && q.Action.Is&call.Page != 0 && wantsPage(h.accept):
		a = s.cfg.Serve(q) // the page asks for the key
		a.Status = fasthttp.StatusUnauthorized
		return a, false
	case len(key) == 0:
		s.refusals.add(ctx, q, "it has no key")
	default:
		s.refusals.add(ctx, q, "its key is not known")
	}
	return q.Refuse(codes.Unauthorized), false
}

// recheckKey checks the caller's key again after the body has arrived, because the key may have expired, been revoked or lost a scope
// during a long upload. If it returns false, it also returns the response.
func (s *Server) recheckKey(ctx *fasthttp.RequestCtx, q *call.Call) (a call.Answer, ok bool) {
	if q.Grant == nil {
		return a, true
	}
	current := s.cfg.Keys.Now(q.Grant)
	if current == nil {
		s.refusals.add(ctx, q, "its key was revoked or expired while the body arrived")
		return q.Refuse(codes.Unauthorized), false
	}
	q.Grant = current
	return s.permit(ctx, q)
}

// shownKey returns the key that a request shows, or nothing.
func (h *head) shownKey() []byte {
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
	return nil // a browser's Basic, for a proxy before this node
}

// wantsPage reports whether a browser asks for something to be looked at.
func wantsPage(accept []byte) bool { return bytes.Contains(accept, []byte("text/html")) }

// may reports whether the caller's key is valid for the account and has the scope.
func may(q *call.Call) bool {
	scope := q.Action.Scope
	if q.Action.Is&call.AnyKey != 0 && q.Grant.Scopes&^keys.Metrics != 0 {
		return true
	}
	return q.Grant.May(scope) && (q.Grant.All || scope == keys.Metrics || q.Cliente != 0 && q.Grant.Allows(q.Cliente))
}

// permit reports whether the caller's key allows the request. If not, it also returns the answer.
func (s *Server) permit(ctx *fasthttp.RequestCtx, q *call.Call) (a call.Answer, ok bool) {
	if may(q) {
		return a, true
	}
	scope := q.Action.Scope
	why := "API key lacks the scope " + scope.String() + " - use one made with --scopes " + scope.String()
	switch {
	case scope == keys.Operator:
		why = "API key is not valid for the operator's routes"
	case scope == keys.Metrics:
		why = "API key is not valid for metrics - use one made with --scopes metrics"
	case q.Cliente == 0 && !q.Grant.All:
		why = "API key is not valid for all clientes - name one in X-Cliente-Id; GET /session shows it"
	case !q.Grant.All && !q.Grant.Allows(q.Cliente):
		why = "API key is not valid for this cliente"
	}
	s.refusals.add(ctx, q, "its key does not allow that", "cliente", q.Cliente, "scope", scope.String())
	return q.Refuse(codes.Forbidden, why), false
}
