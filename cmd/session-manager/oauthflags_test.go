package main

import (
	"slices"
	"strings"
	"testing"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/router/keys"
)

func TestOAuthFlags(t *testing.T) {
	const local = "http://[::1]:9/callback"
	for flags, want := range map[string][]string{
		"": nil, "--mcp-oauth": defaultCallbacks, "--mcp-oauth --mcp-oauth-redirect " + local: {local},
	} {
		o := parseOptions(t, append(strings.Fields(flags), "--admin-key", keys.Generate(), "--public-url", "https://example.com/wa/")...)
		if !slices.Equal(o.OAuthCallbacks, want) {
			t.Errorf("%s: got the callbacks %q, want %q", flags, o.OAuthCallbacks, want)
		}
	}

	for want, c := range map[string]serveCmd{
		"requires --mcp-oauth": {MCPOAuthRedirect: []string{local}},
		"requires API keys":    {MCPOAuth: true, PublicURL: "https://example.com"},
		"--public-url":         {MCPOAuth: true, AdminKey: "k"},
		"HTTPS":                {MCPOAuth: true, AdminKey: "k", PublicURL: "http://example.com"},
		"lowercase":            {MCPOAuth: true, AdminKey: "k", PublicURL: "https://Example.com"},
		"exact URL":            {MCPOAuth: true, AdminKey: "k", PublicURL: "http://localhost", MCPOAuthRedirect: []string{local + "/*"}},
	} {
		if err := c.configureOAuth(&app.Options{PublicURL: c.PublicURL}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}
