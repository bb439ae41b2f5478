package router

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"session-manager/bench/testkit/leaks"
	"session-manager/bench/testkit/ports"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/router/admin"
	"session-manager/router/api"
	"session-manager/router/listener"
)

func TestMain(m *testing.M) {
	goleak.VerifyTestMain(m, leaks.Fasthttp()...)
}

// fixture fakes everything that a router needs from the rest of its node.
type fixture struct {
	mu           sync.Mutex // guards the fields below
	locations    map[ownership.Cliente]account.OwnerLocation
	changed      chan struct{}
	session      account.Session
	localErr     error
	ready        error
	whatsAppErr  error  // why WhatsApp is unreachable
	note         string // a temporary limitation of this node
	known        bool
	failFastErr  error
	sessionCalls int                // calls of Session
	priority     ownership.Priority // of the last one
	placements   []string
	placementErr error
	events       *fakeEvents
	outbox       fakeOutbox
	fakeStore
	fakeWebhooks
}

func newFixture() *fixture {
	return &fixture{locations: make(map[ownership.Cliente]account.OwnerLocation), changed: make(chan struct{}), known: true,
		events: &fakeEvents{}}
}

func (w *fixture) stores() Stores {
	s := &w.fakeStore
	return Stores{
		Archive:  fakeArchive{},
		Settings: s, Contacts: s, LIDs: s, Keys: s, Audit: s, Erasures: s, Outbox: &w.outbox, OptOuts: &w.outbox, Addresses: &w.outbox,
		Overviews: fakeOverviews{}, Search: echoSearcher{}, Batches: &w.outbox, People: s, Plans: fakePlans{},
		Traffic: fakeTraffic{}, Finder: fakeFinder{}, Rejected: fakeRejected{},
	}
}

func (w *fixture) Locate(c ownership.Cliente) account.OwnerLocation {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.locations[c]
}

func (w *fixture) Changed() <-chan struct{} {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.changed
}

func (w *fixture) FailFast() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failFastErr
}

func (w *fixture) move(c ownership.Cliente, at account.OwnerLocation) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.locations[c] = at
	close(w.changed)
	w.changed = make(chan struct{})
}

// Running returns the session of any account whose location is Mine.
func (w *fixture) Running(c ownership.Cliente) (account.Session, ownership.Token, bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.locations[c].Mine || w.session == nil || w.localErr != nil {
		return nil, ownership.Token{}, false
	}
	return w.session, ownership.Token{Generation: 1, Revision: 7}, true
}

func (w *fixture) Session(_ context.Context, _ ownership.Cliente, p ownership.Priority) (account.Session, ownership.Token, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.sessionCalls++
	w.priority = p
	return w.session, ownership.Token{Generation: 1, Revision: 7}, w.localErr
}

func (w *fixture) SetTarget(_ context.Context, c ownership.Cliente, node string) error {
	return w.recordPlacement(fmt.Sprintf("%s to %q", c, node), node)
}

func (w *fixture) SetDrain(_ context.Context, node string, drain bool) (warning string, err error) {
	if node == "last" {
		warning = "No other node."
	}
	return warning, w.recordPlacement(fmt.Sprintf("drain %s: %v", node, drain), node)
}

func (w *fixture) recordPlacement(change, node string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if node == "nowhere" {
		return fmt.Errorf("%w: %q", admin.ErrUnknownNode, node)
	}
	if w.placementErr == nil {
		w.placements = append(w.placements, change)
	}
	return w.placementErr
}

func (w *fixture) Note() string                                           { return w.note }
func (w *fixture) Reachable() error                                       { return w.whatsAppErr }
func (w *fixture) Ready() error                                           { return w.ready }
func (w *fixture) Cluster() any                                           { return map[string]string{"nodes": "some"} }
func (w *fixture) Owner(c ownership.Cliente) any                          { return map[string]any{"cliente_id": c} }
func (w *fixture) Known(context.Context, ownership.Cliente) (bool, error) { return w.known, nil }

// testNode is a router that is serving its ports.
type testNode struct {
	*Router
	fixture               *fixture
	public, trusted, peer string // addresses
}

// never is a limit that no test reaches. A request that waits for it fails its test after testwait.Timeout.
const never = time.Hour

// shortTimeout is a limit that a test expects to expire. Nothing may have to finish within it.
const shortTimeout = 300 * time.Millisecond

// reservedAddress returns an address that no other test or process uses. It refuses connections unless the test listens on it.
func reservedAddress(t testing.TB) string {
	t.Helper()
	port, err := ports.Reserve(ports.Loopback)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Close)
	return port.Address()
}

// newRouter returns a router that doesn't listen yet. The short default limits are raised, so that a slow machine doesn't hit them.
func newRouter(t testing.TB, w *fixture, change func(*Config)) *Router {
	t.Helper()
	cfg := Config{Node: "n1", Version: "test", Operator: w, Placement: w, Webhooks: w.webhooks, Sessions: func() api.Sessions { return w },
		Stores: w.stores,
		Events: func() Events { return w.events }, MaxReconnections: 3, Log: slog.New(slog.DiscardHandler), Registry: prometheus.NewRegistry()}
	cfg.Limits = Limits{RequestTimeout: testwait.Timeout / 3, ReadTimeout: testwait.Timeout}
	if change != nil {
		change(&cfg)
	}
	r, err := New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	r.Open(w)
	return r
}

func start(t testing.TB, w *fixture, change func(*Config)) *testNode {
	t.Helper()
	return startSecure(t, w, change, nil)
}

// startSecure is like start, but wraps the peer port's listener with secure unless that is nil.
func startSecure(t testing.TB, w *fixture, change func(*Config), secure func(net.Listener) net.Listener) *testNode {
	t.Helper()
	r := newRouter(t, w, change)
	run := &testNode{Router: r, fixture: w}
	var serving sync.WaitGroup
	for address, serve := range map[*string]func(net.Listener) error{&run.public: r.Serve, &run.trusted: r.ServeTrusted,
		&run.peer: r.ServePeer} {
		l, err := net.Listen("tcp", reservedAddress(t)) // so that no other test gets the port after a shutdown
		if err != nil {
			t.Fatal(err)
		}
		*address = l.Addr().String()
		if secure != nil && address == &run.peer {
			l = secure(l)
		}
		if address != &run.peer { // as on a real node, connections drain the rest of a rejected request
			l = listener.New(l, "public", listener.Limits{Max: 10000}, listener.NewMetrics(prometheus.NewRegistry()), r.log)
		}
		testwait.Serve(t, &serving, l, serve)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
		defer cancel()
		if err := r.Shutdown(ctx); err != nil {
			t.Error(err)
		}
		serving.Wait()
	})
	return run
}

// response is an HTTP response whose body has been read.
type response struct {
	code   int
	header http.Header
	body   string
}

// errorBody returns the body without the fields that every error has.
func (a response) errorBody() string {
	return regexp.MustCompile(`,"retryable":(true|false),"request_id":"[^"]+"`).ReplaceAllString(a.body, "")
}

// fetch makes a request, with headers given as "Name: value".
func fetch(t *testing.T, method, url, body string, headers ...string) response {
	t.Helper()
	request, err := http.NewRequest(method, url, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	for _, h := range headers {
		name, value, _ := strings.Cut(h, ": ")
		request.Header.Add(name, value)
	}
	transport := &http.Transport{DisableKeepAlives: true}
	resp, err := (&http.Client{Transport: transport, Timeout: testwait.Timeout}).Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return response{resp.StatusCode, resp.Header, string(text)}
}

// fetchAsync makes a request in the background. The channel receives the response, or is closed if the request fails.
func fetchAsync(t *testing.T, method, url, body string, headers ...string) <-chan response {
	done := make(chan response, 1)
	go func() {
		defer close(done)
		done <- fetch(t, method, url, body, headers...)
	}()
	return done
}

type fakeArchive struct{}

func (fakeArchive) StoredSince(context.Context, ownership.Cliente, []string) (time.Time, error) {
	return time.Time{}, nil
}
