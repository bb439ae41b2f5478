package router

import (
	"encoding/binary"
	"io"
	"net"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// withKeys creates a keys file with one key for all accounts and one for account 52.
func withKeys(t testing.TB) (set *keys.File, all, some string) {
	t.Helper()
	file := filepath.Join(t.TempDir(), "keys")
	all, err := keys.Create(file, "hub", true, nil)
	if err == nil {
		some, err = keys.Create(file, "front", false, []ownership.Cliente{52})
	}
	if err == nil {
		set, err = keys.Open(file)
	}
	if err != nil {
		t.Fatal(err)
	}
	return set, all, some
}

// The clients of this test connect over loopback. That must not make them trusted, because a local proxy forwards all
// traffic from there.
func TestAuthorizationByKeyAndPort(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	for _, c := range []ownership.Cliente{51, 52} {
		w.locations[c] = account.OwnerLocation{Owner: "n1", Mine: true}
	}
	r := start(t, w, func(c *Config) { c.Keys = set })
	spoofed := []string{"X-Forwarded-For: 127.0.0.1", "X-Real-IP: 127.0.0.1", "Forwarded: for=127.0.0.1", "Host: 127.0.0.1",
		"X-Session-Peer: x", "X-Session-Forwarded: n2"}
	for _, row := range []struct {
		name      string
		at        string
		method    string
		path      string
		headers   []string
		code      int
		errorCode string // error code; empty matches any body
	}{
		{"no key", r.public, "GET", "/status", []string{"X-Cliente-Id: 51"}, 401, "UNAUTHORIZED"},
		{"a wrong key", r.public, "GET", "/status", []string{"X-Cliente-Id: 51", "X-API-Key: smk_wrong"}, 401, "UNAUTHORIZED"},
		{"an empty key", r.public, "GET", "/status", []string{"X-Cliente-Id: 51", "X-API-Key: "}, 401, "UNAUTHORIZED"},
		{"no key, sending", r.public, "POST", "/send", []string{"X-Cliente-Id: 51"}, 401, "UNAUTHORIZED"},
		{"no key, invalid account", r.public, "GET", "/status", []string{"X-Cliente-Id: abc"}, 401, "UNAUTHORIZED"},
		{"no key, an unknown path", r.public, "GET", "/nothing", nil, 401, "UNAUTHORIZED"},
		{"no key, operator", r.public, "GET", "/cluster", nil, 401, "UNAUTHORIZED"},
		{"no key, command", r.public, "PUT", "/drains/n1", nil, 401, "UNAUTHORIZED"},
		{"no key, spoofed origin", r.public, "GET", "/status", append(spoofed, "X-Cliente-Id: 51"), 401, "UNAUTHORIZED"},
		{"no key, spoofed origin, operator", r.public, "GET", "/metrics", spoofed, 401, "UNAUTHORIZED"},
		{"no key, probe", r.public, "GET", "/readyz", nil, 200, ""},
		{"key for all", r.public, "GET", "/status", []string{"X-Cliente-Id: 51", "X-API-Key: " + all}, 200, ""},
		{"key for all, as bearer in lower case", r.public, "GET", "/status", []string{"X-Cliente-Id: 51", "Authorization: bearer " + all},
			200, ""},
		{"key for all, as bearer", r.public, "GET", "/status", []string{"X-Cliente-Id: 51", "Authorization: Bearer " + all}, 200, ""},
		{"key for all, operator", r.public, "GET", "/cluster", []string{"X-API-Key: " + all}, 200, ""},
		{"key for 52", r.public, "GET", "/status", []string{"X-Cliente-Id: 52", "X-API-Key: " + some}, 200, ""},
		{"key for 52, asking 51", r.public, "GET", "/status", []string{"X-Cliente-Id: 51", "X-API-Key: " + some}, 403, "FORBIDDEN"},
		{"key for 52, spoofed origin", r.public, "GET", "/status", append(spoofed, "X-Cliente-Id: 51", "X-API-Key: "+some), 403, "FORBIDDEN"},
		{"key for 52, hub's route of 51", r.public, "GET", "/api/session-manager/sessions/sender_51", []string{"X-API-Key: " + some}, 403,
			"FORBIDDEN"},
		{"key for 52, two accounts", r.public, "GET", "/status", []string{"X-Cliente-Id: 52", "X-Cliente-Id: 51", "X-API-Key: " + some}, 400,
			"INVALID_HEADER"},
		{"key for 52, operator", r.public, "GET", "/cluster", []string{"X-API-Key: " + some}, 403, "FORBIDDEN"},
		{"key for 52, command", r.public, "PUT", "/drains/n1", []string{"X-API-Key: " + some}, 403, "FORBIDDEN"},
		{"trusted port, no key", r.trusted, "GET", "/status", []string{"X-Cliente-Id: 51"}, 200, ""},
		{"trusted port, sending", r.trusted, "POST", "/send", []string{"X-Cliente-Id: 51"}, 200, ""},
		{"trusted port, operator", r.trusted, "GET", "/cluster", nil, 200, ""},
		{"trusted port, a wrong key", r.trusted, "GET", "/status", []string{"X-Cliente-Id: 51", "X-API-Key: smk_wrong"}, 200, ""},
		{"trusted port, invalid account", r.trusted, "GET", "/status", []string{"X-Cliente-Id: abc"}, 400, "INVALID_HEADER"},
	} {
		t.Run(row.name, func(t *testing.T) {
			text := ""
			if row.method == "POST" {
				text = body
			}
			got := fetch(t, row.method, "http://"+row.at+row.path, text, row.headers...)
			if got.code != row.code || row.errorCode != "" && !strings.Contains(got.body, `"code":"`+row.errorCode+`"`) {
				t.Errorf("got %d %s, want %d %s", got.code, got.body, row.code, row.errorCode)
			}
			if (got.code == 401) != (got.header.Get("WWW-Authenticate") != "") {
				t.Errorf("%d with WWW-Authenticate %q", got.code, got.header.Get("WWW-Authenticate"))
			}
		})
	}
}

// The first node checks the API key and doesn't forward it.
func TestKeysAreNotForwarded(t *testing.T) {
	t.Parallel()
	set, all, some := withKeys(t)
	seen := make(chan string, 10)
	r := start(t, ownedBy(recordingPeer(t, seen)), func(c *Config) { c.Keys = set })
	if got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente, "X-API-Key: "+some); got.code != 403 || len(seen) != 0 {
		t.Errorf("%d, and %d requests were forwarded", got.code, len(seen))
	}
	for _, header := range []string{"X-API-Key: " + all, "Authorization: Bearer " + all} {
		if got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente, header); got.code != 200 || len(seen) != 1 {
			t.Fatalf("%d %s, and %d requests were forwarded", got.code, got.body, len(seen))
		}
		if request := <-seen; strings.Contains(request, all) || request[16] != 51 {
			t.Errorf("forwarded %q", request)
		}
	}
}

// recordingPeer starts a peer that sends each frame that it receives to seen, and responds with 200.
func recordingPeer(t *testing.T, seen chan<- string) (address string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			buf := make([]byte, 4096)
			_, _ = c.Read(buf)
			_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
			for n, _ := c.Read(buf); n > 0; n, _ = c.Read(buf) { // keep the stream open, or the next request might use HTTP
				seen <- string(buf[:n])
				_, _ = c.Write(responseFrame(binary.BigEndian.Uint32(buf[4:]), "200 OK"))
			}
			_ = c.Close()
		}
	}()
	return l.Addr().String()
}
