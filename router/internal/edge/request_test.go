package edge

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
	"session-manager/router/internal/quota"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
)

// testServer is a Server that gives every request the response in state.
type testServer struct {
	*Server
	state    atomic.Pointer[call.Response]
	observed atomic.Int64
	inFlight *quota.InFlight
	address  string // of a port that requires keys
	trusted  string
}

func startServer(t *testing.T, file *keys.File, log *accesslog.Log) *testServer {
	t.Helper()
	r := &testServer{inFlight: quota.NewInFlight(1)}
	r.state.Store(&call.Response{Status: http.StatusOK, Body: []byte(`{"state":"READY"}`), Owner: "n1", Epoch: "1.7"})
	serve := func(req *call.Request) call.Response { return *r.state.Load() }
	owner := func(context.Context, *call.Request, account.Session) call.Response { return call.Response{} }
	ctx, end := context.WithCancel(t.Context())
	r.Server = New(ctx, Config{
		Actions: call.NewTable([]call.Action{
			{Name: "status", Route: "GET /status", Scope: keys.Read, Flags: call.Contract | call.Quick, Owner: owner},
			{Name: "send", Route: "POST /send", Scope: keys.Send, Number: 1, Flags: call.Contract | call.HasBody, Owner: owner},
		}),
		Cloud: call.NewTable(nil), Serve: serve, UploadSlack: 30 * time.Second,
		Timeout: func(*call.Action) time.Duration { return time.Minute },
		Observe: func(*call.Action, int, time.Duration) { r.observed.Add(1) },
		OnPanic: func(req *call.Request, p any) call.Response {
			t.Errorf("panic: %v", p)
			return call.Response{Status: 500}
		},
		Keys: file, RequestIDPrefix: "n1-", ReadTimeout: time.Minute, IdleTimeout: time.Minute, MaxHeader: 4096, MaxBody: 4096,
		Bodies: fair.NewPool(1 << 20), Operators: fair.NewPool(8), Tenants: fair.NewPool(8), InFlight: r.inFlight,
		Receivers: sse.NewReceivers(func(any) {}), Log: slog.New(slog.DiscardHandler), AccessLog: log,
	})
	var all sync.WaitGroup
	listen := func(serve func(net.Listener) error) string {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		testwait.Serve(t, &all, l, serve)
		return l.Addr().String()
	}
	r.address, r.trusted = listen(r.Serve), listen(r.ServeTrusted)
	t.Cleanup(func() {
		_ = r.Shutdown(ctx)
		end()
		all.Wait()
	})
	return r
}

// clientConn is a caller's connection.
type clientConn struct {
	*testing.T
	net.Conn
	in *bufio.Reader
}

func dial(t *testing.T, address string) *clientConn {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return &clientConn{t, c, bufio.NewReader(c)}
}

func (c *clientConn) send(text string) {
	c.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		c.Fatal(err)
	}
}

var volatile = regexp.MustCompile(`(Date|X-Request-Id): [^\r]+\r\n|"request_id":"[^"]+"`)

// receive returns the next response, without the parts that differ each time.
func (c *clientConn) receive() string {
	c.Helper()
	var head strings.Builder
	for !strings.HasSuffix(head.String(), "\r\n\r\n") {
		line, err := c.in.ReadString('\n')
		if err != nil {
			c.Fatal(err, head.String())
		}
		head.WriteString(line)
	}
	resp, err := http.ReadResponse(bufio.NewReader(strings.NewReader(head.String())), nil)
	if err != nil {
		c.Fatal(err)
	}
	body := make([]byte, max(0, resp.ContentLength))
	if _, err := io.ReadFull(c.in, body); err != nil {
		c.Fatal(err)
	}
	if n := len(volatile.FindAllString(head.String(), -1)); n != 2 && resp.StatusCode != http.StatusContinue {
		c.Errorf("%d of Date and X-Request-Id in %q", n, head.String())
	}
	return volatile.ReplaceAllString(head.String()+string(body), "")
}

func statusRequest(key string) string {
	return "GET /status HTTP/1.1\r\nHost: localhost\r\nX-Cliente-Id: 51\r\nX-API-Key: " + key + "\r\n\r\n"
}

// Every request on a kept connection is checked against its key and the limits, and is counted once.
func TestEachRequestOnAConnectionIsCheckedAndCounted(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys")
	mine, err := keys.CreateWith(path, keys.Grant{Name: "mine", Clientes: []ownership.Cliente{51}, Scopes: keys.Read})
	if err != nil {
		t.Fatal(err)
	}
	other, err := keys.CreateWith(path, keys.Grant{Name: "other", Clientes: []ownership.Cliente{52}, Scopes: keys.Read})
	if err != nil {
		t.Fatal(err)
	}
	file, err := keys.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	s := startServer(t, file, nil)
	check := func(c *clientConn, key string, status int) {
		t.Helper()
		before := s.observed.Load()
		c.send(statusRequest(key))
		if got := c.receive(); !strings.HasPrefix(got, fmt.Sprintf("HTTP/1.1 %d ", status)) {
			t.Errorf("got %q, want status %d", got, status)
		}
		if got := s.observed.Load() - before; got != 1 {
			t.Errorf("metrics count %d requests, want 1", got)
		}
	}
	public := dial(t, s.address)
	check(public, mine, http.StatusOK)
	check(public, other, http.StatusForbidden)
	check(public, "unknown", http.StatusUnauthorized)
	check(dial(t, s.trusted), "", http.StatusOK)
	counter := s.inFlight.Begin(51)
	check(public, mine, codes.SessionBusy.Status)
	counter.End()
	check(public, mine, http.StatusOK)
}

// Each request gets exactly one response, however it is split across reads, and even if its body looks like a request.
func TestRequestBoundariesDoNotDependOnReads(t *testing.T) {
	c, request := dial(t, startServer(t, nil, nil).address), statusRequest("")
	c.send(request)
	want := c.receive()
	expect := func(what string, responses int) {
		t.Helper()
		for range responses {
			if got := c.receive(); got != want {
				t.Errorf("%s: got %q, want %q", what, got, want)
			}
		}
	}
	post := fmt.Sprintf("POST /send HTTP/1.1\r\nHost: localhost\r\nX-Cliente-Id: 51\r\nContent-Length: %d\r\n", len(request))

	c.send(request + request)
	expect("two requests in one write", 2)

	c.send(post + "Expect: 100-continue\r\n\r\n")
	if got := c.receive(); !strings.HasPrefix(got, "HTTP/1.1 100 ") {
		t.Fatal(got)
	}
	c.send(request)
	expect("a body that looks like a request", 1)

	c.send(request + post + "\r\n")
	c.send(request)
	expect("a request followed by the header of the next", 2)

	c.send("GET /status HTTP/1.1\r\nX-Part: ")
	c.send(request)
	expect("a request in two writes", 1)

	c.send(request + request[:20])
	expect("a request followed by a part of the next", 1)
	c.send(request[20:])
	expect("the rest of that request", 1)

	c.send("GET /unknown HTTP/1.1\r\nHost: localhost\r\n\r\n")
	if got := c.receive(); !strings.HasPrefix(got, "HTTP/1.1 404 ") {
		t.Errorf("got the surplus response %q, want 404", got)
	}
}

func TestResponsesCloseTheConnectionAfterLeave(t *testing.T) {
	s := startServer(t, nil, nil)
	c := dial(t, s.address)
	c.send(statusRequest(""))
	c.receive()
	s.DisableKeepAlive()
	c.send(statusRequest(""))
	if got := c.receive(); !strings.Contains(got, "Connection: close\r\n") {
		t.Error(got)
	}
}
