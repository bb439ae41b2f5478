package router

import (
	"fmt"
	"io"
	"net"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// startWithAuth starts a router that owns accounts 51 and 52, with an API key for 51 and a cluster secret.
func startWithAuth(t *testing.T, change func(*Config)) (r *testNode, key string) {
	t.Helper()
	path := filepath.Join(t.TempDir(), "keys")
	key, err := keys.Create(path, "hub", false, []ownership.Cliente{51})
	if err != nil {
		t.Fatal(err)
	}
	file, err := keys.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51], w.locations[52] = account.OwnerLocation{Owner: "n1", Mine: true}, account.OwnerLocation{Owner: "n1", Mine: true}
	return start(t, w, func(c *Config) {
		c.Keys, c.Peers = file, peerAuth(c.Node, "s")
		if change != nil {
			change(c)
		}
	}), key
}

// dialAndWrite opens count connections and writes text to each. They stay open until the test ends.
func dialAndWrite(t *testing.T, address, text string, count int) []net.Conn {
	t.Helper()
	conns := make([]net.Conn, count)
	for i := range conns {
		c, err := net.DialTimeout("tcp", address, testwait.Timeout)
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = c.Close() })
		_ = c.SetDeadline(time.Now().Add(testwait.Timeout))
		if _, err := io.WriteString(c, text); err != nil {
			t.Fatal(err)
		}
		conns[i] = c
	}
	return conns
}

// liveBytes returns the memory that the heap and stacks use.
func liveBytes() int64 {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int64(m.HeapAlloc + m.StackInuse)
}

// The server allocates nothing for a declared Content-Length if the caller hasn't authenticated or needs no key.
func TestDeclaredBodyLengthAllocatesNothing(t *testing.T) {
	const (
		count = 200
		limit = count * 64 << 10 // both ends are in this process, with about 48 KB of buffers per connection
	)
	r, key := startWithAuth(t, func(c *Config) { c.Limits.ReadTimeout = never })
	length := "Content-Length: 1048576\r\n\r\n{"
	post := "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\n"
	for _, row := range []struct{ name, address, text, want string }{
		{"public", r.public, post + length, "401"},
		{"public, key of another account", r.public,
			"POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 52\r\nX-API-Key: " + key + "\r\n" + length, "403"},
		{"public, chunks", r.public, post + "Transfer-Encoding: chunked\r\n\r\n100000\r\n{", "401"},
		{"public, on a GET", r.public, "GET /status HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\n" + length, "401"},
		{"public, Expect", r.public, post + "Expect: 100-continue\r\n" + length, "401"},
		{"public, after a probe", r.public, "GET /livez HTTP/1.1\r\nHost: x\r\n\r\n" + post + length, "200"},
		{"public, slow header", r.public, post + "X-Slow: " + strings.Repeat("a", 1000), ""},
		{"public, nothing", r.public, "", ""},
		{"trusted", r.trusted, post + length, ""},
		{"trusted, chunks", r.trusted, post + "Transfer-Encoding: chunked\r\n\r\n100000\r\n{", ""},
		{"peer", r.peer, post + length, "403"},
		{"peer, Expect", r.peer, post + "Expect: 100-continue\r\n" + length, "403"},
	} {
		t.Run(row.name, func(t *testing.T) {
			before := liveBytes()
			conns := dialAndWrite(t, row.address, row.text, count)
			if row.want == "" {
				time.Sleep(100 * time.Millisecond) // no response shows that the request was read; reading less only lowers the result
			}
			for i, c := range conns {
				resp := make([]byte, 12)
				if row.want == "" {
					break
				}
				if _, err := io.ReadFull(c, resp); err != nil || string(resp) != "HTTP/1.1 "+row.want {
					t.Fatalf("connection %d: %q, %v", i, resp, err)
				}
			}
			if growth := liveBytes() - before; growth > limit {
				t.Errorf("%d connections take %d KB, want %d at most", count, growth>>10, limit>>10)
			}
			for _, c := range conns {
				_ = c.Close()
			}
		})
	}
}

// The total size of bodies in flight is limited. Further large requests get a retryable error, and small ones still
// succeed.
func TestBodiesInFlightAreLimited(t *testing.T) {
	t.Parallel()
	r, _ := startWithAuth(t, func(c *Config) { c.Limits.BodyMemory, c.Limits.MaxBody, c.Limits.ReadTimeout = 1<<20, 1<<20, never })
	head := "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\nContent-Length: 200000\r\n\r\n"
	// Exactly four bodies fit, as each buffer doubles to 256 KiB. With more, several could be rejected at once, which would
	// leave room for another.
	conns := dialAndWrite(t, r.trusted, head+strings.Repeat(" ", 150000), 4)
	testwait.Eventually(t, "the limit to be reached", func() bool { return r.bodies.InUse() > 1<<20-128<<10 })
	resp := make([]byte, 4096)
	n, err := dialAndWrite(t, r.trusted, head+strings.Repeat(" ", 200000), 1)[0].Read(resp)
	if got := string(resp[:n]); err != nil || !strings.HasPrefix(got, "HTTP/1.1 503") || !strings.Contains(got, "Retry-After: ") ||
		!strings.Contains(got, "SERVER_BUSY") {
		t.Errorf("large request over the limit: got %q, %v, want 503 SERVER_BUSY", got, err)
	}
	if got := fetch(t, "POST", "http://"+r.trusted+"/send", body, cliente); got.code != 200 {
		t.Errorf("small request: got %d %s, want 200", got.code, got.body)
	}
	for _, c := range conns {
		_ = c.Close()
	}
	testwait.Eventually(t, "the memory to be released", func() bool { return r.bodies.InUse() == 0 })
}

func TestTruncatedBodyIsRejected(t *testing.T) {
	t.Parallel()
	w := newFixture()
	session := newFakeSession(account.Snapshot{State: account.Ready})
	w.session = session
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	r := start(t, w, nil)
	for _, text := range []string{
		fmt.Sprintf("Content-Length: %d\r\n\r\n%s", len(body)+1, body),
		fmt.Sprintf("Transfer-Encoding: chunked\r\n\r\n%x\r\n%s\r\n", len(body), body),
	} {
		c := dialAndWrite(t, r.public, "POST /send HTTP/1.1\r\nHost: x\r\nX-Cliente-Id: 51\r\n"+text, 1)[0]
		_ = c.(*net.TCPConn).CloseWrite()
		resp, _ := io.ReadAll(c)
		if !strings.HasPrefix(string(resp), "HTTP/1.1 400") || len(session.messages()) > 0 {
			t.Errorf("%q: %q, sent %v", text, resp, session.messages())
		}
	}
}

// Trailers aren't treated as headers, either by the first node or by the owner.
func TestTrailersAreIgnored(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	r, key := startWithAuth(t, nil)
	first := start(t, ownedBy(second.peer), nil)
	for _, row := range []struct{ name, address, head, trailer, want, key string }{
		{"a key", r.public, cliente, "X-API-Key: " + key, "401", ""},
		{"an account", r.trusted, "X-A: b", "X-Cliente-Id: 51", "400", ""},
		{"another account", r.trusted, cliente, "X-Cliente-Id: 52", "200", ""},
		{"announced", r.trusted, cliente + "\r\nTrailer: Idempotency-Key, X-Cliente-Id", "Idempotency-Key: late\r\nX-Cliente-Id: 52", "200", ""},
		{"forbidden trailer", r.trusted, cliente, "Authorization: Bearer " + key, "200", ""},
		{"forwarded", first.public, cliente + "\r\nIdempotency-Key: early", "Idempotency-Key: late\r\nX-Cliente-Id: 52\r\nX-Any: thing", "200",
			"early"},
		{"at the peer port", exchangePort(t, second), cliente, "Idempotency-Key: late\r\nX-Session-Peer: x", "200", ""},
	} {
		t.Run(row.name, func(t *testing.T) {
			c := dialAndWrite(t, row.address, fmt.Sprintf("POST /send HTTP/1.1\r\nHost: x\r\n%s\r\nTransfer-Encoding: "+
				"chunked\r\n\r\n%x\r\n%s\r\n0\r\n%s\r\n\r\n",
				row.head, len(body), body, row.trailer), 1)[0]
			resp := make([]byte, 12)
			if _, err := io.ReadFull(c, resp); err != nil || string(resp) != "HTTP/1.1 "+row.want {
				t.Fatalf("%q, %v, want %s", resp, err, row.want)
			}
		})
	}
	for _, at := range []*testNode{r, second} {
		for _, m := range at.fixture.session.(*fakeSession).messages() {
			if m.Key == "late" {
				t.Errorf("the idempotency key came from a trailer: %+v", m)
			}
		}
	}
	if m := second.fixture.session.(*fakeSession).messages(); len(m) != 2 || m[0].Key != "early" {
		t.Errorf("the owner received %+v", m)
	}
}
