package router

import (
	"encoding/binary"
	"io"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// ownedBy returns a fixture in which the node at the peer address owns account 51.
func ownedBy(address string) *fixture {
	w := newFixture()
	w.locations[51] = account.OwnerLocation{Owner: "n2", Address: address, Placement: "n2", PlacementAddress: address}
	return w
}

// startOwner starts node n2, which owns account 51.
func startOwner(t *testing.T, change func(*Config)) *testNode {
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n2", Mine: true}
	return start(t, w, func(c *Config) {
		c.Node = "n2"
		if change != nil {
			change(c)
		}
	})
}

const body = `{"to":"5491100000002","message":"hola"}`

func TestForwardToTheOwner(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	first := start(t, ownedBy(second.peer), nil)
	got := fetch(t, "POST", "http://"+first.public+"/send", body, cliente, "Idempotency-Key: mine", "X-Session-Owner: forged")
	if got.code != 200 || got.body != `{"ok":true,"message_id":"3EB0ID"}` {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	if got.header.Get("X-Session-Owner") != "n2" || got.header.Get("X-Session-Epoch") != "1.7" {
		t.Errorf("headers %v", got.header)
	}
	if m := second.fixture.session.(*fakeSession).messages(); len(m) != 1 || m[0].Key != "mine" || m[0].Text != "hola" {
		t.Errorf("%+v", m)
	}
}

func TestSendsStartAccountsMoreUrgentlyThanPolls(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	second.fixture.mu.Lock()
	second.fixture.locations[51] = account.OwnerLocation{Placement: "n2", PlacementMine: true}
	second.fixture.mu.Unlock()
	first := start(t, ownedBy(second.peer), nil)
	for _, tt := range []struct {
		method, path, body string
		want               ownership.Priority
	}{{"GET", "/status", "", ownership.Polled}, {"POST", "/send", body, ownership.Urgent}} {
		got := fetch(t, tt.method, "http://"+first.public+tt.path, tt.body, cliente)
		second.fixture.mu.Lock()
		if got.code != 200 || second.fixture.priority != tt.want {
			t.Errorf("%s: got %d and priority %d, want 200 and %d", tt.path, got.code, second.fixture.priority, tt.want)
		}
		second.fixture.mu.Unlock()
	}
}

// A 403 from WhatsApp is a final response. It must not be mistaken for the peer rejecting this node.
func TestWhatsAppRejectionsAreNotRetried(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	session := second.fixture.session.(*fakeSession)
	first := start(t, ownedBy(second.peer), nil)
	codes := map[error]int{account.ErrNotInGroup: 403, &account.RejectedError{Code: 463}: 403, &account.RejectedError{Code: 429}: 429,
		&account.RejectedError{Code: 479}: 422, account.ErrNotOnWhatsApp: 404}
	for _, round := range []string{"first", "again"} {
		for err, code := range codes {
			session.mu.Lock()
			session.sendErr, session.sent = err, nil
			session.mu.Unlock()
			got := fetch(t, "POST", "http://"+first.public+"/send", body, cliente)
			if got.code != code || len(session.messages()) != 1 {
				t.Errorf("%s: %v: %d %s, tried %d times", round, err, got.code, got.body, len(session.messages()))
			}
		}
		testwait.Eventually(t, "a stream to the owner", func() bool { return first.peerClient.HasStream(second.peer) })
	}
}

func TestNonOwnerRejectsForwardedRequests(t *testing.T) {
	t.Parallel()
	w := newFixture()
	w.session = newFakeSession(account.Snapshot{State: account.Ready})
	w.locations[51] = account.OwnerLocation{Owner: "n3", Address: reservedAddress(t)}
	second := start(t, w, nil)
	got := fetch(t, "POST", "http://"+exchangePort(t, second)+"/send", body, cliente)
	if got.code != 421 || got.header.Get("X-Session-Owner") != "n3" {
		t.Errorf("%d %s, owner %q", got.code, got.body, got.header.Get("X-Session-Owner"))
	}
	if w.sessionCalls != 0 {
		t.Error("a session was requested")
	}
}

// stub starts a peer that reads one request frame per connection and then calls the next handler. The last handler serves all remaining
// requests. A connection that ends before its request, as after a dial timeout, doesn't count.
func stub(t *testing.T, handlers ...func(net.Conn)) (address string, count *atomic.Int64) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	count = new(atomic.Int64)
	go func() {
		for {
			c, err := l.Accept()
			if err != nil {
				return
			}
			go func() {
				defer c.Close()
				first := make([]byte, 4096)
				_, err := c.Read(first)
				if err == nil && first[0] == 'G' { // a stream upgrade, not a handshake
					_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
					_, err = c.Read(make([]byte, 4096))
				}
				if err == nil {
					handlers[min(int(count.Add(1)), len(handlers))-1](c)
				}
			}()
		}
	}()
	return l.Addr().String(), count
}

// respond returns a stub handler that responds with the given HTTP status line and headers.
func respond(text string) func(net.Conn) {
	return func(c net.Conn) { _, _ = c.Write(responseFrame(1, text)) }
}

// responseFrame returns the response frame for the request with that number.
func responseFrame(number uint32, text string) []byte {
	status, headers, _ := strings.Cut(text, "\r\n")
	code, err := strconv.Atoi(status[:3])
	if err != nil {
		panic(err)
	}
	frame := append(binary.BigEndian.AppendUint32(make([]byte, 4), number), byte(code>>8), byte(code), 0)
	for line := range strings.SplitSeq(headers, "\r\n") {
		if name, value, ok := strings.Cut(line, ": "); ok {
			frame[10]++
			frame = append(append(frame, byte(len(name))), name...)
			frame = append(append(frame, 0, byte(len(value))), value...)
		}
	}
	frame = append(frame, "{}"...)
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-8))
	return frame
}

func hangUp(net.Conn) {}

func neverRespond(c net.Conn) {
	buf := make([]byte, 1)
	for {
		if _, err := c.Read(buf); err != nil {
			return
		}
	}
}

// The rows follow the retry table in route.go.
func TestRetryTable(t *testing.T) {
	t.Parallel()
	for _, row := range []struct {
		name     string
		handlers []func(net.Conn)
		method   string
		path     string
		code     int
		tries    int64 // minimum, unless exactly is set
		exactly  bool
	}{
		{name: "421 then served", handlers: []func(net.Conn){respond("421 Misdirected"), respond("200 OK")}, path: "/status", code: 200,
			tries: 2},
		{name: "421 then served, POST", handlers: []func(net.Conn){respond("421 Misdirected"), respond("200 OK")}, method: "POST", path: "/send",
			code: 200, tries: 2},
		{name: "503 not started", handlers: []func(net.Conn){respond("503 Busy\r\nX-Session-Not-Started: 1"), respond("200 OK")}, method: "POST",
			path: "/send", code: 200, tries: 2},
		{name: "503 of the contract", handlers: []func(net.Conn){respond("503 Busy")}, method: "POST", path: "/send", code: 503, tries: 1,
			exactly: true},
		{name: "lost after bytes, GET", handlers: []func(net.Conn){hangUp, respond("200 OK")}, path: "/status", code: 200, tries: 2},
		{name: "lost after bytes, POST with a key", handlers: []func(net.Conn){hangUp, respond("200 OK")}, method: "POST", path: "/send",
			code:  200,
			tries: 2},
		{name: "lost after bytes, then 429", handlers: []func(net.Conn){hangUp, respond("429 Too Many Requests")}, method: "POST",
			path: "/send", code: 504, tries: 2},
		{name: "lost after bytes, passkey step", handlers: []func(net.Conn){hangUp}, method: "POST", path: "/passkey/confirm", code: 504,
			tries: 1, exactly: true},
		{name: "always 421", handlers: []func(net.Conn){respond("421 Misdirected")}, path: "/status", code: 503},
	} {
		t.Run(row.name, func(t *testing.T) {
			t.Parallel()
			address, count := stub(t, row.handlers...)
			r := start(t, ownedBy(address), func(c *Config) {
				c.Limits.SendTimeout = never
				c.Limits.RequestTimeout = never
				if row.code == 503 && !row.exactly {
					c.Limits.SendTimeout = shortTimeout // it is retried until the deadline
				}
			})
			method, text := row.method, body
			if method == "" {
				method, text = "GET", ""
			}
			got := fetch(t, method, "http://"+r.public+row.path, text, cliente)
			if got.code != row.code {
				t.Errorf("got %d %s, want %d", got.code, got.body, row.code)
			}
			if n := count.Load(); n < row.tries || row.exactly && n != row.tries {
				t.Errorf("%d tries, want %d", n, row.tries)
			}
		})
	}
}

// startWithStreamTo returns a router whose requests time out soon, and that has a stream to a stub. A send therefore reaches the stub
// however long a dial takes. The first handler gets the stream after a GET /status, which it must leave unanswered.
func startWithStreamTo(t *testing.T, handlers ...func(net.Conn)) *testNode {
	t.Helper()
	address, count := stub(t, handlers...)
	r := start(t, ownedBy(address), func(c *Config) { c.Limits.SendTimeout = shortTimeout })
	testwait.Eventually(t, "a stream to the stub", func() bool {
		fetch(t, "GET", "http://"+r.public+"/status", "", cliente)
		return count.Load() > 0
	})
	return r
}

func TestTimedOutSendIsNotRetried(t *testing.T) {
	t.Parallel()
	var received syncbuffer.Buffer
	r := startWithStreamTo(t, func(c net.Conn) { _, _ = io.Copy(&received, c) })

	got := fetch(t, "POST", "http://"+r.public+"/send", body, cliente)
	if got.code != 504 || !strings.Contains(got.body, "OUTCOME_UNKNOWN") {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}

	fetch(t, "POST", "http://"+r.public+"/send", `{"to":"5491100000002","message":"the next one"}`, cliente)
	testwait.Eventually(t, "the next send", func() bool { return strings.Contains(received.String(), "the next one") })
	if n := strings.Count(received.String(), body); n != 1 {
		t.Errorf("%d attempts, want 1", n)
	}
}
