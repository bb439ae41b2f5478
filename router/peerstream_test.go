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
)

// streaming is a router whose cliente 51 is at another, to which it has a stream.
func streaming(t *testing.T, to *running, change func(*Config)) *running {
	t.Helper()
	r := start(t, elsewhere(to.peer), change)
	if got := ask(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 {
		t.Fatalf("%d %s", got.code, got.body)
	}
	testwait.Eventually(t, "a stream stands", func() bool { return r.toNodes.Streams(to.peer) })
	return r
}

// sticky makes sends at an owner wait until release, or the end of the test.
func sticky(t *testing.T, at *running) (release func()) {
	stuck := make(chan struct{})
	at.world.session.(*fakeSession).onSend = func() { <-stuck }
	release = sync.OnceFunc(func() { close(stuck) })
	t.Cleanup(release)
	return release
}

// A node of the release before asks by HTTP at first. It is told what callers are told by a stream, to the byte.
func TestStreamIsAsHTTP(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	r := streaming(t, two, nil)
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
			two.world.session.(*fakeSession).to(account.Snapshot{State: account.Error,
				LastError: account.ErrorInfo{Code: "CODE", Message: "what went wrong"}})
		}
		byStream, byHTTP := said(t, r.public, request), said(t, two.peer, request)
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
			two.world.session.(*fakeSession).to(account.Snapshot{State: account.Ready})
		}
	}
	for i, m := range two.world.session.(*fakeSession).messages() {
		if m.Key != "order-7" || m.Text != "hola" {
			t.Errorf("message %d: %+v", i, m)
		}
	}
}

// Many callers at once get their own answers; a slow one keeps nobody waiting.
func TestCallersOfAStream(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	release := sticky(t, two)
	r := streaming(t, two, nil)
	var all sync.WaitGroup
	for range 20 {
		all.Go(func() {
			if got := ask(t, "POST", "http://"+r.public+"/send", body, cliente); got.code != 200 || got.body != `{"ok":true,"message_id":"3EB0ID"}` {
				t.Errorf("%d %s", got.code, got.body)
			}
		})
	}
	testwait.Eventually(t, "all sends are at the owner", func() bool { return len(two.world.session.(*fakeSession).messages()) == 20 })
	for range 20 {
		if got := ask(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 || got.body != statusAnswer {
			t.Errorf("%d %s", got.code, got.body)
		}
	}
	release()
	all.Wait()
}

// A cliente that has moved is asked for where it is.
func TestStreamToAFormerOwner(t *testing.T) {
	t.Parallel()
	two, three := owner(t, nil), owner(t, func(c *Config) { c.Node = "n3" })
	r := streaming(t, two, nil)
	two.world.move(51, account.OwnerLocation{Owner: "n3", Address: three.peer})
	done := askAsync(t, "POST", "http://"+r.public+"/send", body, cliente)
	testwait.Eventually(t, "the former owner to reject the request", func() bool { return r.waiting.Load() == 1 })
	r.world.move(51, account.OwnerLocation{Owner: "n3", Address: three.peer})
	if got := <-done; got.code != 200 || got.header.Get("X-Session-Owner") != "n3" {
		t.Errorf("%d %s %v", got.code, got.body, got.header)
	}
	if m := two.world.session.(*fakeSession).messages(); len(m) != 0 {
		t.Errorf("the former owner has sent %+v", m)
	}
}

// A node that is gone takes its stream with it; what was sent by that is tried again elsewhere,
// under the same key.
func TestStreamToANodeThatIsGone(t *testing.T) {
	t.Parallel()
	two, three := owner(t, nil), owner(t, func(c *Config) { c.Node = "n3" })
	sticky(t, two)
	r := streaming(t, two, nil)
	done := askAsync(t, "POST", "http://"+r.public+"/send", body, cliente)
	testwait.Eventually(t, "the send is at the owner", func() bool { return len(two.world.session.(*fakeSession).messages()) == 1 })
	r.world.move(51, account.OwnerLocation{Owner: "n3", Address: three.peer})
	r.Forsake(two.peer)
	if got := <-done; got.code != 200 || got.header.Get("X-Session-Owner") != "n3" {
		t.Errorf("%d %s", got.code, got.body)
	}
	first, second := two.world.session.(*fakeSession).messages(), three.world.session.(*fakeSession).messages()
	if len(second) != 1 || first[0].Key == "" || first[0].Key != second[0].Key {
		t.Errorf("%+v, then %+v", first, second)
	}
	testwait.Eventually(t, "the stream is gone", func() bool { return !r.toNodes.Streams(two.peer) })
}

// What is not answered in time is 504 and never tried again, and its late answer nobody else's.
func TestStreamTimesOut(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	release := sticky(t, two)
	r := streaming(t, two, func(c *Config) { c.Limits.Answer = 3 * time.Second })
	if got := ask(t, "POST", "http://"+r.public+"/send", body, cliente); got.code != 504 || !strings.Contains(got.body, "OUTCOME_UNKNOWN") {
		t.Errorf("%d %s", got.code, got.body)
	}
	release()
	for range 100 {
		if got := ask(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 || got.body != statusAnswer {
			t.Fatalf("%d %s", got.code, got.body)
		}
	}
	if n := len(two.world.session.(*fakeSession).messages()); n != 1 {
		t.Errorf("%d sends", n)
	}
}

// A panic stays within its request.
func TestPanicOnAStream(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	two.world.session.(*fakeSession).onSend = func() { panic("on purpose") }
	r := streaming(t, two, nil)
	if got := ask(t, "POST", "http://"+r.public+"/send", body, cliente); got.code != 500 {
		t.Errorf("%d %s", got.code, got.body)
	}
	if got := ask(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 || !r.toNodes.Streams(two.peer) {
		t.Errorf("%d %s, and the stream: %v", got.code, got.body, r.toNodes.Streams(two.peer))
	}
}

// A node that drains answers what it was asked before its end.
func TestStreamIsServedToTheLast(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	release := sticky(t, two)
	r := streaming(t, two, nil)
	done := askAsync(t, "POST", "http://"+r.public+"/send", body, cliente)
	testwait.Eventually(t, "the send is at the owner", func() bool { return len(two.world.session.(*fakeSession).messages()) == 1 })
	ended := make(chan error, 1)
	go func() { ended <- two.Shutdown(t.Context()) }()
	testwait.Eventually(t, "the owner takes no more", func() bool {
		c, err := net.Dial("tcp", two.peer)
		if err == nil {
			_ = c.Close()
		}
		return err != nil
	})
	release()
	if got := <-done; got.code != 200 {
		t.Errorf("%d %s", got.code, got.body)
	}
	if err := <-ended; err != nil {
		t.Error(err)
	}
	testwait.Eventually(t, "the stream is gone", func() bool { return !r.toNodes.Streams(two.peer) })
}

// A request that does not end keeps no node from ending: it is given up in time.
func TestShutdownDoesNotWaitForEver(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	sticky(t, two)
	r := streaming(t, two, nil)
	done := askAsync(t, "POST", "http://"+r.public+"/send", body, cliente, "Idempotency-Key: mine")
	testwait.Eventually(t, "the send is at the owner", func() bool { return len(two.world.session.(*fakeSession).messages()) == 1 })
	ctx, cancel := context.WithTimeout(t.Context(), 100*time.Millisecond)
	defer cancel()
	if err := two.Shutdown(ctx); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("%v", err)
	}
	three := owner(t, func(c *Config) { c.Node = "n3" })
	r.world.move(51, account.OwnerLocation{Owner: "n3", Address: three.peer})
	r.Forsake(two.peer)
	if got := <-done; got.code != 200 || got.header.Get("X-Session-Owner") != "n3" {
		t.Errorf("%d %s", got.code, got.body)
	}
}

// Streams are for nodes of this cluster, by TLS where there is any.
func TestStreamsAreForNodes(t *testing.T) {
	t.Parallel()
	a := ca.New(t)
	r := streaming(t, secureOwner(t, sideOf(t, a, a), nil), func(c *Config) { c.PeerTLS = sideOf(t, a, a).client })
	if got := ask(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 200 {
		t.Errorf("%d %s", got.code, got.body)
	}
	two := owner(t, func(c *Config) { c.Peers = proving(c.Node, "s") })
	if got := ask(t, "GET", "http://"+two.peer+"/calls", ""); got.code != 403 {
		t.Errorf("a stranger's stream: %d", got.code)
	}
	if got := ask(t, "GET", "http://"+two.public+"/calls", ""); got.code != 404 {
		t.Errorf("a caller's stream: %d", got.code)
	}
}
