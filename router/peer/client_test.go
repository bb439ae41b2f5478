package peer

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"testing"
	"time"

	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// clientWithStream returns a client with an open stream to the address.
func clientWithStream(t *testing.T, address string) *Client {
	t.Helper()
	c := newTestClient(t, ClientConfig{})
	testwait.Eventually(t, "a stream", func() bool { _, err := c.pool.stream(address); return err == nil })
	return c
}

func TestReportArrivesByHTTPAndByStream(t *testing.T) {
	received := make(chan string, 1)
	address := startServer(t, ServerConfig{OnReport: func(c ownership.Cliente, key string) { received <- c.String() + " " + key }})
	for name, c := range map[string]*Client{"by HTTP": newTestClient(t, ClientConfig{}), "by a stream": clientWithStream(t, address)} {
		c.Report(address, 51, name)
		select {
		case got := <-received:
			if got != "51 "+name {
				t.Errorf("%s: %q", name, got)
			}
		case <-time.After(testwait.Timeout):
			t.Errorf("%s: no report arrived", name)
		}
	}
}

// The owner receives all fields of the request and the time remaining.
func TestRequestRoundTripsOverStream(t *testing.T) {
	args := []call.Arg{{Name: "number", Value: "+54 9"}, {Name: "wait", Value: "5"}}
	address := startServer(t, ServerConfig{Serve: func(req *call.Request) call.Response {
		left := time.Until(req.Deadline)
		if req.Action != actions.ByNumber(3) || req.Cliente != 51 || req.Key+req.RequestID+string(req.Body) != "key id body" ||
			!slices.Equal(req.Args, args) || left <= 0 || left > time.Minute {
			t.Errorf("%+v", req)
		}
		resp := okResponse("answer")
		resp.Status, resp.Owner, resp.RetryAfter = http.StatusConflict, "n2", 7
		return resp
	}})
	c := clientWithStream(t, address)
	req := newRequest(time.Minute)
	req.Key, req.RequestID, req.Body, req.Args = "key", " id", []byte(" body"), args
	resp, err := c.Do(address, req)
	if err != nil || resp.Status != http.StatusConflict || string(resp.Body) != "answer" || resp.Owner != "n2" || resp.RetryAfter != 7 {
		t.Errorf("%v, %+v", err, resp)
	}
}

// Drain waits for requests in flight, but no longer than its context allows.
func TestDrain(t *testing.T) {
	started, release := make(chan bool, 1), make(chan bool)
	address, s, stop := startStoppableServer(t, ServerConfig{Serve: func(*call.Request) call.Response {
		started <- true
		<-release
		return okResponse("answer")
	}}, nil)
	defer stop()
	c := clientWithStream(t, address)
	responded := make(chan string, 1)
	go func() {
		resp, err := c.Do(address, newRequest(time.Minute))
		responded <- string(resp.Body) + errors.Join(err, errors.New("")).Error()
	}()
	<-started
	short, cancel := context.WithTimeout(t.Context(), 10*time.Millisecond)
	defer cancel()
	if err := s.Drain(short); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("Drain with a request in flight = %v, want a timeout", err)
	}
	close(release)
	if got := <-responded; got != "answer" {
		t.Errorf("%q", got)
	}
	if err := s.Drain(t.Context()); err != nil {
		t.Error(err)
	}
}

// A keep-alive connection reaches only the expected process, and closes when that process does.
func TestKeepAlive(t *testing.T) {
	callee := newAuthenticator("n2", "a")
	callee.Address = "" // accept any address
	address, s, stop := startStoppableServer(t, ServerConfig{Incarnation: "i1", Auth: callee}, nil)
	defer stop()
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	watcher := Watcher{Auth: newAuthenticator("n1", "a")}
	if _, err := watcher.Open(ctx, Node{Name: "n2", Address: address}, "i0"); err == nil {
		t.Error("Open accepted the wrong incarnation")
	}
	conn, err := watcher.Open(ctx, Node{Name: "n2", Address: address}, "i1")
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetReadDeadline(time.Now().Add(20 * time.Millisecond))
	var timeout interface{ Timeout() bool }
	if _, err := conn.Read(make([]byte, 1)); !errors.As(err, &timeout) || !timeout.Timeout() {
		t.Errorf("read while the server runs: got %v, want a timeout", err)
	}
	s.Close()
	_ = conn.SetReadDeadline(time.Now().Add(testwait.Timeout))
	if _, err := conn.Read(make([]byte, 1)); err == nil || errors.As(err, &timeout) && timeout.Timeout() {
		t.Errorf("read after Close: got %v, want a closed connection", err)
	}
}
