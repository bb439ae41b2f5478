package router

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/router/call"
)

// A forwarded stream has the type text/event-stream regardless of the owner's header. A browser wouldn't reconnect
// otherwise.
func TestForwardedStreamHasTheEventStreamType(t *testing.T) {
	t.Parallel()
	address, _ := stub(t, func(c net.Conn) {
		_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nX-Session-Owner: n2\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: 0\r\n\r\n")
	})
	first := start(t, ownedBy(address), nil)
	if got := fetch(t, "GET", "http://"+first.public+"/events", "", cliente); got.code != 200 ||
		got.header.Get("Content-Type") != eventStream {
		t.Errorf("unexpected response: %d %v", got.code, got.header)
	}
}

// An account in the path doesn't become an argument, so the request can be forwarded as a frame.
func TestAccountInThePathIsNotAnArgument(t *testing.T) {
	t.Parallel()
	first := startOwner(t, nil)
	for path, want := range map[string]string{"/api/session-manager/sessions/sender_51": "sender_51", "/api/whatsapp/51/status": "51"} {
		a, args := first.table.Find([]byte("GET"), []byte(path))
		req := &call.Request{Action: a, Cliente: 51}
		if req.AddPathArgs(args); len(req.Args) != 0 || !strings.Contains(req.HTTPRequest(time.Second).URL.Path, want) {
			t.Errorf("%s: %v, %s", path, req.Args, req.HTTPRequest(time.Second).URL)
		}
	}
}

// A read returns by its deadline even if the session has just started and won't be READY for seconds.
func TestReadOfAStartingSessionMeetsItsDeadline(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const limit = 50 * time.Millisecond
		w := newFixture()
		w.session = newFakeSession(account.Snapshot{State: account.Reconnecting, Since: time.Now()})
		w.locations[51] = account.OwnerLocation{PlacementMine: true} // the request starts the session
		r := newRouter(t, w, func(c *Config) { c.Limits.RequestTimeout = limit })
		defer func() { _ = r.Shutdown(t.Context()) }()
		status, started := r.table.Route("GET /status"), time.Now()
		got := r.serve(&call.Request{Action: status, Cliente: 51, Deadline: started.Add(r.cfg.Limits.timeout(status))})
		if elapsed := time.Since(started); got.Status != 200 || elapsed > limit {
			t.Errorf("got %d %s after %v, want 200 within %v", got.Status, got.Body, elapsed, limit)
		}
	})
}
