package fence_test

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/lib/testwait"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func openWithTwoConns(t *testing.T, url string) *store.Store {
	s, err := store.Open(t.Context(), store.Config{URL: url, Process: storetest.Process(url, "n1"), Log: storetest.DiscardLogger, MaxConns: 2})
	storetest.Must(t, err)
	t.Cleanup(func() { _ = s.Close() })
	return s
}

func TestChecksAndHeartbeatsOvertakeABacklog(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := openWithTwoConns(t, url)
		var writers sync.WaitGroup
		defer writers.Wait()
		ctx, cancel := context.WithCancel(storetest.Context(t))
		defer cancel()

		const backlog = 2000
		var served atomic.Int64
		for range backlog {
			writers.Go(func() {
				_ = s.DB.DoTxn(ctx, nil, func(context.Context) error {
					served.Add(1)
					time.Sleep(20 * time.Millisecond) // the transaction's work
					return nil
				})
			})
		}
		testwait.Eventually(t, "the backlog to move", func() bool { return served.Load() > 5 })

		storetest.Must(t, s.Probe.CheckSpace(ctx))
		_, err := s.Heartbeats.Poll(ctx)
		storetest.Must(t, err)
		_, err = s.Heartbeats.RunningOnHeartbeats(ctx, time.Minute)
		storetest.Must(t, err)
		storetest.ReadIdentity(t, s)
		storetest.Must(t, s.Identity.RecordRevision(ctx, 1))
		_, err = s.Identity.AdvanceCounter(ctx)
		storetest.Must(t, err)

		if served.Load() == backlog {
			t.Error("the checks waited for the whole backlog")
		}
	})
}

func TestProbeFailsWhileAllWritesAreStuck(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := openWithTwoConns(t, url)
		for range map[string]int{"sqlite": 1, "postgres": 2}[s.DB.Kind()] {
			stuck, err := s.DB.Pool.Conn(t.Context())
			storetest.Must(t, err)
			defer stuck.Close()
		}

		ctx, cancel := context.WithTimeout(t.Context(), 200*time.Millisecond)
		defer cancel()
		if err := s.Probe.CheckSpace(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v, want a timeout", err)
		}
	})
}
