package proxy

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"
)

func TestRelayDelaysResponsesAndKeepsThemIntact(t *testing.T) {
	t.Parallel()
	const delay = 20 * time.Millisecond
	want := strings.Repeat("0123456789", 50_000)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, want) }))
	defer server.Close()
	relay, err := StartRelay(server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer relay.Close() // must also end the client's idle connection
	relay.SetDelay(delay)

	start := time.Now()
	resp, err := server.Client().Get("http://" + relay.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	if took := time.Since(start); took < delay {
		t.Errorf("the response took %v, want at least %v", took, delay)
	}
	if got, err := io.ReadAll(resp.Body); err != nil || string(got) != want {
		t.Errorf("got %d bytes, %v; want the %d that the server sent", len(got), err, len(want))
	}
}
