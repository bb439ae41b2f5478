package session

import (
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.mau.fi/whatsmeow/socket"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/metrics"
)

type roundTrip func(*http.Request) (*http.Response, error)

func (f roundTrip) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// A node without accounts can check whether it reaches WhatsApp. A response other than the upgrade is a failure.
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
		}, socket.ErrDialFailed},
		"network error": {func(*http.Request) (*http.Response, error) { return nil, errNetwork }, errNetwork},
	} {
		e.node.HTTP = &http.Client{Transport: c.transport}
		if err := e.Probe(t.Context(), time.Minute); !errors.Is(err, c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestProbeFailsWhileTheAddressIsForbidden(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.pair(newFakeAccount(t))

	fx.must(fx.emu.SetFault(fault.Fault{Kind: fault.Forbid, Source: "127.0.0.1"}))
	if err := fx.engine.Probe(t.Context(), time.Minute); err == nil || !strings.Contains(err.Error(), "403") || fx.engine.Reachable() == nil {
		t.Errorf("got %v and %v, want 403", err, fx.engine.Reachable())
	}

	fx.emu.ClearFaults()
	if err := fx.engine.Probe(t.Context(), time.Minute); err != nil || fx.engine.Reachable() != nil {
		t.Errorf("after recovery: got %v and %v, want nil", err, fx.engine.Reachable())
	}
}

// Otherwise the node would stop probing until the next session fails.
func TestVersionLookupDoesNotHideRejectedSockets(t *testing.T) {
	t.Parallel()
	e := &Engine{node: new(conn.Node), metrics: metrics.New(prometheus.NewRegistry(), nil), ctx: t.Context(), lookupFailed: true}
	e.node.HTTP = &http.Client{Transport: roundTrip(func(*http.Request) (*http.Response, error) {
		return &http.Response{StatusCode: http.StatusForbidden, Body: http.NoBody}, nil
	})}

	e.recordReachability(socket.ErrDialFailed)
	if _, _ = e.lookUpVersion(t.Context()); e.Reachable() == nil {
		t.Error("Reachable() = nil, want an error")
	}
}

func TestProbeIsNoLogin(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.must(fx.emu.SetFault(fault.Fault{Kind: fault.Refuse, Number: fault.Everyone, Count: 1}))

	fx.must(fx.engine.Probe(t.Context(), time.Minute))
	if len(fx.emu.Faults()) != 1 {
		t.Error("the probe has used up the fault")
	}

	fx.emu.ClearFaults()
	fx.pair(newFakeAccount(t))
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindRefused {
			t.Errorf("the referee recorded %+v", e)
		}
	}
}

func TestFailureOfOwnProxyDoesNotCountForTheNode(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	proxy := httptest.NewServer(http.NotFoundHandler())
	defer proxy.Close()
	acct := newFakeAccount(t)
	acct.settings = account.Settings{Proxy: proxy.URL, ProxyTrusted: true}

	fx.waitState(fx.start(acct), account.Error)
	fx.must(fx.engine.Reachable())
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
