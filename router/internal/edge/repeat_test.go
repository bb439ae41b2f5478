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
	"runtime"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/accesslog"
	"session-manager/router/internal/quota"
	"session-manager/router/internal/sse"
	"session-manager/router/keys"
)

// repeating is a server whose accounts have the given state. It counts the answers of the fast path.
type repeating struct {
	*Server
	state    atomic.Pointer[call.Answer]
	quick    atomic.Int64
	observed atomic.Int64
	inFlight *quota.InFlight
	address  string // of a port that requires keys
	trusted  string
}

func startRepeating(t *testing.T, file *keys.File) *repeating {
	t.Helper()
	return startLogged(t, file, nil)
}

func startLogged(t *testing.T, file *keys.File, log *accesslog.Log) *repeating {
	t.Helper()
	r := &repeating{inFlight: quota.NewInFlight(1)}
	r.state.Store(&call.Answer{Status: http.StatusOK, Body: []byte(`{"state":"READY"}`), Owner: "n1", Epoch: "1.7"})
	answer := func(q *call.Call) call.Answer { return *r.state.Load() }
	owner := func(context.Context, *call.Call, account.Session) call.Answer { return call.Answer{} }
	ctx, end := context.WithCancel(t.Context())
	r.Server = New(ctx, Config{
		Actions: call.NewTable([]call.Action{
			{Name: "status", Route: "GET /status", Scope: keys.Read, Is: call.Contract | call.Brief, Owner: owner},
			{Name: "send", Route: "POST /send", Scope: keys.Send, Number: 1, Is: call.Contract | call.Body, Owner: owner},
		}),
		Cloud: call.NewTable(nil), Serve: answer,
		AtOnce: func(q *call.Call) call.Answer {
			a := answer(q)
			if a.Reason == "" {
				r.quick.Add(1)
				return a
			}
			return call.NotStarted("it has to wait")
		},
		Limit:    func(*call.Action) time.Duration { return time.Minute },
		Observe:  func(*call.Action, int, time.Duration) { r.observed.Add(1) },
		Panicked: func(q *call.Call, p any) call.Answer { t.Errorf("panic: %v", p); return call.Answer{Status: 500} },
		Keys:     file, RequestIDs: "n1-", Read: time.Minute, Idle: time.Minute, Header: 4096, Body: 4096, BodyBytes: 1 << 20, Few: 8,
		Bodies: new(quota.Shares), Operators: new(quota.Shares), Tenants: new(quota.Shares), InFlight: r.inFlight,
		Receivers: sse.NewReceivers(func(any) {}), Log: slog.New(slog.DiscardHandler), AccessLog: log,
	})
	var all sync.WaitGroup
	listen := func(serve func(net.Listener) error) string {
		l, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		all.Go(func() { _ = serve(l) })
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

// talk is a connection of a caller.
type talk struct {
	*testing.T
	net.Conn
	in *bufio.Reader
}

func dial(t *testing.T, address string) *talk {
	t.Helper()
	c, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = c.Close() })
	return &talk{t, c, bufio.NewReader(c)}
}

func (c *talk) say(text string) {
	c.Helper()
	if _, err := io.WriteString(c, text); err != nil {
		c.Fatal(err)
	}
}

var passing = regexp.MustCompile(`(Date|X-Request-Id): [^\r]+\r\n|"request_id":"[^"]+"`)

// hear returns the next answer, without the parts that differ each time.
func (c *talk) hear() string {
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
	if n := len(passing.FindAllString(head.String(), -1)); n != 2 && resp.StatusCode != http.StatusContinue {
		c.Errorf("%d of Date and X-Request-Id in %q", n, head.String())
	}
	return passing.ReplaceAllString(head.String()+string(body), "")
}

const enough = 3 * seldom // repetitions until the fast path answers

func statusBy(key string) string {
	return "GET /status HTTP/1.1\r\nHost: localhost\r\nX-Cliente-Id: 51\r\nX-API-Key: " + key + "\r\n\r\n"
}

// A repeated request gets the same answer as a new one, even after changes of its key, the account's state or the limits.
func TestRepetitionsAreAnsweredAsRequestsAre(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys")
	mine, err := keys.MakeFor(path, keys.Grant{Name: "mine", Clientes: []ownership.Cliente{51}, Scopes: keys.Read})
	if err != nil {
		t.Fatal(err)
	}
	other, err := keys.MakeFor(path, keys.Grant{Name: "other", Clientes: []ownership.Cliente{52}, Scopes: keys.Read})
	if err != nil {
		t.Fatal(err)
	}
	file, err := keys.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	r := startRepeating(t, file)
	requests := 0
	for _, port := range []struct{ address, key string }{{r.address, mine}, {r.trusted, ""}, {r.address, other}, {r.address, "unknown"}} {
		again, request := dial(t, port.address), statusBy(port.key)
		fresh := func() string { // a request that was never sent before
			requests++
			c := dial(t, port.address)
			c.say(strings.Replace(request, "\r\n\r\n", fmt.Sprintf("\r\nX-Number: %d\r\n\r\n", requests), 1))
			return c.hear()
		}
		same := func(when string, quick int64) {
			t.Helper()
			want := fresh()
			before, observed := r.quick.Load(), r.observed.Load()
			again.say(request)
			if got := again.hear(); got != want {
				t.Errorf("%s: a repetition is answered by\n%q\nwant\n%q", when, got, want)
			}
			if got := r.quick.Load() - before; got != quick {
				t.Errorf("%s: %d answers of the quick way, want %d", when, got, quick)
			}
			if got := r.observed.Load() - observed; got != 1 {
				t.Errorf("%s: metrics count %d requests, want 1", when, got)
			}
		}
		for range enough {
			again.say(request)
			again.hear()
		}
		quick := int64(1)
		if port.key == other || port.key == "unknown" {
			quick = 0
		}
		ready := r.state.Load()
		same("READY", quick)
		r.state.Store(&call.Answer{Status: http.StatusOK, Body: []byte(`{"state":"QR_REQUIRED"}`), Owner: "n1", Epoch: "1.8"})
		same("another state", quick)
		r.state.Store(&call.Answer{Status: http.StatusServiceUnavailable, Body: []byte(`{}`), RetryAfter: 1, Reason: "it waits"})
		same("not at once", 0)
		r.state.Store(ready)
		same("READY again", quick)
		tally := r.inFlight.Begin(51)
		same("too many requests of the account", 0)
		tally.End()
		same("few again", quick)
	}
}

// Bytes that equal an earlier request, but are part of another one, aren't answered: a body, or the end of a head.
func TestPartsOfRequestsAreNoRepetitions(t *testing.T) {
	r := startRepeating(t, nil)
	c, request := dial(t, r.address), statusBy("")
	repeat := func() (answer string) {
		for range enough {
			c.say(request)
			answer = c.hear()
		}
		return answer
	}
	want := repeat()
	next := func(what string) {
		t.Helper()
		if got := repeat(); got != want { // would return a surplus answer
			t.Errorf("after %s: %q, want %q", what, got, want)
		}
	}
	c.say(request + request)
	if one, two := c.hear(), c.hear(); one != want || two != want {
		t.Errorf("two at once: %q and %q, want %q twice", one, two, want)
	}
	next("two at once")

	c.say(fmt.Sprintf("POST /send HTTP/1.1\r\nHost: localhost\r\nX-Cliente-Id: 51\r\nContent-Length: %d\r\n"+
		"Expect: 100-continue\r\n\r\n", len(request)))
	if got := c.hear(); !strings.HasPrefix(got, "HTTP/1.1 100 ") { // only the head has been read
		t.Fatal(got)
	}
	quick := r.quick.Load()
	c.say(request)
	if got := c.hear(); got != want || r.quick.Load() != quick {
		t.Errorf("a body: %q, and %d answers of the quick way", got, r.quick.Load()-quick)
	}
	next("a body")

	quick = r.quick.Load()
	before := r.observed.Load()
	c.say(request + fmt.Sprintf("POST /send HTTP/1.1\r\nHost: localhost\r\nX-Cliente-Id: 51\r\nContent-Length: %d\r\n\r\n", len(request)))
	for r.observed.Load() == before { // by then the start of the second request has been read, too
		runtime.Gosched()
	}
	c.say(request)
	if one, two := c.hear(), c.hear(); one != want || two != want || r.quick.Load() != quick {
		t.Errorf("a body after a head that came before: %q and %q, and %d answers of the quick way", one, two, r.quick.Load()-quick)
	}
	next("a head that came with another request")

	for range enough {
		c.say("GET /status HTTP/1.1\r\nX-Part: ")
		c.say(request)
		if got := c.hear(); got != want {
			t.Errorf("in two parts: %q, want %q", got, want)
		}
	}
	next("a request in two parts")

	c.say(request + request[:20]) // the rest comes after the first answer
	if got := c.hear(); got != want {
		t.Errorf("the first of two: %q", got)
	}
	c.say(request[20:])
	if got := c.hear(); got != want {
		t.Errorf("the second of two: %q", got)
	}
	next("a part of the next request")
}

// While a node shuts down, answers to repeated requests close their connections, too.
func TestRepetitionsEndWithTheServer(t *testing.T) {
	r := startRepeating(t, nil)
	c := dial(t, r.address)
	for range enough {
		c.say(statusBy(""))
		c.hear()
	}
	r.Leave()
	c.say(statusBy(""))
	if got := c.hear(); !strings.Contains(got, "Connection: close\r\n") {
		t.Error(got)
	}
}
