package router

import (
	"io"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/router/internal/edge"
)

// raw sends a request with the given request line and headers, and returns the whole response.
func raw(t *testing.T, address, head string) string {
	t.Helper()
	c := dialAndWrite(t, address, head+"\r\nConnection: close\r\n\r\n", 1)[0]
	resp, err := io.ReadAll(c)
	if err != nil {
		t.Fatal(err)
	}
	return string(resp)
}

// Pages of other origins can't call any route on a port without keys, whatever host name they use.
func TestForeignOriginsAreRejectedOnPortsWithoutKeys(t *testing.T) {
	t.Parallel()
	origins := func(c *Config) {
		c.Origins = edge.Origins{Hosts: []string{"app.example"}, Pages: []string{"https://hub.example"}}
	}
	withAuth, _ := startWithAuth(t, origins)
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	open := start(t, w, origins)
	routes := []string{"PUT /drains/node1", "DELETE /owners/51/target", "POST /send", "GET /status", "GET /cluster", "GET /metrics", "GET /",
		"GET /livez", "GET /health",
		"HEAD /health", "OPTIONS /status", "GET /api/whatsapp/51/status", "GET /nothing"}
	for _, at := range []struct{ name, address string }{{"trusted", withAuth.trusted}, {"public, no keys", open.public},
		{"trusted, no keys", open.trusted}} {
		for _, route := range routes {
			for _, from := range []string{"Host: evil.example\r\nOrigin: http://evil.example", "Host: evil.example:3001",
				"Host: 127.0.0.1.evil.example", "Host: localhost.",
				"Host: 127.0.0.1:3001\r\nOrigin: http://evil.example", "Host: localhost\r\nOrigin: null", "Host: localhost:3001\r\nOrigin: " +
					"http://localhost:5173"} {
				got := raw(t, at.address, route+" HTTP/1.1\r\n"+from)
				if !strings.HasPrefix(got, "HTTP/1.1 403") || strings.Contains(got, "Access-Control") {
					t.Errorf("%s: %s, %q: %q", at.name, route, from, got)
				}
			}
		}
		got := raw(t, at.address, "GET http://evil.example/status HTTP/1.1\r\nHost: localhost\r\n"+cliente)
		if !strings.HasPrefix(got, "HTTP/1.1 403") {
			t.Errorf("%s: foreign host in the request URI: got %q, want 403", at.name, got)
		}
		for _, from := range []string{"Host: 10.0.0.5:3002", "Host: session-manager:3002", "Host: localhost", "Host: LOCALHOST:3001",
			"Host: [::1]:3001", "Host: [::1]", "Host: app.example",
			"Host: 127.0.0.1:3001\r\nOrigin: http://127.0.0.1:3001", "Host: session-manager\r\nOrigin: http://session-manager:80", "Host: " +
				"x\r\nOrigin: https://hub.example"} {
			if got := raw(t, at.address, "GET /status HTTP/1.1\r\n"+from+"\r\n"+cliente); !strings.HasPrefix(got, "HTTP/1.1 200") {
				t.Errorf("%s: %q: %q", at.name, from, got)
			}
		}
		if got := raw(t, at.address, "GET /readyz HTTP/1.0"); !strings.Contains(got, " 200 ") {
			t.Errorf("%s: probe without Host: got %q, want 200", at.name, got)
		}
	}
	// A port with keys accepts any host name.
	if got := raw(t, withAuth.public, "GET /livez HTTP/1.1\r\nHost: api.example"); !strings.HasPrefix(got, "HTTP/1.1 200") {
		t.Errorf("%q", got)
	}
	if n := len(open.fixture.placements) + len(withAuth.fixture.placements) + len(w.session.(*fakeSession).messages()); n != 0 {
		t.Errorf("%d commands and messages got through, want 0", n)
	}
}

// Pages of configured origins can call the API, and their preflight requests need no key.
func TestConfiguredOriginsAreAllowed(t *testing.T) {
	t.Parallel()
	r, key := startWithAuth(t, func(c *Config) { c.Origins.Pages = []string{"https://hub.example"} })
	for _, at := range []string{r.public, r.trusted} {
		got := fetch(t, "OPTIONS", "http://"+at+"/send", "", "Origin: https://hub.example", "Access-Control-Request-Method: POST")
		if got.code != 204 || got.header.Get("Access-Control-Allow-Origin") != "https://hub.example" || got.header.Get("Vary") != "Origin" ||
			!strings.Contains(got.header.Get("Access-Control-Allow-Headers"), "X-Cliente-Id") ||
			!strings.Contains(got.header.Get("Access-Control-Allow-Methods"), "POST") {
			t.Errorf("a preflight: %d %v", got.code, got.header)
		}
		got = fetch(t, "GET", "http://"+at+"/status", "", cliente, "X-API-Key: "+key, "Origin: https://hub.example")
		if got.code != 200 || got.header.Get("Access-Control-Allow-Origin") != "https://hub.example" {
			t.Errorf("a request: %d %v", got.code, got.header)
		}
	}
	got := fetch(t, "OPTIONS", "http://"+r.public+"/send", "", "Origin: https://evil.example", "Access-Control-Request-Method: POST")
	if got.code < 400 || got.header.Get("Access-Control-Allow-Origin") != "" {
		t.Errorf("another origin: %d %v", got.code, got.header)
	}
}

// On a port without keys, an <img> on any web page could start a pairing. Following a link is still allowed.
func TestCrossSiteSubresourceRequestsAreRejected(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	for headers, want := range map[string]int{
		"Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: no-cors": 403, "Sec-Fetch-Site: cross-site": 403,
		"Sec-Fetch-Site: cross-site|Sec-Fetch-Mode: navigate": 200, "Sec-Fetch-Site: same-origin|Sec-Fetch-Mode: no-cors": 200, "X: y": 200,
	} {
		got := fetch(t, "GET", "http://"+r.public+"/api/whatsapp/51/status", "", strings.Split(headers, "|")...)
		if got.code != want {
			t.Errorf("%s: %d %s, want %d", headers, got.code, got.body, want)
		}
	}
}
