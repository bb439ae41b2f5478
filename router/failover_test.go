package router

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// While a cliente moves, requests wait; they follow it as soon as the directory knows.
func TestRequestsFollowAMove(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	w := elsewhere(reservedAddress(t)) // nobody listens there any more
	one := start(t, w, nil)
	done := askAsync(t, "POST", "http://"+one.public+"/send", body, cliente)
	testwait.Eventually(t, "the request to wait", func() bool { return one.waiting.Load() == 1 })
	if len(done) > 0 {
		t.Error("got a response before there was an owner")
	}
	w.move(51, account.OwnerLocation{Owner: "n2", Address: two.peer})
	if got := <-done; got.code != 200 {
		t.Errorf("%d %s", got.code, got.body)
	}
}

func TestNoOwnerInTime(t *testing.T) {
	t.Parallel()
	r := start(t, newWorld(), func(c *Config) { c.Limits.Answer = 200 * time.Millisecond })
	got := ask(t, "GET", "http://"+r.public+"/status", "", cliente)
	if got.code != 503 || got.header.Get("Retry-After") == "" ||
		!strings.HasPrefix(got.body, `{"error":true,"code":"OWNER_UNAVAILABLE","message":"`) {
		t.Errorf("%d %s", got.code, got.body)
	}
}

// Where waiting does not help, what can be had elsewhere is still had, and the rest is answered
// at once with the cause.
func TestNobodyWaitsInVain(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	for name, c := range map[string]struct {
		at     account.OwnerLocation
		method string
		code   int
		says   string
	}{
		"nobody to ask":     {account.OwnerLocation{}, "GET", 503, "no lease: etcd is away"},
		"nobody answers":    {account.OwnerLocation{Owner: "n2", Address: reservedAddress(t)}, "POST", 503, "no lease: etcd is away"},
		"the owner answers": {account.OwnerLocation{Owner: "n2", Address: two.peer}, "POST", 200, "3EB0ID"},
	} {
		w := newWorld()
		w.at[51] = c.at
		w.vain = errors.New("no lease: etcd is away")
		r := start(t, w, func(c *Config) { c.Limits.Answer, c.Limits.Look = never, never })
		path, text := "/status", ""
		if c.method == "POST" {
			path, text = "/send", body
		}
		got := ask(t, c.method, "http://"+r.public+path, text, cliente)
		if got.code != c.code || !strings.Contains(got.body, c.says) || (got.header.Get("Retry-After") != "") != (c.code == 503) {
			t.Errorf("%s: %d %s %v", name, got.code, got.body, got.header)
		}
	}
}

// A send that was lost on its way may have been carried out, whatever becomes of it afterwards.
func TestLostSendIsNeverCalledSafe(t *testing.T) {
	t.Parallel()
	address, _ := stub(t, hangUp, respond("421 Misdirected"))
	r := start(t, elsewhere(address), func(c *Config) { c.Limits.Answer = 3 * time.Second }) // it is tried until the end
	if got := ask(t, "POST", "http://"+r.public+"/send", body, cliente); got.code != 504 || got.header.Get("Retry-After") != "" {
		t.Errorf("%d %s", got.code, got.body)
	}
}

func TestWaitingIsBounded(t *testing.T) {
	t.Parallel()
	r := start(t, newWorld(), func(c *Config) { c.Limits.Answer, c.Limits.Look, c.Limits.Waiting = never, never, 1 })
	first := askAsync(t, "GET", "http://"+r.public+"/status", "", cliente)
	testwait.Eventually(t, "the first request to wait", func() bool { return r.waiting.Load() > 0 })
	if got := ask(t, "GET", "http://"+r.public+"/status", "", cliente); got.code != 503 || len(first) > 0 {
		t.Errorf("the second: %d, the first answered before: %v", got.code, len(first) > 0)
	}
	r.world.mu.Lock()
	r.world.vain = errors.New("no lease") // ends the wait
	r.world.mu.Unlock()
	if got := <-first; got.code != 503 {
		t.Errorf("the first: %d", got.code)
	}
}

// A send that finds its session gone goes to the next owner, under the same key.
func TestSendMovesOn(t *testing.T) {
	t.Parallel()
	two := owner(t, nil)
	s := newFakeSession(account.Snapshot{State: account.Ready})
	s.sendErr = fmt.Errorf("write: %w", ownership.ErrFenced)
	w := newWorld()
	w.session = s
	w.at[51] = account.OwnerLocation{Owner: "n1", Mine: true}
	s.onSend = func() { w.move(51, account.OwnerLocation{Owner: "n2", Address: two.peer}) }
	one := start(t, w, nil)
	if got := ask(t, "POST", "http://"+one.public+"/send", body, cliente); got.code != 200 {
		t.Errorf("%d %s", got.code, got.body)
	}
	first, second := s.messages(), two.world.session.(*fakeSession).messages()
	if len(first) != 1 || len(second) != 1 || first[0].Key == "" || first[0].Key != second[0].Key {
		t.Errorf("keys: %+v, then %+v", first, second)
	}
}

// A node that leaves still answers, and has its callers connect anew: elsewhere, by a load balancer.
func TestLeavingClosesCallersConnections(t *testing.T) {
	t.Parallel()
	r := start(t, newWorld(), nil)
	client := &http.Client{Transport: &http.Transport{}}
	defer client.CloseIdleConnections()
	for _, leaves := range []bool{false, true} {
		if leaves {
			r.Leave()
		}
		for address, closes := range map[string]bool{r.public: leaves, r.peer: false} {
			response, err := client.Get("http://" + address + "/livez")
			if err != nil {
				t.Fatal(err)
			}
			_ = response.Body.Close()
			if response.StatusCode != http.StatusOK || response.Close != closes {
				t.Errorf("leaves %v: %d, closes %v, want %v", leaves, response.StatusCode, response.Close, closes)
			}
		}
	}
}

// A node that stands still is gone in the end: what was sent to it is tried again elsewhere.
func TestRequestToANodeThatIsGone(t *testing.T) {
	t.Parallel()
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	came := make(chan net.Conn, 1)
	go func() {
		for {
			c, err := silent.Accept()
			if err != nil {
				return
			}
			came <- c
		}
	}()
	successor := owner(t, nil)
	w := elsewhere(silent.Addr().String())
	r := start(t, w, nil)
	done := askAsync(t, "GET", "http://"+r.public+"/status", "", "X-Cliente-Id: 51")
	c := <-came
	defer c.Close()
	if _, err := c.Read(make([]byte, 1)); err != nil { // the request is there
		t.Fatal(err)
	}
	w.move(51, account.OwnerLocation{Owner: "n1", Address: successor.peer})
	r.Forsake(silent.Addr().String())
	select {
	case got := <-done:
		if got.code != 200 {
			t.Errorf("%d %s", got.code, got.body)
		}
	case <-time.After(testwait.Timeout):
		t.Fatal("still waits")
	}
}
