package session

import (
	"io"
	"log"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
	"session-manager/node/session/internal/lifecycle"
)

func TestRejectedVersionTriggersLookup(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Outdated, Number: fault.Everyone}); err != nil {
		t.Fatal(err)
	}
	fx.emu.SetVersions(server.Versions{Current: server.ClientRevision + 1})
	logins := fx.emu.Stats().Logins
	fx.dropSockets()
	fx.eventually("a login with the newer version", func() bool {
		return fx.emu.Stats().Logins > logins && s.state.peek().State == account.Ready
	})
	if got := s.usedVersion()[2]; got != server.ClientRevision+1 || fx.engine.Outdated() != nil {
		t.Errorf("version %d, %v", got, fx.engine.Outdated())
	}
}

// If there is no newer version, the node logs that once. Its accounts reconnect without a request when one appears.
func TestOutdatedAccountsReconnectWithNewerVersion(t *testing.T) {
	t.Parallel()
	var lines syncbuffer.Buffer
	fx := newFixtureWithLog(t, slog.New(slog.NewTextHandler(&lines, nil)))
	s := fx.pair(newFakeAccount(t))
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Fail, Number: mine, Code: 405}); err != nil {
		t.Fatal(err)
	}
	fx.dropSockets()
	now := fx.waitState(s, account.Error)
	if now.LastError.Code != lifecycle.CodeOutdated || !strings.Contains(now.LastError.Message, "--whatsapp-version") {
		t.Errorf("%+v", now.LastError)
	}
	if err := fx.engine.Outdated(); err == nil || !strings.Contains(err.Error(), "1 accounts") {
		t.Errorf("Outdated() = %v, want an error that counts one account", err)
	}
	if text := lines.String(); strings.Count(text, "--whatsapp-version") != 1 || strings.Contains(text, "Client outdated") {
		t.Errorf("log:\n%s", text)
	}
	fx.emu.ClearFaults()
	fx.emu.SetVersions(server.Versions{Current: server.ClientRevision + 1})
	fx.engine.CheckVersion()
	fx.waitState(s, account.Ready)
	if err := fx.engine.Outdated(); err != nil {
		t.Errorf("Outdated() = %v, want nil", err)
	}
}

// Phones refuse to link outdated versions, and the client gets no error. So even the first pairing after startup must
// use the version from the lookup instead of the built-in one.
func TestPairingWaitsForVersionLookup(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	fx.emu.SetVersions(server.Versions{LinksFrom: server.ClientRevision})
	upstream := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: fx.emu.Addr()})
	upstream.ErrorLog = log.New(io.Discard, "", 0)
	slow := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" { // make the version lookup slower than a handshake
			time.Sleep(300 * time.Millisecond)
		}
		upstream.ServeHTTP(rw, r)
	}))
	t.Cleanup(slow.Close)
	key := fx.emu.RootKey()
	engine, err := NewEngine(Config{Endpoint: "ws" + strings.TrimPrefix(slow.URL, "http") + "/ws/chat", RootKey: key[:],
		Timing: testTiming(), Log: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	engine.versionWait = testwait.Timeout
	fresh := *fx
	fresh.engine = engine
	fresh.pair(newFakeAccount(t))
}

func TestConfiguredVersionTakesPrecedence(t *testing.T) {
	t.Parallel()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true})
	set := fx.engine.version.Current()
	set[2] = server.ClientRevision - 5
	key := fx.emu.RootKey()
	engine, err := NewEngine(Config{Endpoint: fx.emu.About().Endpoint, RootKey: key[:], WebVersion: set,
		Timing: testTiming(), Log: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	own := *fx
	own.engine = engine
	if got := own.pair(newFakeAccount(t)).usedVersion(); got != set {
		t.Errorf("logged in with %v, want %v", got, set)
	}
}
