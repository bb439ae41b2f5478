package router

import (
	"context"
	"errors"
	"net"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/ca"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/router/call"
)

// startStreaming starts a router that forwards account 51 to another node, and waits for its stream to that node.
func startStreaming(t *testing.T, to *testNode, change func(*Config)) *testNode {
	t.Helper()
	r := start(t, ownedBy(to.peer), change)
	if got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 {
		t.Fatalf("unexpected response: %d %s", got.code, got.body)
	}
	testwait.Eventually(t, "a stream to the owner", func() bool { return r.peerClient.HasStream(to.peer) })
	return r
}

// blockSends blocks the owner's sends until release is called or the test ends.
func blockSends(t *testing.T, at *testNode) (release func()) {
	stuck := make(chan struct{})
	at.fixture.session.(*fakeSession).onSend = func() { <-stuck }
	release = sync.OnceFunc(func() { close(stuck) })
	t.Cleanup(release)
	return release
}

// A request gets the same response, byte for byte, over HTTP at the peer port and over a stream.
func TestStreamAndHTTPGiveTheSameResponse(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	r := startStreaming(t, second, nil)
	for name, request := range map[string]string{
		"status":    string(hotRequests["status"]),
		"send":      string(hotRequests["send"]),
		"no JSON":   "POST /send HTTP/1.1\r\nHost: lb\r\nX-Cliente-Id: 51\r\nContent-Length: 1\r\n\r\n{",
		"QR":        "GET /qr HTTP/1.1\r\nHost: lb\r\nX-Cliente-Id: 51\r\n\r\n",
		"hub":       "GET /api/session-manager/sessions/sender_51 HTTP/1.1\r\nHost: lb\r\n\r\n",
		"front":     "GET /api/whatsapp/51/status HTTP/1.1\r\nHost: lb\r\n\r\n",
		"an error":  "GET /status HTTP/1.1\r\nHost: lb\r\nX-Cliente-Id: 51\r\n\r\n",
		"too large": "POST /send HTTP/1.1\r\nHost: lb\r\nX-Cliente-Id: 51\r\nContent-Length: 70000\r\n\r\n" + strings.Repeat(" ", 70000),
	} {
		if name == "an error" {
			second.fixture.session.(*fakeSession).setSnapshot(account.Snapshot{State: account.Error,
				LastError: account.ErrorInfo{Code: "CODE", Message: "what went wrong"}})
		}
		byStream, byHTTP := rawResponse(t, r.public, request), rawResponse(t, exchangePort(t, second), request)
		for _, want := range []string{"Content-Type", "X-Session-Owner", "X-Session-Epoch", "X-Session-Error"} {
			if header := regexp.MustCompile(want + ": [^\r]*\r\n").FindString(byStream); !strings.Contains(byHTTP, header) {
				t.Errorf("%s: by a stream\n%q\nby HTTP\n%q", name, byStream, byHTTP)
			}
		}
		_, ofStream, _ := strings.Cut(byStream, "\r\n\r\n")
		if _, body, _ := strings.Cut(byHTTP, "\r\n\r\n"); body != ofStream || byHTTP[:12] != byStream[:12] {
			t.Errorf("%s: by a stream\n%q\nby HTTP\n%q", name, byStream, byHTTP)
		}
		if name == "an error" {
			if !strings.Contains(byStream, "X-Session-Error: CODE: what went wrong\r\n") {
				t.Errorf("%q", byStream)
			}
			second.fixture.session.(*fakeSession).setSnapshot(account.Snapshot{State: account.Ready})
		}
	}
	for i, m := range second.fixture.session.(*fakeSession).messages() {
		if m.Key != "order-7" || m.Text != "hola" {
			t.Errorf("message %d: %+v", i, m)
		}
	}
}

// Concurrent callers each get their own response, and a slow request doesn't block the others.
func TestSlowRequestDoesNotBlockItsStream(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	release := blockSends(t, second)
	r := startStreaming(t, second, nil)
	var all sync.WaitGroup
	for range 20 {
		all.Go(func() {
			if got := fetch(t, "POST", "http://"+r.public+"/send", body, cliente); got.code != 200 ||
				got.body != `{"ok":true,"message_id":"3EB0ID"}` {
				t.Errorf("unexpected response: %d %s", got.code, got.body)
			}
		})
	}
	testwait.Eventually(t, "all sends to reach the owner", func() bool { return len(second.fixture.session.(*fakeSession).messages()) == 20 })
	for range 20 {
		if got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 || got.body != statusBody {
			t.Errorf("unexpected response: %d %s", got.code, got.body)
		}
	}
	release()
	all.Wait()
}

func TestStreamRequestFollowsAMove(t *testing.T) {
	t.Parallel()
	second, third := startOwner(t, nil), startOwner(t, func(c *Config) { c.Node = "n3" })
	r := startStreaming(t, second, nil)
	second.fixture.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer})
	done := fetchAsync(t, "POST", "http://"+r.public+"/send", body, cliente)
	testwait.Eventually(t, "the former owner to reject the request", func() bool { return r.waiting.InUse() == 1 })
	r.fixture.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer})
	if got := <-done; got.code != 200 || got.header.Get("X-Session-Owner") != "n3" {
		t.Errorf("unexpected response: %d %s %v", got.code, got.body, got.header)
	}
	if m := second.fixture.session.(*fakeSession).messages(); len(m) != 0 {
		t.Errorf("the former owner has sent %+v", m)
	}
}

// When a node leaves, its stream is closed, and sends in flight are retried at the new owner with the same key.
func TestStreamRequestIsRetriedAfterDisconnect(t *testing.T) {
	t.Parallel()
	two, third := startOwner(t, nil), startOwner(t, func(c *Config) { c.Node = "n3" })
	blockSends(t, two)
	r := startStreaming(t, two, nil)
	done := fetchAsync(t, "POST", "http://"+r.public+"/send", body, cliente)
	testwait.Eventually(t, "the send to reach the owner", func() bool { return len(two.fixture.session.(*fakeSession).messages()) == 1 })
	r.fixture.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer})
	r.Disconnect(two.peer)
	if got := <-done; got.code != 200 || got.header.Get("X-Session-Owner") != "n3" {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	first, second := two.fixture.session.(*fakeSession).messages(), third.fixture.session.(*fakeSession).messages()
	if len(second) != 1 || first[0].Key == "" || first[0].Key != second[0].Key {
		t.Errorf("%+v, then %+v", first, second)
	}
	testwait.Eventually(t, "the stream to close", func() bool { return !r.peerClient.HasStream(two.peer) })
}

// A send that times out gets 504 and isn't retried. Its late response isn't delivered to another caller.
func TestStreamTimesOut(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	release := blockSends(t, second)
	r := startStreaming(t, second, nil)

	send := &call.Request{Action: r.table.Route("POST /send"), Cliente: 51, Body: []byte(body), Deadline: time.Now().Add(shortTimeout)}
	if got := r.route(send); got.Status != 504 || !strings.Contains(string(got.Body), "OUTCOME_UNKNOWN") {
		t.Errorf("unexpected response: %d %s", got.Status, got.Body)
	}
	testwait.Eventually(t, "the send to reach the owner", func() bool { return len(second.fixture.session.(*fakeSession).messages()) > 0 })

	release()
	for range 100 {
		if got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 || got.body != statusBody {
			t.Fatalf("unexpected response: %d %s", got.code, got.body)
		}
	}
	if n := len(second.fixture.session.(*fakeSession).messages()); n != 1 {
		t.Errorf("%d sends", n)
	}
}

func TestPanicDoesNotCloseTheStream(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	second.fixture.session.(*fakeSession).onSend = func() { panic("on purpose") }
	r := startStreaming(t, second, nil)
	if got := fetch(t, "POST", "http://"+r.public+"/send", body, cliente); got.code != 500 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	if got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 || !r.peerClient.HasStream(second.peer) {
		t.Errorf("%d %s, and the stream: %v", got.code, got.body, r.peerClient.HasStream(second.peer))
	}
}

func TestShutdownFinishesStreamRequests(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	release := blockSends(t, second)
	r := startStreaming(t, second, nil)
	done := fetchAsync(t, "POST", "http://"+r.public+"/send", body, cliente)
	testwait.Eventually(t, "the send to reach the owner", func() bool { return len(second.fixture.session.(*fakeSession).messages()) == 1 })
	ended := make(chan error, 1)
	go func() { ended <- second.Shutdown(t.Context()) }()
	testwait.Eventually(t, "the owner to close its listener", func() bool {
		c, err := net.Dial("tcp", second.peer)
		if err == nil {
			_ = c.Close()
		}
		return err != nil
	})
	release()
	if got := <-done; got.code != 200 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	if err := <-ended; err != nil {
		t.Error(err)
	}
	testwait.Eventually(t, "the stream to close", func() bool { return !r.peerClient.HasStream(second.peer) })
}

func TestShutdownAbortsRequestsAtItsDeadline(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	blockSends(t, second)
	r := startStreaming(t, second, nil)
	done := fetchAsync(t, "POST", "http://"+r.public+"/send", body, cliente, "Idempotency-Key: mine")
	testwait.Eventually(t, "the send to reach the owner", func() bool { return len(second.fixture.session.(*fakeSession).messages()) == 1 })
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if err := second.Shutdown(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%v", err)
	}
	third := startOwner(t, func(c *Config) { c.Node = "n3" })
	r.fixture.move(51, account.OwnerLocation{Owner: "n3", Address: third.peer})
	r.Disconnect(second.peer)
	if got := <-done; got.code != 200 || got.header.Get("X-Session-Owner") != "n3" {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

// Only nodes of this cluster can open a stream, over TLS if it is configured.
func TestOnlyNodesCanOpenStreams(t *testing.T) {
	t.Parallel()
	a := ca.New(t)
	r := startStreaming(t, startTLSOwner(t, newTLS(t, a, a), nil), func(c *Config) { c.PeerTLS = newTLS(t, a, a).client })
	if got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	second := startOwner(t, func(c *Config) { c.Peers = peerAuth(c.Node, "s") })
	if got := fetch(t, "GET", "http://"+second.peer+"/calls", ""); got.code != 403 {
		t.Errorf("unauthenticated stream: got %d, want 403", got.code)
	}
	if got := fetch(t, "GET", "http://"+second.public+"/calls", ""); got.code != 404 {
		t.Errorf("stream on the public port: got %d, want 404", got.code)
	}
}
