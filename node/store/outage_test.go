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

// serverOfItsOwn starts a Postgres server that a test may break, with a database named "own".
func serverOfItsOwn(t *testing.T) (server *postgres.Server, url string) {
	t.Helper()
	server, err := postgres.Start(deadline(t), postgres.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	if url, err = server.NewDatabase(deadline(t), "own"); err != nil {
		t.Fatal(err)
	}
	return server, url
}

// TestOutage checks that a store that hangs, crashes, recovers or refuses writes counts as unavailable, and fences
// nobody.
func TestOutage(t *testing.T) {
	t.Parallel()
	ctx := deadline(t)
	server, url := serverOfItsOwn(t)
	s := open(t, url, "n1")
	a, device, hold := paired(t, s, 5, 10, "5491100000001")
	s.DB.Timeout = 300 * time.Millisecond
	write := func() error {
		_, err := reserve(ctx, a, stores(device), account.Send{Key: "k", MessageID: "M"})
		return errors.Join(err, device.Save(ctx), device.Sessions.PutSession(ctx, "them:1", []byte("x")))
	}
	wantAway := func(what string) {
		t.Helper()
		if err := write(); !errors.Is(err, account.ErrStoreUnavailable) || errors.Is(err, ownership.ErrFenced) {
			t.Errorf("%s: %v", what, err)
		}
		if ctx.Err() != nil {
			t.Fatalf("%s: the writes did not time out by themselves", what)
		}
	}
	wantBack := func(what string) {
		t.Helper()
		set := func(answer time.Duration) {
			a.Guard.Quiesce() // the log may be read again after lost answers
			s.DB.Timeout = answer
		}
		set(database.AnswerTime)
		defer set(300 * time.Millisecond)
		// A broken connection fails once more, at its next use.
		testwait.Eventually(t, "writes to succeed "+what, func() bool { return write() == nil })
	}
	if err := server.Pause(); err != nil {
		t.Fatal(err)
	}
	wantAway("a server that hangs")
	if err := server.Resume(); err != nil {
		t.Fatal(err)
	}
	wantBack("after the pause")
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
		t.Fatalf("a raise on a server that hangs: %v", err)
	case <-time.After(fence.RaiseTimeout + fence.RaiseTimeout/2):
	}
	if err := server.Resume(); err != nil {
		t.Fatal(err)
	}
	if err := <-raised; err != nil {
		t.Errorf("a raise on a server that was slow: %v", err)
	}
	server.Kill()
	wantAway("a server that crashed")
	if err := server.Run(ctx); err != nil {
		t.Fatal(err)
	}
	wantBack("after the crash")
	if _, err := s.DB.RawDB.ExecContext(ctx, "ALTER DATABASE own SET default_transaction_read_only = on"); err != nil {
		t.Fatal(err)
	}
	if err := server.Restart(ctx); err != nil {
		t.Fatal(err)
	}
	wantAway("a server that is read-only")
	if err := hold.Check(time.Now()); err != nil {
		t.Errorf("the ownership has ended: %v", err)
	}
}

// TestRaiseEndsWhoHoldsTheFence checks that a raise succeeds within two seconds, whatever the former owner's
// transactions do.
func TestRaiseEndsWhoHoldsTheFence(t *testing.T) {
	t.Parallel()
	for name, held := range map[string]struct {
		writers int
		each    time.Duration
	}{
		"one that is paused":   {1, time.Hour},
		"many that take turns": {12, 40 * time.Millisecond},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := newPostgres(t)
			next := open(t, url, "n2")
			former, err := Open(deadline(t), Config{URL: url, Log: quiet,
				Process: ownership.Process{Node: "ñandú", Incarnation: "01J0000000"}}) // Postgres replaces characters in the node's name
			if err != nil {
				t.Fatal(err)
			}
			defer former.Close()
			a, _ := own(t, former, 5, 10)
			stop, begun := make(chan struct{}), make(chan struct{}, 1000)
			var writers sync.WaitGroup
			for range held.writers {
				writers.Go(func() {
					for {
						select {
						case <-stop:
							return
						default:
						}
						_ = a.Guard.Transact(context.Background(), func(context.Context) error {
							select {
							case begun <- struct{}{}:
							default:
							}
							select {
							case <-time.After(held.each):
							case <-stop:
							}
							return nil
						})
					}
				})
			}
			for range held.writers {
				<-begun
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

// TestConnectionsThatOpenSlowly checks that statements wait for a server that is slow to accept connections, up to
// their own time limit.
func TestConnectionsThatOpenSlowly(t *testing.T) {
	t.Parallel()
	ctx := deadline(t)
	server, url := serverOfItsOwn(t)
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
		t.Errorf("given up while the statement could still wait: %v", err)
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

// TestFewConnections checks that a limit of one connection works, although migrations need a second one.
func TestFewConnections(t *testing.T) {
	t.Parallel()
	s, err := Open(deadline(t), Config{URL: databases.URL(t), Log: quiet, MaxConns: 1})
	if err != nil {
		t.Fatal(err)
	}
	_ = s.Close()
}

// TestTooManyConnections checks that the error for too few connections says what to do.
func TestTooManyConnections(t *testing.T) {
	t.Parallel()
	ctx := deadline(t)
	address, err := url.Parse(newPostgres(t))
	if err != nil {
		t.Fatal(err)
	}
	admin := open(t, address.String(), "admin")
	role := newRoleName()
	for _, statement := range []string{"CREATE ROLE " + role + " LOGIN CONNECTION LIMIT 1",
		"GRANT ALL ON ALL TABLES IN SCHEMA public TO " + role} {
		if _, err := admin.DB.Exec(ctx, statement); err != nil {
			t.Fatal(err)
		}
	}
	address.User = url.User(role)
	s, err := Open(ctx, Config{URL: address.String(), Log: quiet}) // one for statements and one for polls
	if err == nil {
		_ = s.Close()
	}
	if !errors.Is(err, account.ErrStoreUnavailable) || !strings.Contains(err.Error(), "--store-connections") {
		t.Errorf("opened with one connection: %v", err)
	}
}

// TestConnectionsAreGivenInTurn checks that callers get connections in order when there are few. Otherwise some would
// wait longer than the database's time limit.
func TestConnectionsAreGivenInTurn(t *testing.T) {
	// Not parallel: other tests would delay some of its goroutines more than others.
	ctx := deadline(t)
	s, err := Open(ctx, Config{URL: newPostgres(t), Log: quiet, MaxConns: 2})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const rounds = 20
	var done [50]atomic.Int64
	var waiting sync.WaitGroup
	enough, stop := context.WithCancel(ctx)
	defer stop()
	for i := range done {
		waiting.Go(func() {
			for enough.Err() == nil {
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
	waiting.Wait()
	for i := range done {
		if n := done[i].Load(); n < rounds/2 {
			t.Errorf("one had %d turns while another had %d", n, rounds)
		}
	}
}
