package main

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	"session-manager/cmd/session-manager/internal/app"
)

// defaultCallbacks are the OAuth callbacks of ChatGPT and Claude.
var defaultCallbacks = []string{"https://chatgpt.com/connector_platform_oauth_redirect", "https://claude.ai/api/mcp/auth_callback"}

// configureOAuth validates --mcp-oauth and the flags that it depends on.
func (c *serveCmd) configureOAuth(o *app.Options) error {
	if !c.MCPOAuth {
		if len(c.MCPOAuthRedirect) > 0 {
			return errors.New("--mcp-oauth-redirect: requires --mcp-oauth")
		}
		return nil
	}

	switch u, ok := parseOAuthURL(o.PublicURL); {
	case !c.requiresKey():
		return errors.New("--mcp-oauth: requires API keys; pass --api-keys-file or --admin-key-file")
	case !ok:
		return errors.New("--mcp-oauth: requires a --public-url with HTTPS or on loopback")
	case u.Host != strings.ToLower(u.Host) || u.Port() == "443": // clients normalize the URL, which must then match byte for byte
		return errors.New("--mcp-oauth: requires a --public-url with its host in lowercase and without :443")
	}

	o.OAuthCallbacks = defaultCallbacks
	if len(c.MCPOAuthRedirect) > 0 {
		o.OAuthCallbacks = c.MCPOAuthRedirect
	}
	for _, callback := range o.OAuthCallbacks {
		if _, ok := parseOAuthURL(callback); !ok {
			return fmt.Errorf("--mcp-oauth-redirect: %q is not an exact URL with HTTPS or on loopback", callback)
		}
	}
	return nil
}

// parseOAuthURL reports false unless text is a URL that credentials may be sent to, without a fragment or a wildcard.
func parseOAuthURL(text string) (u *url.URL, ok bool) {
	u, err := url.Parse(text)
	if err != nil || u.Hostname() == "" || strings.ContainsAny(text, "#*{") {
		return nil, false
	}
	return u, u.Scheme == "https" || u.Scheme == "http" && isLoopback(net.JoinHostPort(u.Hostname(), "0"))
}
