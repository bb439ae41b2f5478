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

// aCut is a node that was cut off and healed, and what was seen meanwhile.
type aCut struct {
	victim    *cluster.Node
	its       []ownership.Cliente
	at, until time.Time
	leaseEnd  time.Time // by etcd; zero: it has not ended
	stopped   time.Time // when the node says that nothing runs on its lease; zero: never
}

// cutting cuts the busiest node off by the rules, for as long as is asked, and heals it. judge
// tells what is special to the cut, and overlaps is that of check.
func cutting(ctx context.Context, fx *harness.Fixture, r *harness.Result, overlaps int, rules dropRules,
	judge func(*aCut)) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	victim, its, err := fx.Busiest(ctx)
	if err != nil {
		return err
	}
	lease, err := watchLease(fx.Etcd[0].Endpoint(), victim.Name())
	if err != nil {
		return err
	}
	defer lease.close()
	mark := len(victim.Log())
	c := &aCut{victim: victim, its: its, at: time.Now()}
	out, in := rules(victim)
	if err := fx.Network.Drop(ctx, victim.Name(), out, in); err != nil {
		return err
	}
	fx.Opts.Logf("%s with %d clientes is cut off", victim.Name(), len(its))
	cut := testkit.Sleep(ctx, fx.Opts.For)
	c.until = time.Now()
	if err := fx.Network.Heal(context.WithoutCancel(ctx), victim.Name()); err != nil {
		return err
	}
	if cut != nil {
		return cut
	}
	c.leaseEnd = lease.ended()
	c.stopped = loggedAt(victim.Log()[mark:], "nothing runs on the lease any more")
	if err := fx.AwaitRejoin(ctx, victim, r); err != nil {
		return err
	}
	moved := len(fx.Timeline.Moved(its, c.at, c.until))
	r.Record("its clientes", float64(len(its)), "")
	r.Record("of these logged in elsewhere", float64(moved), "")
	judge(c)
	r.Notes = append(r.Notes, "cut "+c.at.Format("15:04:05.000")+", healed "+c.until.Format("15:04:05.000"))
	r.NoteAll(victim.Name()+": %s", warnings(victim.Log()[mark:]))
	return fx.Finish(ctx, r, l, -1, -1, overlaps)
}

// loggedAt returns when a text was logged first; zero: never.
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

// warnings returns the log's lines that somebody should read.
func warnings(log string) (lines []string) {
	for line := range strings.Lines(log) {
		if strings.Contains(line, "level=ERROR") || strings.Contains(line, "nothing runs on the lease") {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

// tcp returns the rules for what goes to an address and comes from it.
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

// isolate leaves a node nothing. The emulator cannot see that its sockets are closed, so they
// overlap there; that nobody uses them is in the node's log alone.
func isolate(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	all := func(*cluster.Node) (out, in []string) {
		return []string{`oifname "lo" accept`, "drop"}, []string{`iifname "lo" accept`, "drop"}
	}
	return cutting(ctx, fx, r, -1, all, func(c *aCut) {
		r.Record("lease end after", msSince(c.leaseEnd, c.at), "ms")
		var late []time.Duration
		for _, after := range fx.Timeline.Moved(c.its, c.at, c.until) {
			late = append(late, c.at.Add(after).Sub(c.leaseEnd))
		}
		r.RecordDurations("login after the lease's end", late, 0, 2*time.Second, 0)
		r.AtMost("stopped by itself after the lease's end", msSince(c.stopped, c.leaseEnd), "ms", 0)
		r.AtMost("not taken over", float64(len(c.its)-len(late)), "", 0)
	})
}

func cutEtcd(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return cutting(ctx, fx, r, 0, func(*cluster.Node) (out, in []string) { return tcp(etcdAddress(fx)) }, ridden(fx, r, 2500*time.Millisecond))
}

func cutEtcdOut(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return cutting(ctx, fx, r, 0, func(*cluster.Node) (out, in []string) { out, _ = tcp(etcdAddress(fx)); return out, nil },
		ridden(fx, r, 2500*time.Millisecond))
}

func cutEtcdIn(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return cutting(ctx, fx, r, 0, func(*cluster.Node) (out, in []string) { _, in = tcp(etcdAddress(fx)); return nil, in },
		ridden(fx, r, 2500*time.Millisecond))
}

func cutEtcdStore(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	judge := ridden(fx, r, 5*time.Second)
	return cutting(ctx, fx, r, 0, func(*cluster.Node) (out, in []string) {
		out, in = tcp(etcdAddress(fx))
		storeOut, storeIn := tcp(hostOf(fx.Store.URL()))
		return append(out, storeOut...), append(in, storeIn...)
	}, func(c *aCut) {
		judge(c)
		r.Record("lease end after", msSince(c.leaseEnd, c.at), "ms")
		r.AtMost("stopped by itself after the lease's end", msSince(c.stopped, c.leaseEnd), "ms", 0)
	})
}

func cutPeers(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	return cutting(ctx, fx, r, 0, func(n *cluster.Node) (out, in []string) {
		others := fx.Network.Others(n.Name())
		return []string{"ip daddr " + others + " drop"}, []string{"ip saddr " + others + " drop"}
	}, ridden(fx, r, 0))
}

// ridden tells the gaps of the cut node's clientes, and holds them against a bar; 0 is none.
func ridden(fx *harness.Fixture, r *harness.Result, p99 time.Duration) func(*aCut) {
	return func(c *aCut) {
		gaps := fx.Timeline.Gaps(c.its, c.at, time.Now())
		if len(gaps) == 0 {
			p99 = 0 // nobody lost a socket: there is no gap to hold against it
		}
		r.RecordDurations("gap", gaps, 0, p99, 0)
		others := fx.Timeline.Gaps(harness.Without(fx.Accounts, c.its), c.at, time.Now())
		r.AtMost("gaps of other nodes' clientes", float64(len(others)), "", 0)
	}
}
