package session

import (
	"context"
	"io"
	"log"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

// versionStore is a webversion.Store in memory.
type versionStore struct{ version atomic.Value }

func (s *versionStore) WebVersion(context.Context) (string, error) {
	version, _ := s.version.Load().(string)
	return version, nil
}

func (s *versionStore) PutWebVersion(_ context.Context, version string) error {
	s.version.Store(version)
	return nil
}

// A node that can't read the WhatsApp Web page logs in with the last version that worked, even if the built-in one is
// rejected.
func TestRestartedNodeLogsInWithTheStoredVersion(t *testing.T) {
	t.Parallel()
	fx, acct, store := newFixture(t), newFakeAccount(t), new(versionStore)
	restart := func(endpoint string) {
		key := fx.emu.RootKey()
		engine, err := NewEngine(Config{Endpoint: endpoint, RootKey: key[:], Versions: store,
			Timing: testTiming(), Log: slog.New(slog.DiscardHandler), Registerer: prometheus.NewRegistry()})
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(engine.Close)
		engine.versionWait = testwait.Timeout
		fx.engine = engine
	}
	restart(fx.emu.About().Endpoint)
	s := fx.pair(acct)
	fx.eventually("the stored version", func() bool { return store.version.Load() == s.usedVersion().String() })
	stopNow(t, s)

	proxy := httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: fx.emu.Addr()})
	proxy.ErrorLog = log.New(io.Discard, "", 0)
	routes := http.NewServeMux()
	routes.Handle("/ws/", proxy)
	withoutPage := httptest.NewServer(routes)
	t.Cleanup(withoutPage.Close)
	fx.setFault(fault.Fault{Kind: fault.Outdated})
	restart("ws" + strings.TrimPrefix(withoutPage.URL, "http") + "/ws/chat")
	s = fx.start(acct)
	fx.eventually("a login or a rejection",
		func() bool { now := s.state.peek(); return now.State == account.Ready || now.LastError.Code != "" })
	if now := s.state.peek(); now.State != account.Ready {
		t.Errorf("%s: %s", now.State, now.LastError.Message)
	}
}
