package oauth

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"net/url"
	"strings"
	"time"

	"session-manager/router/call"
	"session-manager/router/keys"
)

const tokenLifetime = time.Hour

// token serves POST /oauth/token.
func (s *Server) token(ctx context.Context, req *call.Request) call.Response {
	if !s.isReady() {
		return starting.response()
	}

	params, failed := parseParams(string(req.Body))
	if failed != nil {
		return failed.response()
	}

	name, key := credentials(req, params)
	g, failed := s.authenticate(ctx, name, key)
	if failed != nil {
		return failed.response()
	}
	if failed := s.checkRedemption(g, params); failed != nil {
		return failed.response()
	}

	return call.JSON(http.StatusOK, map[string]any{
		"token_type":    "Bearer",
		"access_token":  s.seal(accessToken, claims{Key: key, Expires: time.Now().Add(tokenLifetime).Unix()}),
		"expires_in":    int(tokenLifetime.Seconds()),
		"refresh_token": s.seal(refreshToken, claims{Reference: g.Reference()}), // useless without the key, so it needs no expiry
		"scope":         strings.Join(scopeNames(g.Scopes), " "),
	})
}

// credentials returns the client's ID and secret, from the Authorization header or else from the form.
func credentials(req *call.Request, params url.Values) (name, key string) {
	r := http.Request{Header: http.Header{"Authorization": {req.Credential}}}
	name, key, ok := r.BasicAuth()
	if !ok {
		return params.Get("client_id"), params.Get("client_secret")
	}

	// RFC 6749 has clients escape both. A malformed value becomes empty, which matches no key.
	name, _ = url.QueryUnescape(name)
	key, _ = url.QueryUnescape(key)
	return name, key
}

// authenticate returns the grant of a client's key.
func (s *Server) authenticate(ctx context.Context, name, key string) (*keys.Grant, *failure) {
	g := s.Keys.Check([]byte(key))
	if g == nil {
		g = s.Keys.Lookup(ctx, []byte(key)) // the key may have just been created
	}

	if g == nil || g.Name != name {
		return nil, &failure{"invalid_client", "client_secret must be a valid API key, and client_id its name"}
	}
	if excess := g.Scopes &^ Scopes; excess != 0 {
		return nil, &failure{"unauthorized_client", "An assistant's key can have only the scopes read and send, not " + excess.String()}
	}
	return g, nil
}

// checkRedemption returns why the client with the grant g can't redeem its code or refresh token, or nil.
func (s *Server) checkRedemption(g *keys.Grant, params url.Values) *failure {
	switch params.Get("grant_type") {
	case "authorization_code":
		c, ok := s.open(authorizationCode, params.Get("code"))
		hash := sha256.Sum256([]byte(params.Get("code_verifier")))
		switch {
		case !ok || c.Client != g.Name:
			return &failure{"invalid_grant", "The code is invalid, has expired, or belongs to another client"}
		case params.Has("redirect_uri") && params.Get("redirect_uri") != c.Callback: // OAuth 2.1 lets a client omit it
			return &failure{"invalid_grant", "redirect_uri differs from that of the authorization request"}
		case base64.RawURLEncoding.EncodeToString(hash[:]) != c.Challenge:
			return &failure{"invalid_grant", "code_verifier doesn't match code_challenge"}
		}

	case "refresh_token":
		if c, ok := s.open(refreshToken, params.Get("refresh_token")); !ok || c.Reference != g.Reference() {
			return &failure{"invalid_grant", "The refresh token is invalid, or belongs to another key; sign in again"}
		}

	default:
		return &failure{"unsupported_grant_type", "grant_type must be authorization_code or refresh_token"}
	}
	return s.checkResource(params)
}
