package router

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

func TestMalformedOversizedAndSlowRequestsGetJSONErrors(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, func(c *Config) { c.Limits.MaxBody = 4096 })
	impatient := start(t, w, func(c *Config) { c.Limits.ReadTimeout = 4 * time.Second })
	head := "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\n"
	for name, row := range map[string]struct{ request, want string }{
		"garbage":               {"\x16\x03\x01\x02\x00\x01\r\n\r\n", "400"},
		"no version":            {"GET\r\n\r\n", "400"},
		"header too large":      {"GET /status HTTP/1.1\r\nHost: x\r\nX-Big: " + strings.Repeat("a", 64<<10) + "\r\n\r\n", "431"},
		"body too large":        {head + "Content-Length: 5000\r\n\r\n" + strings.Repeat("a", 5000), "413"},
		"absurd content length": {head + "Content-Length: 99999999999999\r\n\r\n", "4"},
		"negative length":       {head + "Content-Length: -1\r\n\r\n", "400"},
		"chunked garbage":       {head + "Transfer-Encoding: chunked\r\n\r\nzz\r\n", "400"},
		"chunked too large":     {head + "Transfer-Encoding: chunked\r\n\r\nffff\r\n" + strings.Repeat("a", 0xffff) + "\r\n0\r\n\r\n", "413"},
		"slow header":           {"GET /status HTTP/1.1\r\nHost: x\r\nX-Cli", "408"},
		"slow body":             {head + "Content-Length: 100\r\n\r\n{", "408"},
		"null in the path":      {"GET /sta\x00tus HTTP/1.1\r\nHost: x\r\n\r\n", "4"},
		"path traversal":        {"GET /../../etc/passwd HTTP/1.1\r\nHost: x\r\n\r\n", "404"},
		"unknown method":        {"BREW /status HTTP/1.1\r\nHost: x\r\n\r\n", "404"},
		"body on a status":      {"GET /status HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nContent-Length: 2\r\n\r\n{}", "200"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			address := r.public
			if row.want == "408" || name == "absurd content length" {
				testbin.Full(t) // the start of the request must arrive within the timeout
				address = impatient.public
			}

			conn, err := net.Dial("tcp", address)
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close()
			_ = conn.SetDeadline(time.Now().Add(testwait.Timeout))
			go func() { _, _ = io.WriteString(conn, row.request) }()
			buf := make([]byte, 4096)
			n, err := conn.Read(buf)
			resp := string(buf[:n])
			if !strings.HasPrefix(resp, "HTTP/1.1 "+row.want) {
				t.Fatalf("got %q (%v), want %s", resp, err, row.want)
			}
			if !strings.Contains(resp, "application/json") {
				t.Errorf("not JSON: %q", resp)
			}
		})
	}
	t.Cleanup(func() { // runs after the subtests and before the shutdown
		if got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 {
			t.Errorf("valid request after the invalid ones: got %d, want 200", got.code)
		}
	})
}

func TestPanicFailsOnlyItsRequest(t *testing.T) {
	t.Parallel()
	w := newFixture() // its session is nil
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente)
	if want := `{"error":true,"code":"INTERNAL_ERROR","message":"Internal error"}`; got.code != 500 || got.errorBody() != want {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	} else if got.header.Get("X-Request-Id") == "" {
		t.Errorf("no request ID in %v", got.header)
	}
	if got := raw(t, r.public, "HEAD /status HTTP/1.1\r\nHost: x\r\n"+cliente); !strings.HasPrefix(got, "HTTP/1.1 500") ||
		!strings.Contains(got, "Connection: close") {
		t.Errorf("HEAD: %q", got)
	}
	if got := fetch(t, "GET", "http://"+r.public+"/livez", ""); got.code != 200 {
		t.Errorf("/livez after the panic: got %d, want 200", got.code)
	}
}
