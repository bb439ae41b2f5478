package peer

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"runtime"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

const mediaSize = 64 << 20

// noise returns n deterministic pseudo-random bytes.
func noise(n int64) io.Reader { return io.LimitReader(rand.NewChaCha8([32]byte{7}), n) }

func digest(t testing.TB, r io.Reader) string {
	t.Helper()
	h := sha256.New()
	n, err := io.Copy(h, r)
	if err != nil {
		t.Error(err)
	}
	return fmt.Sprintf("%d %x", n, h.Sum(nil))
}

func exchange(t testing.TB, c *Client, address, path string, body io.Reader) *http.Response {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodPost, path, body)
	if err != nil {
		t.Fatal(err)
	}
	return mustExchange(t, c, address, request)
}

// mustExchange retries unsent requests, because a handshake can exceed DialTimeout on a loaded machine.
func mustExchange(t testing.TB, c *Client, address string, request *http.Request) *http.Response {
	t.Helper()
	response, err := c.Exchange(address, request)
	for end := time.Now().Add(testwait.Timeout); errors.Is(err, ErrUnsent) && time.Now().Before(end); {
		response, err = c.Exchange(address, request)
	}
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = response.Body.Close() })
	return response
}

// exchangeUntil retries unsent requests until the error is want, because a handshake can time out on a loaded machine.
func exchangeUntil(t *testing.T, c *Client, address string, request *http.Request, want error) (response *http.Response, err error) {
	t.Helper()
	for end := time.Now().Add(testwait.Timeout); ; {
		response, err = c.Exchange(address, request.Clone(t.Context()))
		if errors.Is(err, want) || !errors.Is(err, ErrUnsent) || time.Now().After(end) {
			return response, err
		}
	}
}

// 64 MB are sent each way, sequentially and concurrently, and neither node buffers more than a fraction.
func TestExchangesOfAnyLength(t *testing.T) {
	routes := http.NewServeMux()
	routes.HandleFunc("/keep", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("X-Digest", digest(t, r.Body))
		_, _ = io.Copy(w, noise(mediaSize))
	})
	routes.HandleFunc("/echo", func(w http.ResponseWriter, r *http.Request) { _, _ = io.Copy(w, r.Body) })
	address := startServer(t, ServerConfig{Exchange: routes})
	c := newTestClient(t, ClientConfig{})
	want := digest(t, noise(mediaSize))
	for _, path := range []string{"/keep", "/echo"} {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		response := exchange(t, c, address, path, noise(mediaSize))
		if got := digest(t, response.Body); got != want {
			t.Errorf("%s: client received %s, want %s", path, got, want)
		}
		if got := response.Header.Get("X-Digest"); got != "" && got != want {
			t.Errorf("%s: server received %s, want %s", path, got, want)
		}
		runtime.ReadMemStats(&after)
		if took := after.TotalAlloc - before.TotalAlloc; took > mediaSize/8 {
			t.Errorf("%s: %d bytes were allocated", path, took)
		}
	}
}

// An early response is delivered, and the request body is not read after the response is closed, so the caller's
// connection can be reused.
func TestEarlyResponse(t *testing.T) {
	address := startServer(t, ServerConfig{Exchange: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		w.WriteHeader(http.StatusRequestEntityTooLarge)
	})})
	c := newTestClient(t, ClientConfig{})
	for i := range 40 {
		reads, long := 0, noise(8<<20) // the race detector catches a late read
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "/", readerFunc(func(b []byte) (int, error) {
			reads++
			return long.Read(b)
		}))
		if i%2 == 0 {
			request.ContentLength = 8 << 20 // otherwise the body is chunked
		}
		response := mustExchange(t, c, address, request)
		if response.StatusCode != http.StatusRequestEntityTooLarge {
			t.Errorf("status %d", response.StatusCode)
		}
		_ = response.Body.Close()
		reads = -1
		runtime.Gosched()
		if reads != -1 {
			t.Fatal("the request body was read after Close")
		}
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(b []byte) (int, error) { return f(b) }

// Nothing is sent to a node that has a different secret.
func TestExchangeWithIncompatibleNodeSendsNothing(t *testing.T) {
	read := false
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "/", readerFunc(func([]byte) (int, error) {
		read = true
		return 0, io.EOF
	}))
	served := http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) })
	callee := newAuthenticator("n2", "a")
	callee.Address = ""
	address := startServer(t, ServerConfig{Auth: callee, Exchange: served})
	for _, row := range []struct {
		secret string
		want   error
	}{{"x", ErrRejected}, {"a", nil}} {
		caller := newAuthenticator("n1", row.secret)
		caller.SetNodes(func() []Node { return []Node{{Name: "n2", Address: address}} })
		response, err := exchangeUntil(t, newTestClient(t, ClientConfig{Auth: caller}), address, request, row.want)
		if !errors.Is(err, row.want) || err != nil && !errors.Is(err, ErrUnsent) {
			t.Errorf("secret %s: %v, want %v", row.secret, err, row.want)
		}
		if err == nil {
			_ = response.Body.Close()
		}
		if read != (err == nil) {
			t.Errorf("secret %s: the body was read: %v", row.secret, read)
		}
	}
}

// Exchanges work over TLS with a handshake, and a timeout is distinguished from an unsent request.
func TestExchangeOverTLS(t *testing.T) {
	testbin.Full(t)
	side := nodeTLS(t)
	callee, caller := newAuthenticator("n2", "a"), newAuthenticator("n1", "a")
	callee.Address = ""
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/late" {
			<-r.Context().Done()
			return
		}
		_, _ = io.Copy(w, r.Body)
	})
	address, _, stop := startStoppableServer(t, ServerConfig{Auth: callee, Exchange: handler}, side)
	defer stop()
	caller.SetNodes(func() []Node { return []Node{{Name: "n2", Address: address}} })
	c := newTestClient(t, ClientConfig{Auth: caller, TLS: side})
	response := exchange(t, c, address, "/", noise(8<<20))
	if got, want := digest(t, response.Body), digest(t, noise(8<<20)); got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	_ = response.Body.Close()
	late, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "/late", nil)
	err := ErrUnsent
	for end := time.Now().Add(testwait.Timeout); errors.Is(err, ErrUnsent) && time.Now().Before(end); { // see exchangeUntil
		ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
		_, err = c.Exchange(address, late.Clone(ctx))
		cancel()
	}
	if !errors.Is(err, ErrOverdue) || errors.Is(err, ErrUnsent) {
		t.Errorf("no response: got %v, want ErrOverdue only", err)
	}
	if _, err := newTestClient(t, ClientConfig{Auth: caller}).Exchange(address, late.Clone(t.Context())); !errors.Is(err, ErrUnsent) {
		t.Errorf("without TLS: %v", err)
	}
}
