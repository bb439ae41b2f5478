package load

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"session-manager/bench/testkit/ports"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// serve runs a server until the test ends.
func serve(t *testing.T, handler http.HandlerFunc) string {
	t.Helper()
	s := httptest.NewServer(handler)
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// Every request arrives once, and the connections are spread over both addresses.
func TestRequestsArrive(t *testing.T) {
	var mu sync.Mutex // guards the maps below
	got, conns := make(map[string]int), make(map[string]bool)
	allConnected := make(chan struct{}) // delays the responses, so that three connections can't use up all requests
	handler := func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		mu.Lock()
		got[r.Method+r.URL.Path+string(body)+r.Header.Get("X-A")]++
		if !conns[r.RemoteAddr] && len(conns) == 3 {
			close(allConnected)
		}
		conns[r.RemoteAddr] = true
		mu.Unlock()
		select {
		case <-allConnected:
		case <-r.Context().Done():
		}
		_, _ = io.WriteString(w, "seen "+string(body))
	}
	var responses sync.Map
	r, err := Run(context.Background(), Options{
		Addresses: []string{serve(t, handler), serve(t, handler)}, Connections: 4, Requests: 100,
		Next: func(connection, n int) []byte {
			return Request("POST", "/p", []byte(strconv.Itoa(connection)+"/"+strconv.Itoa(n)), "X-A", "b")
		},
		OnResponse: func(connection, n, status int, body []byte) { responses.Store(string(body), status) },
	})
	if err != nil || r.Check() != nil || r.Succeeded() != 100 || r.Statuses[200] != 100 {
		t.Fatalf("%+v, %v, %v", r, err, r.Check())
	}
	for request, n := range got {
		sent, _ := strings.CutPrefix(request, "POST/p")
		sent, ok := strings.CutSuffix(sent, "b")
		if status, seen := responses.Load("seen " + sent); n != 1 || !ok || !seen || status != 200 {
			t.Errorf("request %q arrived %d times, response seen: %v; want once, true", request, n, seen)
		}
	}
	if len(got) != 100 || len(conns) != 4 {
		t.Errorf("got %d distinct requests on %d connections, want 100 on 4", len(got), len(conns))
	}
	if r.Quantile(0) > r.Quantile(0.5) || r.Quantile(0.5) > r.Quantile(1) || r.Quantile(1) > r.Took || r.Quantile(0) <= 0 || r.Rate() <= 0 {
		t.Errorf("latencies %v … %v … %v of %v", r.Quantile(0), r.Quantile(0.5), r.Quantile(1), r.Took)
	}
}

// Non-2xx responses and closed connections are counted, and the load continues.
func TestFailuresAreCounted(t *testing.T) {
	address := serve(t, func(w http.ResponseWriter, r *http.Request) {
		switch r.URL.Path {
		case "/0":
			w.WriteHeader(http.StatusServiceUnavailable)
		case "/1":
			w.Header().Set("Connection", "close") // a graceful close loses no request
		case "/2":
			panic(http.ErrAbortHandler) // no response
		}
	})
	next := func(_, n int) []byte { return Request("GET", "/"+strconv.Itoa(n), nil) }
	r, err := Run(context.Background(), Options{Addresses: []string{address}, Connections: 1, Requests: 10, Next: next})
	if err != nil {
		t.Fatal(err)
	}
	if r.Statuses[503] != 1 || r.Broken != 1 || r.Failed() != 2 || r.Succeeded() != 8 || r.Err == nil {
		t.Errorf("%+v", r)
	}
	if err := r.Check(); !errors.Is(err, r.Err) {
		t.Errorf("Check() = %v, want it to wrap the first error", err)
	}
	if err := (&Result{}).Check(); err == nil {
		t.Error("Check() succeeded for a load without requests")
	}
}

// A load ends after For, and requests aborted by ctx don't count as failures.
func TestEndConditions(t *testing.T) {
	address := serve(t, func(http.ResponseWriter, *http.Request) {})
	next := func(int, int) []byte { return Request("GET", "/", nil) }
	r, err := Run(context.Background(), Options{Addresses: []string{address}, Connections: 3, For: 500 * time.Millisecond, Next: next})
	if err != nil || r.Check() != nil || r.Took < 500*time.Millisecond {
		t.Errorf("by time: %+v, %v", r, err)
	}
	hold := make(chan struct{})
	held := serve(t, func(http.ResponseWriter, *http.Request) { <-hold })
	ctx, cancel := context.WithTimeout(context.Background(), time.Second)
	defer cancel()
	r, err = Run(ctx, Options{Addresses: []string{held}, Connections: 3, Requests: 3, Next: next})
	close(hold)
	if !errors.Is(err, context.DeadlineExceeded) || r.Broken != 0 || r.Succeeded() != 0 {
		t.Errorf("by ctx: %+v, %v", r, err)
	}
	for _, o := range []Options{{}, {Addresses: []string{address}, Connections: 1, Next: next}, {Connections: 1, Next: next, For: 1}} {
		if _, err := Run(context.Background(), o); err == nil {
			t.Errorf("Run accepted invalid options %+v", o)
		}
	}
}

func TestConnectionRefused(t *testing.T) {
	port, err := ports.Reserve(ports.Loopback)
	if err != nil {
		t.Fatal(err)
	}
	defer port.Close()
	r, err := Run(context.Background(), Options{Addresses: []string{port.Address()}, Connections: 1, Requests: 2,
		Next: func(int, int) []byte { return nil }})
	if err != nil || r.Broken != 2 || r.Quantile(0.5) != 0 {
		t.Errorf("%+v, %v", r, err)
	}
}
