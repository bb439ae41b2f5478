package fence_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/storetest"
)

// TestOutage checks that a database that hangs, crashes or is read-only is reported as unavailable, that writes succeed
// after it recovers, and that the hold doesn't end.
func TestOutage(t *testing.T) {
	t.Parallel()
	ctx := storetest.Context(t)
	server, url := storetest.StartPrivateServer(t)
	s := storetest.Open(t, url, "n1")
	a, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	s.DB.Timeout = 300 * time.Millisecond
	write := func(ctx context.Context) error {
		_, err := storetest.Reserve(ctx, a, storetest.Stores(device), account.Send{Key: "k", MessageID: "M"})
		return errors.Join(err, device.Save(ctx), device.Sessions.PutSession(ctx, "them:1", []byte("x")))
	}
	expectUnavailable := func(what string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(ctx, database.StatementTimeout) // ends first if the store ignores DB.Timeout
		defer cancel()
		if err := write(ctx); !errors.Is(err, account.ErrStoreUnavailable) || errors.Is(err, ownership.ErrFenced) {
			t.Errorf("%s: %v", what, err)
		}
		if ctx.Err() != nil {
			t.Fatalf("%s: the writes did not end after DB.Timeout", what)
		}
	}
	expectRecovered := func(what string) {
		t.Helper()
		setTimeout := func(timeout time.Duration) {
			a.Guard.Quiesce() // after a timeout, the log may be reread in the background
			s.DB.Timeout = timeout
		}
		setTimeout(database.StatementTimeout)
		defer setTimeout(300 * time.Millisecond)
		// A broken connection fails once more, at its next use.
		testwait.Eventually(t, "writes to succeed "+what, func() bool { return write(ctx) == nil })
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
	for name, count := range map[string]int{"one hanging transaction": 1, "many overlapping transactions": 12} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			url := storetest.NewPostgres(t)
			next := storetest.Open(t, url, "n2")
			process := storetest.Process(url, "n1")
			process.Node = "ñandú" // Postgres replaces characters in the node's name
			former, err := store.Open(storetest.Context(t), store.Config{URL: url, Log: storetest.DiscardLogger, Process: process})
			if err != nil {
				t.Fatal(err)
			}
			defer former.Close()
			a, _ := storetest.Acquire(t, former, 5, 10)
			stop := make(chan struct{})
			var started atomic.Int64
			// A transaction ends only after a later one has locked the fence, and never by a timeout. The lock is therefore
			// held until the raise terminates them.
			holdFence := func(ctx context.Context) error {
				if _, err := former.DB.Exec(ctx, "SET LOCAL idle_in_transaction_session_timeout = 0"); err != nil {
					return err
				}
				for turn := started.Add(1); ; {
					select {
					case <-time.After(40 * time.Millisecond):
					case <-stop:
						return nil
					}
					if started.Load() > turn {
						return nil
					}
				}
			}
			var writers sync.WaitGroup
			defer writers.Wait()
			defer close(stop)
			for range count {
				writers.Go(func() {
					for {
						select {
						case <-stop:
							return
						default:
						}
						_ = a.Guard.Transact(context.Background(), holdFence)
					}
				})
			}
			testwait.Eventually(t, "the transactions to start", func() bool { return started.Load() >= int64(count) })
			ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
			defer cancel()
			if _, _, err := next.Fences.Raise(ctx, 5, ownership.Token{Generation: 1, Revision: 20}, nil); err != nil {
				t.Error(err)
			}
		})
	}
}
