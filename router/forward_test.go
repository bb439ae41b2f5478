package router

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/router/call"
)

// A forwarded stream has the type text/event-stream whatever the owner says. A browser would not reconnect otherwise.
func TestTypeOfAPassedStream(t *testing.T) {
	address, _ := stub(t, func(c net.Conn) {
		_, _ = io.WriteString(c, "HTTP/1.1 200 OK\r\nX-Session-Owner: n2\r\nContent-Type: text/plain; charset=utf-8\r\nContent-Length: 0\r\n\r\n")
	})
	one := start(t, elsewhere(address), nil)
	if got := ask(t, "GET", "http://"+one.public+"/events", "", cliente); got.code != 200 || got.header.Get("Content-Type") != eventStream {
		t.Errorf("%d %v", got.code, got.header)
	}
}

// A path that names the account has no arguments for its owner, so that the call goes by the stream.
func TestCallsThatNameTheirAccountInThePath(t *testing.T) {
	one := owner(t, nil)
	for path, want := range map[string]string{"/api/session-manager/sessions/sender_51": "sender_51", "/api/whatsapp/51/status": "51"} {
		a, part := one.table.Find([]byte("GET"), []byte(path))
		q := &call.Call{Action: a, Cliente: 51}
		if q.Part(part); len(q.Args) != 0 || !strings.Contains(q.Request(time.Second).URL.Path, want) {
			t.Errorf("%s: %v, %s", path, q.Args, q.Request(time.Second).URL)
		}
	}
}

// A read ends in its time also if the session has just begun, and is not READY for seconds.
func TestReadsOfASessionThatBegins(t *testing.T) {
	w := newWorld()
	w.session = newFakeSession(account.Snapshot{State: account.Reconnecting, Since: time.Now()})
	w.at[51] = account.OwnerLocation{PlacementMine: true} // it is begun for the request
	r := start(t, w, func(c *Config) { c.Limits.Look = 50 * time.Millisecond })
	least := time.Hour // the shortest of several, because the machine may stall
	for range 10 {
		begun := time.Now()
		got := ask(t, "GET", "http://"+r.public+"/status", "", cliente)
		if least = min(least, time.Since(begun)); got.code != 200 {
			t.Fatalf("%d %s", got.code, got.body)
		}
		if least < 1900*time.Millisecond { // it would wait for 2 s
			return
		}
	}
	t.Errorf("answered after %v at least", least)
}
