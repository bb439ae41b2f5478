package endtoend_test

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// etcd is unavailable for longer than any lease. The store vouches for the sessions, so they continue without a new
// login. After a pause, etcd comes back with its leases expired. After a restart, it renews them.
func TestSessionsSurviveEtcdOutage(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	const outage = 12 * time.Second
	for _, c := range []struct {
		name         string
		stop, resume func(e *cluster.Etcd) error
	}{
		{"paused", func(e *cluster.Etcd) error { return e.Pause() }, func(e *cluster.Etcd) error { return e.Resume() }},
		{"restarted", func(e *cluster.Etcd) error { e.Kill(); return nil },
			func(e *cluster.Etcd) error { return e.Restart(waitCtx(t)) }},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			f := startCluster(t, 9, cluster.Options{Nodes: 3, Etcd: 1, Store: cluster.Postgres})
			logins := f.logins(f.accounts)
			owners := make(map[ownership.Cliente]string)
			for _, c := range f.accounts {
				owners[c] = f.owner(c).Name()
			}
			var sent []string
			sendFor := func(limit time.Duration) {
				pace := time.NewTicker(200 * time.Millisecond)
				defer pace.Stop()
				for n, end := 0, time.Now().Add(limit); time.Now().Before(end); n++ {
					<-pace.C
					for _, c := range f.accounts {
						text := fmt.Sprintf("%s %d.%d", limit, c, n)
						ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
						if _, err := f.Client().Send(ctx, c, f.message(c, text)); err != nil {
							t.Errorf("send during the outage: %v", err)
						}
						cancel()
						sent = append(sent, f.message(c, text).Text)
					}
				}
			}
			f.must(c.stop(f.Etcd[0]))
			sendFor(outage)
			for _, c := range f.accounts {
				f.waitAcked(c, f.sendInbound(c, "while etcd is away"))
			}
			f.must(c.resume(f.Etcd[0]))
			sendFor(8 * time.Second)
			if now := f.logins(f.accounts); !maps.Equal(now, logins) {
				t.Errorf("got logins %v, want %v as before the outage", now, logins)
			}
			for _, c := range f.accounts {
				if now := f.owner(c).Name(); now != owners[c] {
					t.Errorf("account %s moved from %s to %s", c, owners[c], now)
				}
			}
			f.wantShownOnce(sent)
			t.Logf("%d sends during and after the outage", len(sent))
			f.wantNoViolations(0)

			// Failover still works afterwards.
			victim := f.owner(f.accounts[0])
			owned := f.ownedBy(victim)
			victim.Kill()
			f.waitFailover(owned, victim)
		})
	}
}
