package oauth

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"session-manager/router/call"
)

const codeLifetime = time.Minute

// authorize serves GET /oauth/authorize. It doesn't look up the client, so that strangers can't learn the names of keys.
func (s *Server) authorize(_ context.Context, req *call.Request) call.Response {
	params, failed := parseParams(req.Arg(call.RawQuery))
	if failed != nil {
		return failed.response()
	}

	callback := params.Get("redirect_uri")
	if !slices.Contains(s.Callbacks, callback) {
		failed = &failure{"invalid_request", "redirect_uri is not allowed; the server's operator can add it to --mcp-oauth-redirect"}
		return failed.response()
	}

	result := url.Values{"iss": {s.Issuer}}
	if params.Has("state") {
		result.Set("state", params.Get("state"))
	}
	if failed := s.checkAuthorization(params); failed != nil {
		result.Set("error", failed.Code)
		result.Set("error_description", failed.Description)
	} else {
		result.Set("code", s.seal(authorizationCode, claims{
			Client: params.Get("client_id"), Callback: callback, Challenge: params.Get("code_challenge"),
			Expires: time.Now().Add(codeLifetime).Unix(),
		}))
	}

	separator := "?"
	if strings.Contains(callback, "?") {
		separator = "&"
	}
	return call.Response{Status: http.StatusFound, Location: callback + separator + result.Encode()}
}

// checkAuthorization returns why a request gets no code, or nil. It ignores scope, because the key determines the scopes.
func (s *Server) checkAuthorization(params url.Values) *failure {
	challenge, err := base64.RawURLEncoding.DecodeString(params.Get("code_challenge"))
	switch {
	case params.Get("response_type") != "code":
		return &failure{"unsupported_response_type", "response_type must be code"}
	case params.Get("client_id") == "":
		return &failure{"invalid_request", "client_id must be the name of an API key"}
	case params.Get("code_challenge_method") != "S256" || err != nil || len(challenge) != sha256.Size:
		return &failure{"invalid_request", "A code_challenge with the method S256 is required"}
	case !s.isReady():
		return starting
	}
	return s.checkResource(params)
}
