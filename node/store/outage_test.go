package store

import (
	"context"
	"errors"
	"net/url"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/bench/testkit/postgres"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// startPrivateServer starts a Postgres server that a test may break, with a database named "own".
func startPrivateServer(t *testing.T) (server *postgres.Server, url string) {
	t.Helper()
	server, err := postgres.Start(testContext(t), postgres.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	if url, err = server.NewDatabase(testContext(t), "own"); err != nil {
		t.Fatal(err)
	}
	return server, url
}

// TestOutage checks that a database that hangs, crashes or is read-only is reported as unavailable, that writes succeed
// after it recovers, and that the hold doesn't end.
func TestOutage(t *testing.T) {
	t.Parallel()
	ctx := testContext(t)
	server, url := startPrivateServer(t)
	s := openStore(t, url, "n1")
	a, device, hold := pairedAccount(t, s, 5, 10, "5491100000001")
	s.DB.Timeout = 300 * time.Millisecond
	write := func() error {
		_, err := reserve(ctx, a, stores(device), account.Send{Key: "k", MessageID: "M"})
		return errors.Join(err, device.Save(ctx), device.Sessions.PutSession(ctx, "them:1", []byte("x")))
	}
	expectUnavailable := func(what string) {
		t.Helper()
		if err := write(); !errors.Is(err, account.ErrStoreUnavailable) || errors.Is(err, ownership.ErrFenced) {
			t.Errorf("%s: %v", what, err)
		}
		if ctx.Err() != nil {
			t.Fatalf("%s: the writes did not time out by themselves", what)
		}
	}
	expectRecovered := func(what string) {
		t.Helper()
		setTimeout := func(timeout time.Duration) {
			a.Guard.Quiesce() // after a timeout, the log may be reread in the background
			s.DB.Timeout = timeout
		}
		setTimeout(database.AnswerTime)
		defer setTimeout(300 * time.Millisecond)
		// A broken connection fails once more, at its next use.
		testwait.Eventually(t, "writes to succeed "+what, func() bool { return write() == nil })
	}
	if err := server.Pause(); err != nil {
		t.Fatal(err)
	}
	expectUnavailable("a server that hangs")
	if err := server.Resume(); err != nil {
		t.Fatal(err)
	}
	expectRecovered("after the pause")
	if err := server.Pause(); err != nil {
		t.Fatal(err)
	}
	raised := make(chan error, 1)
	go func() {
		_, _, err := s.Fences.Raise(ctx, 6, ownership.Token{Generation: 1, Revision: 11}, nil)
		raised <- err
	}()
	select {
	case err := <-raised:
		t.Fatalf("the raise returned while the server hung: %v", err)
	case <-time.After(fence.RaiseTimeout + fence.RaiseTimeout/2):
	}
	if err := server.Resume(); err != nil {
		t.Fatal(err)
	}
	if err := <-raised; err != nil {
		t.Errorf("the raise failed after the server resumed: %v", err)
	}
	server.Kill()
	expectUnavailable("a server that crashed")
	if err := server.Run(ctx); err != nil {
		t.Fatal(err)
	}
	expectRecovered("after the crash")
	if _, err := s.DB.RawDB.ExecContext(ctx, "ALTER DATABASE own SET default_transaction_read_only = on"); err != nil {
		t.Fatal(err)
	}
	if err := server.Restart(ctx); err != nil {
		t.Fatal(err)
	}
	expectUnavailable("a server that is read-only")
	if err := hold.Check(time.Now()); err != nil {
		t.Errorf("the hold has ended: %v", err)
	}
}

// TestRaiseTerminatesBlockingTransactions checks that a raise succeeds, whatever the former owner's transactions do.
// The benchmarks measure how long it takes.
func TestRaiseTerminatesBlockingTransactions(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		writers  int
		duration time.Duration
	}{
		"one hanging transaction":       {1, time.Hour},
		"many overlapping transactions": {12, 40 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := newPostgres(t)
			next := openStore(t, url, "n2")
			former, err := Open(testContext(t), Config{URL: url, Log: discardLogger,
				Process: ownership.Process{Node: "ñandú", Incarnation: "01J0000000"}}) // Postgres replaces characters in the node's name
			if err != nil {
				t.Fatal(err)
			}
			defer former.Close()
			a, _ := acquire(t, former, 5, 10)
			stop, started := make(chan struct{}), make(chan struct{}, 1000)
			var writers sync.WaitGroup
			for range c.writers {
				writers.Go(func() {
					for {
						select {
						case <-stop:
							return
						default:
						}
						_ = a.Guard.Transact(context.Background(), func(context.Context) error {
							select {
							case started <- struct{}{}:
							default:
							}
							select {
							case <-time.After(c.duration):
							case <-stop:
							}
							return nil
						})
					}
				})
			}
			for range c.writers {
				<-started
			}
			ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
			defer cancel()
			if _, _, err := next.Fences.Raise(ctx, 5, ownership.Token{Generation: 1, Revision: 20}, nil); err != nil {
				t.Error(err)
			}
			close(stop)
			writers.Wait()
		})
	}
}

// TestSlowConnectIsAwaited checks that a statement waits, up to its own timeout, for a server that is slow to accept
// connections.
func TestSlowConnectIsAwaited(t *testing.T) {
	t.Parallel()
	ctx := testContext(t)
	server, url := startPrivateServer(t)
	db, err := database.Open(ctx, database.Config{URL: url})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := server.Pause(); err != nil {
		t.Fatal(err)
	}
	opened := make(chan error, 1)
	go func() { opened <- db.PingContext(ctx) }()
	select {
	case err = <-opened:
		t.Errorf("the ping returned before its own timeout: %v", err)
	case <-time.After(database.HostTimeout + database.HostTimeout/4):
	}
	if err := server.Resume(); err != nil {
		t.Fatal(err)
	}
	if err == nil {
		err = <-opened
	}
	if err != nil {
		t.Error(err)
	}
}

// TestOpenWithOneConnection checks that a limit of one connection works, although migrations need a second one.
func TestOpenWithOneConnection(t *testing.T) {
	t.Parallel()
	s, err := Open(testContext(t), Config{URL: databases.URL(t), Log: discardLogger, MaxConns: 1})
	if err != nil {
		t.Fatal(err)
	}
	_ = s.Close()
}

// TestTooManyConnections checks that the error for too few connections says what to do.
func TestTooManyConnections(t *testing.T) {
	t.Parallel()
	ctx := testContext(t)
	address, err := url.Parse(newPostgres(t))
	if err != nil {
		t.Fatal(err)
	}
	admin := openStore(t, address.String(), "admin")
	role := newRoleName()
	for _, statement := range []string{"CREATE ROLE " + role + " LOGIN CONNECTION LIMIT 1",
		"GRANT ALL ON ALL TABLES IN SCHEMA public TO " + role} {
		if _, err := admin.DB.Exec(ctx, statement); err != nil {
			t.Fatal(err)
		}
	}
	address.User = url.User(role)
	s, err := Open(ctx, Config{URL: address.String(), Log: discardLogger}) // needs one connection for statements and one for polls
	if err == nil {
		_ = s.Close()
	}
	if !errors.Is(err, account.ErrStoreUnavailable) || !strings.Contains(err.Error(), "--store-connections") {
		t.Errorf("got %v, want ErrStoreUnavailable with a hint", err)
	}
}

// TestConnectionPoolIsFair checks that callers get scarce connections in order of arrival. Otherwise some would wait
// longer than the statement timeout.
func TestConnectionPoolIsFair(t *testing.T) {
	// Not parallel: other tests would delay some of its goroutines more than others.
	ctx := testContext(t)
	s, err := Open(ctx, Config{URL: newPostgres(t), Log: discardLogger, MaxConns: 2})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const rounds = 20
	var done [50]atomic.Int64
	var callers sync.WaitGroup
	running, stop := context.WithCancel(ctx)
	defer stop()
	for i := range done {
		callers.Go(func() {
			for running.Err() == nil {
				if _, err := s.DB.Exec(ctx, "SELECT pg_sleep(0.001)"); err != nil {
					t.Error(err)
					stop()
				}
				if done[i].Add(1) == rounds {
					stop()
				}
			}
		})
	}
	callers.Wait()
	for i := range done {
		if n := done[i].Load(); n < rounds/2 {
			t.Errorf("one caller ran %d statements while another ran %d", n, rounds)
		}
	}
}
