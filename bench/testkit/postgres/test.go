package postgres

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
)

// Require puts a test into the full tier, and fails it if Postgres is not installed.
func Require(tb testing.TB) {
	tb.Helper()
	testbin.Full(tb)

	if _, err := findBinDir(); err != nil {
		tb.Fatal(err)
	}
}

// StartPair starts a primary and its synchronous standby, which are closed when the test ends. The standby waits for no other server once
// it is promoted.
func StartPair(tb testing.TB) (primary, standby *Server) {
	tb.Helper()
	Require(tb)
	start := func(o Options) *Server {
		s, err := Start(tb.Context(), o)
		if err != nil {
			tb.Fatal(err)
		}
		tb.Cleanup(s.Close)
		return s
	}

	primary = start(Options{})
	standby = start(Options{Primary: primary})
	if err := primary.Set(tb.Context(), "synchronous_standby_names", "*"); err != nil {
		tb.Fatal(err)
	}
	if _, err := primary.NewDatabase(tb.Context(), "replicated"); err != nil { // the commit waits until the standby is streaming
		tb.Fatal(err)
	}
	return primary, standby
}

// shared is a server that starts when a test first needs it.
type shared struct {
	mu     sync.Mutex // guards the fields below
	server *Server
	count  int

	template string // name of the database that Prepared copies
}

// Tests gives each test of a package a new database on one shared server.
type Tests struct{ shared shared }

// Run runs the tests, stops the server, and returns the exit code for TestMain.
func (t *Tests) Run(m *testing.M) int {
	code := m.Run()
	t.Close()
	return code
}

// Close stops the server if it was started.
func (t *Tests) Close() {
	t.shared.mu.Lock()
	defer t.shared.mu.Unlock()
	if t.shared.server != nil {
		t.shared.server.Close()
		t.shared.server = nil
	}
}

// URL returns the URL of a new, empty database. It calls [Require].
func (t *Tests) URL(tb testing.TB) string {
	tb.Helper()
	t.shared.mu.Lock()
	defer t.shared.mu.Unlock()
	return t.shared.next(tb, "template1")
}

// Prepared returns the URL of a new copy of a template database. The first call creates the template and calls prepare
// to fill it.
func (t *Tests) Prepared(tb testing.TB, prepare func(url string)) string {
	tb.Helper()
	t.shared.mu.Lock()
	defer t.shared.mu.Unlock()
	if t.shared.template == "" {
		prepare(t.shared.next(tb, "template1"))
		t.shared.template = t.shared.name()
	}
	return t.shared.next(tb, t.shared.template)
}

// next creates a database from a template. The caller must hold mu.
func (s *shared) next(tb testing.TB, template string) string {
	tb.Helper()
	Require(tb)

	ctx, cancel := context.WithTimeout(context.Background(), 2*time.Minute)
	defer cancel()
	if s.server == nil { // also after a failed start, so that one slow initdb fails only one test
		var err error
		if s.server, err = Start(ctx, Options{}); err != nil {
			tb.Fatal(err)
		}
	}

	s.count++
	url, err := s.server.CopyDatabase(ctx, s.name(), template)
	if err != nil {
		tb.Fatal(err)
	}
	return url
}

// name returns the name of the latest database.
func (s *shared) name() string { return fmt.Sprintf("test_%d_%d", os.Getpid(), s.count) }
