package router

import (
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// Requests wait while an account moves, and follow it as soon as the directory changes.
func TestRequestsFollowAMove(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	w := ownedBy(reservedAddress(t)) // the old owner is down
	first := start(t, w, nil)
	done := fetchAsync(t, "POST", "http://"+first.public+"/send", body, cliente)
	testwait.Eventually(t, "the request to wait", func() bool { return first.waiting.InUse() == 1 })
	if len(done) > 0 {
		t.Error("got a response before there was an owner")
	}
	w.move(51, account.OwnerLocation{Owner: "n2", Address: second.peer})
	if got := <-done; got.code != 200 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

func TestRequestWithoutAnOwnerTimesOut(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), func(c *Config) { c.Limits.SendTimeout = 200 * time.Millisecond })
	got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente)
	if got.code != 503 || got.header.Get("Retry-After") == "" ||
		!strings.HasPrefix(got.body, `{"error":true,"code":"OWNER_UNAVAILABLE","message":"`) {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

// If waiting can't help, a reachable owner still serves requests, and all others fail immediately with the cause.
func TestRequestsFailFastIfWaitingCannotHelp(t *testing.T) {
	t.Parallel()
	second := startOwner(t, nil)
	for name, c := range map[string]struct {
		at       account.OwnerLocation
		method   string
		code     int
		wantText string
	}{
		"no owner":       {account.OwnerLocation{}, "GET", 503, "no lease: etcd is away"},
		"owner is down":  {account.OwnerLocation{Owner: "n2", Address: reservedAddress(t)}, "POST", 503, "no lease: etcd is away"},
		"owner responds": {account.OwnerLocation{Owner: "n2", Address: second.peer}, "POST", 200, "3EB0ID"},
	} {
		w := newFixture()
		w.locations[51] = c.at
		w.failFastErr = errors.New("no lease: etcd is away")
		r := start(t, w, func(c *Config) { c.Limits.SendTimeout, c.Limits.RequestTimeout = never, never })
		path, text := "/status", ""
		if c.method == "POST" {
			path, text = "/send", body
		}
		got := fetch(t, c.method, "http://"+r.public+path, text, cliente)
		if got.code != c.code || !strings.Contains(got.body, c.wantText) || (got.header.Get("Retry-After") != "") != (c.code == 503) {
			t.Errorf("%s: %d %s %v", name, got.code, got.body, got.header)
		}
	}
}

// A send whose connection broke may have run, regardless of what later attempts return.
func TestLostSendHasAnUnknownOutcome(t *testing.T) {
	t.Parallel()
	hangUpAfterSend := func(c net.Conn) {
		for received := new(strings.Builder); !strings.Contains(received.String(), body); {
			if _, err := io.CopyN(received, c, 1); err != nil {
				return
			}
		}
	}
	r := startWithStreamTo(t, hangUpAfterSend, respond("421 Misdirected")) // the send is retried until its deadline

	if got := fetch(t, "POST", "http://"+r.public+"/send", body, cliente); got.code != 504 || got.header.Get("Retry-After") != "" {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
}

func TestWaitingRequestsAreLimited(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), func(c *Config) { c.Limits.SendTimeout, c.Limits.RequestTimeout, c.Limits.MaxWaiting = never, never, 1 })
	first := fetchAsync(t, "GET", "http://"+r.public+"/status", "", cliente)
	testwait.Eventually(t, "the first request to wait", func() bool { return r.waiting.InUse() > 0 })
	if got := fetch(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 503 || len(first) > 0 {
		t.Errorf("second request: got %d, first one already finished: %v; want 503 and false", got.code, len(first) > 0)
	}
	r.fixture.mu.Lock()
	r.fixture.failFastErr = errors.New("no lease") // ends the wait
	r.fixture.mu.Unlock()
	if got := <-first; got.code != 503 {
		t.Errorf("first request: got %d, want 503", got.code)
	}
}

// A send whose session is fenced goes to the next owner with the same idempotency key.
func TestFencedSendIsRetriedAtTheNextOwner(t *testing.T) {
	t.Parallel()
	two := startOwner(t, nil)
	s := newFakeSession(account.Snapshot{State: account.Ready})
	s.sendErr = fmt.Errorf("write: %w", ownership.ErrFenced)
	w := newFixture()
	w.session = s
	w.locations[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	s.onSend = func() { w.move(51, account.OwnerLocation{Owner: "n2", Address: two.peer}) }
	one := start(t, w, nil)
	if got := fetch(t, "POST", "http://"+one.public+"/send", body, cliente); got.code != 200 {
		t.Errorf("unexpected response: %d %s", got.code, got.body)
	}
	first, second := s.messages(), two.fixture.session.(*fakeSession).messages()
	if len(first) != 1 || len(second) != 1 || first[0].Key == "" || first[0].Key != second[0].Key {
		t.Errorf("keys: %+v, then %+v", first, second)
	}
}

// A node that is leaving still responds, but closes callers' connections so that a load balancer moves them elsewhere.
func TestLeavingClosesCallersConnections(t *testing.T) {
	t.Parallel()
	r := start(t, newFixture(), nil)
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	for _, leaves := range []bool{false, true} {
		if leaves {
			r.DisableKeepAlive()
		}
		for address, closes := range map[string]bool{r.public: leaves, exchangePort(t, r): false} {
			response, err := client.Get("http://" + address + "/livez")
			if err != nil {
				t.Fatal(err)
			}
			_ = response.Body.Close()
			if response.StatusCode != http.StatusOK || response.Close != closes {
				t.Errorf("leaving %v: got %d with Connection: close %v, want %v", leaves, response.StatusCode, response.Close, closes)
			}
		}
	}
}

// When an unresponsive node leaves the cluster, requests in flight to it are retried at the new owner.
func TestRequestIsRetriedAfterDisconnect(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	accepted := make(chan net.Conn, 1)
	go func() {
		for {
			c, err := silent.Accept()
			if err != nil {
				return
			}
			accepted <- c
		}
	}()
	successor := startOwner(t, nil)
	w := ownedBy(silent.Addr().String())
	r := start(t, w, nil)
	done := fetchAsync(t, "GET", "http://"+r.public+"/status", "", "X-Cliente-Id: 51")
	c := <-accepted
	defer c.Close()
	if _, err := c.Read(make([]byte, 1)); err != nil { // the request has arrived
		t.Fatal(err)
	}
	w.move(51, account.OwnerLocation{Owner: "n1", Address: successor.peer})
	r.Disconnect(silent.Addr().String())
	select {
	case got := <-done:
		if got.code != 200 {
			t.Errorf("unexpected response: %d %s", got.code, got.body)
		}
	case <-time.After(testwait.Timeout):
		t.Fatal("the request was not retried")
	}
}
