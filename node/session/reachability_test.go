package session

import (
	"errors"
	"log/slog"
	"net/http"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/metrics"
)

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// A node without accounts can check whether it reaches WhatsApp. Any response counts.
func TestRule8ProbeChecksReachability(t *testing.T) {
	t.Parallel()
	e := &Engine{node: new(conn.Node), metrics: metrics.New(prometheus.NewRegistry(), nil)}
	errNetwork := errors.New("no route to host")
	for name, c := range map[string]struct {
		transport roundTrip
		want      error
	}{
		"response": {func(*http.Request) (*http.Response, error) {
			return &http.Response{StatusCode: 400, Body: http.NoBody}, nil
		}, nil},
		"network error": {func(*http.Request) (*http.Response, error) { return nil, errNetwork }, errNetwork},
	} {
		e.node.HTTP = &http.Client{Transport: c.transport}
		if err := e.Probe(t.Context(), time.Minute); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
	e.recordReachability(errNetwork)
	e.node.HTTP = &http.Client{Transport: roundTrip(func(*http.Request) (*http.Response, error) {
		return &http.Response{Body: http.NoBody}, nil
	})}
	if err := e.Probe(t.Context(), time.Minute); err != nil || e.Reachable() != nil {
		t.Errorf("after recovery: got %v and %v, want nil", err, e.Reachable())
	}
}

// An account with its own proxy doesn't depend on the node's connection.
func TestHasOwnProxy(t *testing.T) {
	t.Parallel()
	stored := newFakeAccount(t)
	s := &Session{conn: conn.New(new(conn.Node), newHold(51), stored, slog.Default())}
	if s.HasOwnProxy() {
		t.Error("got true without a proxy")
	}
	stored.mu.Lock()
	stored.settings = account.Settings{Proxy: "http://proxy.example:3128"}
	stored.mu.Unlock()
	if !s.HasOwnProxy() {
		t.Error("got false with a proxy")
	}
}
