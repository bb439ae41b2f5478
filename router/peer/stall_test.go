package peer

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/router/call"
)

// Closing the response cancels the handler, whether or not it is writing at the time.
func TestExchangeEndsWithItsCaller(t *testing.T) {
	const never = time.Hour // a stall timeout would also cancel the handler
	ended := make(chan error, 1)
	address := startServer(t, ServerConfig{StallTimeout: never, Exchange: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		for r.Context().Err() == nil {
			_, _ = io.WriteString(w, "data: 1\n\n")
			_ = http.NewResponseController(w).Flush()
			if r.URL.Path == "/silent" {
				<-r.Context().Done()
			}
		}
		ended <- r.Context().Err()
	})})
	c := newTestClient(t, ClientConfig{StallTimeout: never})
	for _, path := range []string{"/silent", "/busy"} {
		response := exchange(t, c, address, path, nil)
		first := make([]byte, 9)
		if _, err := io.ReadFull(response.Body, first); err != nil || string(first) != "data: 1\n\n" {
			t.Fatalf("%q, %v", first, err)
		}
		_ = response.Body.Close()
		select {
		case <-ended:
		case <-time.After(testwait.Timeout):
			t.Fatalf("%s: the handler still runs after the caller left", path)
		}
	}
}

// A receiver that stops reading blocks only its own sender, which times out.
func TestStalledReceiver(t *testing.T) {
	testbin.Full(t)
	const stallTimeout = 500 * time.Millisecond
	c := newTestClient(t, ClientConfig{StallTimeout: time.Minute})
	// startStalled starts a server with an exchange whose response is never read.
	startStalled := func(timeout time.Duration) (address string, ended chan error) {
		ended = make(chan error, 1)
		address = startServer(t, ServerConfig{
			StallTimeout: timeout,
			Serve:        func(*call.Request) call.Response { return okResponse("small") },
			Exchange: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.URL.Path == "/endless" {
					_, err := io.Copy(w, noise(1<<40))
					ended <- err
					return
				}
				_, _ = io.Copy(w, noise(1<<20))
			}),
		})
		_ = exchange(t, c, address, "/endless", nil)
		return address, ended
	}
	address, _ := startStalled(time.Hour) // on a busy machine, a short timeout would also end the concurrent exchanges
	started := time.Now()
	_, ended := startStalled(stallTimeout)
	for over := false; !over; {
		if got, want := digest(t, exchange(t, c, address, "/", nil).Body), digest(t, noise(1<<20)); got != want {
			t.Fatalf("concurrent exchange: got %s, want %s", got, want)
		}
		if small, err := c.Do(address, newRequest(testwait.Timeout)); err != nil || string(small.Body) != "small" {
			t.Fatalf("concurrent request: got %q, %v", small.Body, err)
		}
		select {
		case err := <-ended:
			if took := time.Since(started); err == nil || took < stallTimeout {
				t.Errorf("the write ended with %v after %v", err, took)
			}
			over = true
		default:
			if time.Since(started) > defaultStallTimeout/2 {
				t.Fatal("the stalled write did not end after the configured timeout")
			}
		}
	}
}

// blockingReader blocks until its context is done.
type blockingReader struct{ until context.Context }

func (s blockingReader) Read(b []byte) (int, error) {
	<-s.until.Done()
	return 0, io.ErrUnexpectedEOF
}

// Both sides time out when the other stops sending.
func TestStalledSender(t *testing.T) {
	const stallTimeout = 100 * time.Millisecond // timeout of one side; the other's is longer, so it notices later
	server := startServer(t, ServerConfig{StallTimeout: time.Minute, Exchange: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_ = http.NewResponseController(w).Flush()
		<-r.Context().Done()
	})})
	client := newTestClient(t, ClientConfig{StallTimeout: stallTimeout})
	testwait.Eventually(t, "ErrStalled from an idle response", func() bool {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, "/", nil)
		response, err := client.Exchange(server, request)
		if err == nil {
			_, err = io.ReadAll(response.Body)
			_ = response.Body.Close()
		}
		return errors.Is(err, ErrStalled)
	})

	silence, end := context.WithCancel(t.Context())
	defer end()
	ended := make(chan error, 100)
	address := startServer(t, ServerConfig{StallTimeout: stallTimeout,
		Exchange: http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			_, err := io.Copy(io.Discard, r.Body)
			ended <- err
		})})
	c := newTestClient(t, ClientConfig{StallTimeout: time.Minute})
	for reached := false; !reached; {
		request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost, "/",
			io.MultiReader(bytes.NewReader(make([]byte, 100)), blockingReader{silence}))
		result := make(chan error, 1)
		go func() { _, err := c.Exchange(address, request); result <- err }()
		select {
		case err := <-result: // on a busy machine, the headers may have timed out
			if err == nil {
				t.Fatal("an incomplete request got a response")
			}
		case err := <-ended:
			if reached = true; !errors.Is(err, ErrStalled) {
				t.Errorf("idle request: got %v, want ErrStalled", err)
			}
			end() // unblocks the read of the request body
			if err := <-result; err == nil {
				t.Error("an incomplete request got a response")
			}
		}
	}
}
