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
	"session-manager/node/ownership"
	"session-manager/node/session/internal/lifecycle"
)

// loseSockets closes all connections, so that every account logs in again.
func (w *world) loseSockets() {
	w.t.Helper()
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Drop, Number: mine}); err != nil {
		w.t.Fatal(err)
	}
}

// If WhatsApp refuses the version, the session looks it up and logs in with the newer one.
func TestARefusedVersionIsLookedUp(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Outdated, Number: fault.Everyone}); err != nil {
		t.Fatal(err)
	}
	w.emu.SetVersions(server.Versions{Current: server.ClientRevision + 1})
	logins := w.emu.Stats().Logins
	w.loseSockets()
	w.eventually("a login with the newer version", func() bool {
		return w.emu.Stats().Logins > logins && s.state.peek().State == account.Ready
	})
	if got := s.usedVersion()[2]; got != server.ClientRevision+1 || w.engine.Outdated() != nil {
		t.Errorf("version %d, %v", got, w.engine.Outdated())
	}
}

// If there is no newer version, the node logs that once, and its accounts wait for one. They need no request then.
func TestRefusedAccountsComeBackWithANewerVersion(t *testing.T) {
	t.Parallel()
	var lines syncbuffer.Buffer
	w := newLoggingWorld(t, slog.New(slog.NewTextHandler(&lines, nil)))
	s := w.pair(newMemory(t))
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Fail, Number: mine, Code: 405}); err != nil {
		t.Fatal(err)
	}
	w.loseSockets()
	now := w.waitFor(s, account.Error)
	if now.LastError.Code != lifecycle.CodeOutdated || !strings.Contains(now.LastError.Message, "--whatsapp-version") {
		t.Errorf("%+v", now.LastError)
	}
	if err := w.engine.Outdated(); err == nil || !strings.Contains(err.Error(), "1 accounts") {
		t.Errorf("the node says %v", err)
	}
	if text := lines.String(); strings.Count(text, "--whatsapp-version") != 1 || strings.Contains(text, "Client outdated") {
		t.Errorf("log:\n%s", text)
	}
	w.emu.ClearFaults()
	w.emu.SetVersions(server.Versions{Current: server.ClientRevision + 1})
	w.engine.CheckVersion()
	w.waitFor(s, account.Ready)
	if err := w.engine.Outdated(); err != nil {
		t.Errorf("afterwards the node says %v", err)
	}
}

// Phones refuse to link old versions, and the client gets no error. So even the first pairing after a start uses the
// version from the look-up, and not the built-in one.
func TestAPairingHasAFreshVersion(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.emu.SetVersions(server.Versions{LinksFrom: server.ClientRevision})
	there := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: w.emu.Addr()})
	there.ErrorLog = log.New(io.Discard, "", 0)
	slow := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/" { // the look-up of the version takes longer than a handshake
			time.Sleep(300 * time.Millisecond)
		}
		there.ServeHTTP(rw, r)
	}))
	t.Cleanup(slow.Close)
	key := w.emu.RootKey()
	engine, err := NewEngine(Config{Endpoint: "ws" + strings.TrimPrefix(slow.URL, "http") + "/ws/chat", RootKey: key[:],
		Timing: ownership.DefaultTiming(), Log: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	engine.versionWait = testwait.Timeout
	fresh := *w
	fresh.engine = engine
	fresh.pair(newMemory(t))
}

// An operator's version takes precedence over the page.
func TestASetVersionStands(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true})
	set := w.engine.version.Now()
	set[2] = server.ClientRevision - 5
	key := w.emu.RootKey()
	engine, err := NewEngine(Config{Endpoint: w.emu.About().Endpoint, RootKey: key[:], WebVersion: set,
		Timing: ownership.DefaultTiming(), Log: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(engine.Close)
	own := *w
	own.engine = engine
	if got := own.pair(newMemory(t)).usedVersion(); got != set {
		t.Errorf("logged in with %v, want %v", got, set)
	}
}
