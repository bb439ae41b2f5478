// Package oauth lets hosted assistants, which can't send an API key in a header, sign in to /mcp with OAuth 2.1.
//
// An API key is a client that is registered in advance: its name is the client ID, and the key is the client secret. Anyone can get a
// code (authorize.go), but only the key's holder can redeem it (token.go), so there is no consent page. Nothing is stored. Codes and
// tokens are encrypted with the cluster secret (seal.go), so any node can serve any step.
//
// An access token contains the key itself, which package edge checks like any other. The token therefore ends with that secret, and
// can't be forged from the stored hash, even with the cluster secret.
package oauth

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"session-manager/router/call"
	"session-manager/router/keys"
)

const (
	// Scopes are the only scopes that a client's key may have, because the assistant's vendor holds that key.
	Scopes = keys.Read | keys.Send
	// ResourcePath is the only path that accepts access tokens.
	ResourcePath = "/mcp"

	authorizePath    = "/oauth/authorize"
	tokenPath        = "/oauth/token"
	resourceMetadata = "/.well-known/oauth-protected-resource"
	serverMetadata   = "/.well-known/oauth-authorization-server"
)

// Server is the authorization server.
type Server struct {
	Issuer    string   // the public URL, without a trailing slash
	Callbacks []string // the allowed values of redirect_uri
	Keys      *keys.File
	// DeriveKeys returns a 32-byte key for each cluster secret, starting with the current one. It may return none while the node is starting.
	DeriveKeys func(purpose string) [][]byte
}

// Routes returns this package's rows of the route table. A nil Server has none.
func (s *Server) Routes() []call.Action {
	if s == nil {
		return nil
	}

	routes := []call.Action{
		route("GET "+authorizePath, 0, s.authorize),
		route("POST "+tokenPath, call.HasBody|call.Repeatable, s.token),
	}

	// Clients put the issuer's path after the well-known name (RFC 8414 and RFC 9728).
	paths := []string{""}
	if u, err := url.Parse(s.Issuer); err == nil && u.Path != "" {
		paths = append(paths, u.Path)
	}
	for _, path := range paths {
		routes = append(routes,
			route("GET "+serverMetadata+path, 0, s.describeServer),
			route("GET "+resourceMetadata+path+ResourcePath, 0, s.describeResource))
	}
	return routes
}

func route(pattern string, flags call.Flags, handler func(context.Context, *call.Request) call.Response) call.Action {
	return call.Action{Name: "oauth", Route: pattern, Account: call.NoAccount, Flags: flags | call.OAuth, Local: handler}
}

// Challenge returns the WWW-Authenticate header that tells a client of ResourcePath where to sign in.
func (s *Server) Challenge() string {
	return fmt.Sprintf("Bearer resource_metadata=%q", s.Issuer+resourceMetadata+ResourcePath)
}

func (s *Server) resource() string { return s.Issuer + ResourcePath }

func (s *Server) describeResource(context.Context, *call.Request) call.Response {
	return call.JSON(http.StatusOK, map[string]any{
		"resource":                 s.resource(),
		"authorization_servers":    []string{s.Issuer},
		"scopes_supported":         scopeNames(Scopes),
		"bearer_methods_supported": []string{"header"},
	})
}

// describeServer doesn't use the MCP SDK's type, which would add an empty jwks_uri.
func (s *Server) describeServer(context.Context, *call.Request) call.Response {
	return call.JSON(http.StatusOK, map[string]any{
		"issuer":                                s.Issuer,
		"authorization_endpoint":                s.Issuer + authorizePath,
		"token_endpoint":                        s.Issuer + tokenPath,
		"scopes_supported":                      scopeNames(Scopes),
		"response_types_supported":              []string{"code"},
		"grant_types_supported":                 []string{"authorization_code", "refresh_token"},
		"token_endpoint_auth_methods_supported": []string{"client_secret_basic", "client_secret_post"},
		"code_challenge_methods_supported":      []string{"S256"},

		"authorization_response_iss_parameter_supported": true,
	})
}

func scopeNames(s keys.Scopes) []string { return strings.Split(s.String(), ",") }

// failure is an error in the format of RFC 6749, which clients expect in place of the API's own.
type failure struct {
	Code        string `json:"error"`
	Description string `json:"error_description"`
}

var starting = &failure{"temporarily_unavailable", "This node is starting; retry"}

func (f *failure) response() call.Response {
	resp := call.JSON(http.StatusBadRequest, f)
	switch f.Code {
	case "invalid_client":
		resp.Status = http.StatusUnauthorized
	case starting.Code:
		resp.Status = http.StatusServiceUnavailable
		resp.RetryAfter = call.DefaultRetryAfter
	}
	return resp
}

// parseParams parses a query or a form.
func parseParams(text string) (url.Values, *failure) {
	params, err := url.ParseQuery(text)
	if err != nil {
		return nil, &failure{"invalid_request", "The parameters must be URL-encoded"}
	}

	for _, values := range params {
		if len(slices.Compact(values)) > 1 {
			return nil, &failure{"invalid_request", "A parameter can have only one value"}
		}
	}
	return params, nil
}

// checkResource rejects a request that is meant for another server. Older clients name no resource.
func (s *Server) checkResource(params url.Values) *failure {
	if resource := params.Get("resource"); resource != "" && resource != s.resource() {
		return &failure{"invalid_target", "resource must be " + s.resource()}
	}
	return nil
}
