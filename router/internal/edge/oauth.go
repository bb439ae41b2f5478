package edge

import (
	"github.com/valyala/fasthttp"

	"session-manager/router/call"
	"session-manager/router/internal/oauth"
	"session-manager/router/keys"
)

// acceptsTokens reports whether a request may present an access token in place of an API key. The method doesn't matter: clients also
// try GET, and would sign in again if they got 401 instead of 405.
func (s *Server) acceptsTokens(ctx *fasthttp.RequestCtx) bool {
	return s.cfg.OAuth != nil && string(trimmed(ctx.Path())) == oauth.ResourcePath
}

// callerKey returns the caller's API key, and the scopes that the caller can't use because the key came in an access token.
func (s *Server) callerKey(ctx *fasthttp.RequestCtx, h *headers) (key []byte, withheld keys.Scopes) {
	if s.acceptsTokens(ctx) {
		if key := s.cfg.OAuth.KeyOf(h.presentedKey()); key != nil {
			return key, ^oauth.Scopes
		}
	}
	return h.presentedKey(), 0
}

// challenge returns the WWW-Authenticate header of a 401.
func (s *Server) challenge(ctx *fasthttp.RequestCtx, req *call.Request, h *headers) string {
	switch {
	case s.acceptsTokens(ctx) && len(h.presentedKey()) > 0: // RFC 6750 wants no error for a request without credentials
		return s.cfg.OAuth.Challenge() + `, error="invalid_token"`
	case s.acceptsTokens(ctx):
		return s.cfg.OAuth.Challenge()
	case isOAuth(req.Action):
		return `Basic realm="oauth"`
	}
	return "Bearer"
}

func isOAuth(a *call.Action) bool { return a != nil && a.Flags&call.OAuth != 0 }
