package claims

import (
	"context"
	"log/slog"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/internal/fake"
	"session-manager/node/lib/notify"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

type keeperTest struct {
	*Keeper
	etcd     *fake.Etcd
	fences   *fake.Fences
	sessions *fake.Sessions
	lease    *ownership.Lease
	ctx      context.Context
	end      context.CancelFunc // simulates the end of the process
}

func newKeeperTest(t *testing.T) *keeperTest {
	ctx, cancel := context.WithTimeout(context.Background(), 2*testwait.Timeout)
	k := &keeperTest{
		etcd:   &fake.Etcd{Keys: make(map[ownership.Cliente]fake.Key), Revision: 100},
		fences: &fake.Fences{}, sessions: &fake.Sessions{}, ctx: ctx, end: cancel,
	}
	timing := ownership.DefaultTiming()
	timing.Retry = time.Millisecond
	k.Keeper = New(ctx, Config{
		Timing: timing, Process: ownership.Process{Node: "n1", Incarnation: "i1"}, Authority: k.etcd, Fences: k.fences,
		Start:   func(hold *ownership.Hold) Session { return k.sessions.Start(hold) },
		Changed: &notify.Change{}, Registry: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler),
	})
	var loop sync.WaitGroup
	loop.Go(func() { k.Run(ctx) })
	k.grant(7)
	t.Cleanup(func() {
		k.sessions.Mu.Lock()
		started := slices.Clone(k.sessions.Started) // others may still be starting; the end of the lease stops them
		k.sessions.Mu.Unlock()
		for _, s := range started {
			s.End(nil)
		}
		cancel()
		loop.Wait()
		k.LeaseLost(k.lease)
		k.Wait()
	})
	return k
}

func (k *keeperTest) grant(id int64) {
	k.lease = ownership.NewLease(id, time.Now(), time.Hour, time.Second)
	k.LeaseGranted(k.lease, 1)
	k.SetRejection(nil)
}

func wait(t *testing.T, what string, ch <-chan struct{}) {
	t.Helper()
	select {
	case <-ch:
	case <-time.After(testwait.Timeout):
		t.Fatalf("timed out waiting for %s", what)
	}
}
