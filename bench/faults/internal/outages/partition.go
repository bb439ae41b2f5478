package outages

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"strings"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// partition records what happened while a node was cut off.
type partition struct {
	victim    *cluster.Node
	owned     []ownership.Cliente
	at, until time.Time
	leaseEnd  time.Time // as seen by etcd; zero if the lease survived
	stopped   time.Time // when the node logged that it had stopped all work on its lease; zero if never
}

// runPartition cuts off the busiest node for the scenario's duration, and then heals it. check records the scenario's
// own figures, and maxOverlaps is passed to Finish.
func runPartition(ctx context.Context, fx *harness.Fixture, r *harness.Result, maxOverlaps int, rules dropRules,
	check func(*partition)) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	victim, owned, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	lease, err := watchLease(fx.Etcd[0].Endpoint(), victim.Name())
	if err != nil {
		return err
	}
	defer lease.close()
	logOffset := len(victim.Log())
	c := &partition{victim: victim, owned: owned, at: time.Now()}
	out, in := rules(victim)
	if err := fx.Network.Drop(ctx, victim.Name(), out, in); err != nil {
		return err
	}
	fx.Opts.Logf("cut off %s with %d accounts", victim.Name(), len(owned))
	sleepErr := testkit.Sleep(ctx, fx.Opts.For)
	c.until = time.Now()
	if err := fx.Network.Heal(context.WithoutCancel(ctx), victim.Name()); err != nil {
		return err
	}
	if sleepErr != nil {
		return sleepErr
	}
	c.leaseEnd = lease.ended()
	c.stopped = loggedAt(victim.Log()[logOffset:], "all sessions on the lease have stopped")
	if err := fx.AwaitRejoin(ctx, victim, r); err != nil {
		return err
	}
	moved := len(fx.Timeline.Moved(owned, c.at, c.until))
	r.Record("accounts on the partitioned node", float64(len(owned)), "")
	r.Record("accounts that failed over", float64(moved), "")
	check(c)
	r.Notes = append(r.Notes, "partitioned at "+c.at.Format("15:04:05.000")+", healed at "+c.until.Format("15:04:05.000"))
	r.NoteAll(victim.Name()+": %s", warnings(victim.Log()[logOffset:]))
	return fx.Finish(ctx, r, l, -1, -1, maxOverlaps)
}

// loggedAt returns the time of the first log line that contains text, or the zero time.
func loggedAt(log, text string) time.Time {
	for line := range strings.Lines(log) {
		if !strings.Contains(line, text) {
			continue
		}
		first, _, _ := strings.Cut(strings.TrimPrefix(line, "time="), " ")
		if at, err := time.Parse(time.RFC3339Nano, first); err == nil {
			return at
		}
	}
	return time.Time{}
}

// warnings returns the log's errors and its lines about a lost lease.
func warnings(log string) (lines []string) {
	for line := range strings.Lines(log) {
		if strings.Contains(line, "level=ERROR") || strings.Contains(line, "all sessions on the lease have stopped") {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

// tcp returns rules that drop TCP packets to and from an address.
func tcp(address string) (out, in []string) {
	host, port, _ := net.SplitHostPort(address)
	out = []string{fmt.Sprintf("ip daddr %s tcp dport %s drop", host, port)}
	return out, []string{fmt.Sprintf("ip saddr %s tcp sport %s drop", host, port)}
}

func etcdAddress(fx *harness.Fixture) string { return fx.Etcd[0].Endpoint() }

func hostOf(rawURL string) string {
	u, err := url.Parse(rawURL)
	if err != nil {
		return ""
	}
	return u.Host
}

// isolate cuts a node off from everything. The emulator can't see the node close its sockets, so they overlap there,
// and only the node's log shows that they are no longer used.
func isolate(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	all := func(*cluster.Node) (out, in []string) {
		return []string{`oifname "lo" accept`, "drop"}, []string{`iifname "lo" accept`, "drop"}
	}
	return runPartition(ctx, fx, r, -1, all, func(c *partition) {
		r.Record("lease expired after", msSince(c.leaseEnd, c.at), "ms")
		var late []time.Duration
		for _, after := range fx.Timeline.Moved(c.owned, c.at, c.until) {
			late = append(late, c.at.Add(after).Sub(c.leaseEnd))
		}
		r.RecordDurations("time from lease expiry to login", late, 0, 2*time.Second, 0)
		r.AtMost("session stop time relative to lease expiry", msSince(c.stopped, c.leaseEnd), "ms", 0)
		r.AtMost("accounts not taken over", float64(len(c.owned)-len(late)), "", 0)
	})
}

func cutEtcd(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return runPartition(ctx, fx, r, 0, func(*cluster.Node) (out, in []string) { return tcp(etcdAddress(fx)) },
		checkGaps(fx, r, 2500*time.Millisecond))
}

func cutEtcdOut(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return runPartition(ctx, fx, r, 0, func(*cluster.Node) (out, in []string) { out, _ = tcp(etcdAddress(fx)); return out, nil },
		checkGaps(fx, r, 2500*time.Millisecond))
}

func cutEtcdIn(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return runPartition(ctx, fx, r, 0, func(*cluster.Node) (out, in []string) { _, in = tcp(etcdAddress(fx)); return nil, in },
		checkGaps(fx, r, 2500*time.Millisecond))
}

func cutEtcdStore(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	check := checkGaps(fx, r, 5*time.Second)
	return runPartition(ctx, fx, r, 0, func(*cluster.Node) (out, in []string) {
		out, in = tcp(etcdAddress(fx))
		storeOut, storeIn := tcp(hostOf(fx.Store.URL()))
		return append(out, storeOut...), append(in, storeIn...)
	}, func(c *partition) {
		check(c)
		r.Record("lease expired after", msSince(c.leaseEnd, c.at), "ms")
		r.AtMost("session stop time relative to lease expiry", msSince(c.stopped, c.leaseEnd), "ms", 0)
	})
}

func cutPeers(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return runPartition(ctx, fx, r, 0, func(n *cluster.Node) (out, in []string) {
		others := fx.Network.Others(n.Name())
		return []string{"ip daddr " + others + " drop"}, []string{"ip saddr " + others + " drop"}
	}, checkGaps(fx, r, 0))
}

// checkGaps returns a check that records the gaps of the cut-off node's accounts. p99 is their threshold; 0 means none.
func checkGaps(fx *harness.Fixture, r *harness.Result, p99 time.Duration) func(*partition) {
	return func(c *partition) {
		gaps := fx.Timeline.Gaps(c.owned, c.at, time.Now())
		if len(gaps) == 0 {
			p99 = 0 // no socket was lost, so the threshold doesn't apply
		}
		r.RecordDurations("downtime", gaps, 0, p99, 0)
		others := fx.Timeline.Gaps(harness.Without(fx.Accounts, c.owned), c.at, time.Now())
		r.AtMost("disconnections of accounts on other nodes", float64(len(others)), "", 0)
	}
}
