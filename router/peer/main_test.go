package peer

import (
	"context"
	"crypto/tls"
	"log/slog"
	"net"
	"net/http"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/router/call"
)

func TestMain(m *testing.M) {
	// After a response to a request with an unread body, net/http sleeps for half a second before it closes the connection.
	goleak.VerifyTestMain(m, goleak.IgnoreAnyFunction("net/http.(*conn).closeWriteAndWait"))
}

// actions contains a single action, with wire number 3.
var actions = call.NewTable([]call.Action{{Number: 3, Route: "POST /send", Flags: call.HasBody,
	Owner: func(context.Context, *call.Request, account.Session) call.Response { return call.Response{} }}})

// newRequest returns a request for account 51 with the given timeout.
func newRequest(left time.Duration) *call.Request {
	return &call.Request{Action: actions.ByNumber(3), Cliente: 51, Deadline: time.Now().Add(left)}
}

// okResponse returns a 200 response with the given body.
func okResponse(body string) call.Response {
	return call.Response{Status: http.StatusOK, Body: []byte(body)}
}

// startServer runs a server until the test ends.
func startServer(t testing.TB, c ServerConfig) (address string) {
	t.Helper()
	address, _, stop := startStoppableServer(t, c, nil)
	t.Cleanup(stop)
	return address
}

// startStoppableServer runs a server until stop is called. If secure is nil, the server is unencrypted.
func startStoppableServer(t testing.TB, c ServerConfig, secure *tls.Config) (address string, s *Server, stop func()) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	address = l.Addr().String()
	if secure != nil {
		l = tls.NewListener(l, secure)
	}
	if c.Auth != nil {
		l = Listen(l, c.Auth, nil)
	}
	c.Actions = actions
	s = NewServer(c)
	var serving sync.WaitGroup
	serving.Go(func() { _ = s.Serve(l) })
	return address, s, func() {
		ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
		defer cancel()
		if err := s.Shutdown(ctx); err != nil {
			t.Error(err)
		}
		if err := s.Drain(ctx); err != nil {
			t.Error(err)
		}
		s.Close()
		serving.Wait()
	}
}

// newTestClient returns a client that is closed when the test ends.
func newTestClient(t testing.TB, c ClientConfig) *Client {
	t.Helper()
	c.Log = slog.New(slog.DiscardHandler)
	c.MaxHeader, c.MaxBody, c.MaxConns = 16<<10, 1<<20, 100
	client := NewClient(c)
	t.Cleanup(client.Close)
	return client
}
