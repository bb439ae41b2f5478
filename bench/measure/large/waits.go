package large

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/workload"
)

// Waits measures how long callers wait when a node fails or restarts in steady traffic. Unlike in the fault scenarios, the database has no
// audit triggers and no send is a first message. A cluster of new accounts and one of used accounts take turns.
type Waits struct {
	Clientes int           `default:"300" help:"Number of accounts on the three nodes."`
	Rate     int           `default:"50" help:"Sends per second, over all accounts."`
	Steady   time.Duration `default:"3s" help:"Duration of the traffic before each fault."`
	Incoming int           `default:"25" help:"Incoming messages per second, over all accounts."`

	Contacts int `default:"3000" help:"Contacts of a used account."`
	Chats    int `default:"300" help:"Private chats of a used account."`
	Groups   int `default:"30" help:"Groups of a used account, with 50 to 500 members."`
	Messages int `default:"20000" help:"Stored messages of a used account."`
	Hashes   int `default:"20000" help:"Hashes of received messages that a used account has stored."`
}

const (
	usedPrefix = "used accounts, "
	// maxUsedRatio is the target for the longest wait with used accounts, relative to new ones.
	maxUsedRatio = 1.5
)

// Name implements [measure.Scenario].
func (w *Waits) Name() string { return "waits" }

// About implements [measure.Scenario].
func (w *Waits) About() string {
	return "How long sends wait in steady traffic when one of three nodes is killed, when its machine freezes, and when all restart in " +
		"turn. Accounts are new unless a figure says that they are used."
}

// A fault disturbs a cluster, and returns when all accounts are READY again.
type fault struct {
	name    string
	oneNode bool // only the victim's accounts move
	run     func(c *takeoverCluster, ctx context.Context, callers *balancer) error
}

var faults = []fault{
	{"killed process", true, (*takeoverCluster).killVictim},
	{"frozen machine", true, (*takeoverCluster).freezeVictim},
	{"rolling restart", false, (*takeoverCluster).restartAll},
}

// balancer holds the client for the nodes that a load balancer would use.
type balancer = atomic.Pointer[cluster.Client]

// Run implements [measure.Scenario].
func (w *Waits) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	if w.Rate <= 0 {
		return errors.New("--waits-rate must be positive")
	}
	use := testbed.Use{Contacts: w.Contacts, Chats: w.Chats, Groups: w.Groups, Messages: w.Messages, Hashes: w.Hashes}
	if err := use.Check(); err != nil {
		return err
	}

	accounts := w.Clientes
	if env.Quick {
		env.Rounds = 1
		accounts = min(accounts, 30)
	}

	into.Highlight("stored messages of a used account", "", float64(w.Messages))
	rounds := make(map[*takeoverCluster]int)
	return compareFaults(ctx, env, into, accounts, []testbed.Use{{}, use}, func(clusters []*takeoverCluster, record releases.Record) error {
		round := rounds[clusters[0]]
		rounds[clusters[0]]++
		return w.runRound(ctx, round, clusters[0], clusters[1], record)
	})
}

// runRound runs all faults in both clusters, and compares their longest waits.
func (w *Waits) runRound(ctx context.Context, round int, fresh, used *takeoverCluster, record releases.Record) error {
	if round == 0 {
		all, withoutMessages, err := used.UsedSize(ctx)
		if err != nil {
			return err
		}
		const name = "size of a used account in Postgres"
		divisor := 1e6 * float64(used.accounts)
		record(releases.Figure{Name: name, Unit: "MB", Main: true}, float64(all)/divisor)
		record(releases.Figure{Name: name + ", without messages", Unit: "MB", Main: true}, float64(withoutMessages)/divisor)
	}

	values := make(map[string]float64)
	runFaults := func(c *takeoverCluster, prefix string) error {
		c.allSend = true
		for _, f := range faults {
			err := w.measure(ctx, c, f, func(figure releases.Figure, value float64) {
				figure.Name = prefix + figure.Name
				values[figure.Name] = value
				record(figure, value)
			})
			if err != nil {
				return fmt.Errorf("%s%s: %w", prefix, f.name, err)
			}
		}
		return c.killNodes(ctx)
	}
	err := testbed.Alternate(round, func() error { return runFaults(fresh, "") }, func() error { return runFaults(used, usedPrefix) })
	if err != nil {
		return err
	}

	for _, f := range faults {
		name := f.name + ": longest wait of a send"
		ratio := releases.Figure{Name: name + ", used relative to new accounts", Unit: "x", Target: maxUsedRatio}
		record(ratio, values[usedPrefix+name]/values[name])
	}
	return nil
}

// measure runs one fault in steady traffic.
func (w *Waits) measure(ctx context.Context, c *takeoverCluster, f fault, record releases.Record) error {
	if err := c.prepare(ctx); err != nil {
		return err
	}
	watcher := workload.Watch(c.Emulator)
	defer watcher.Close()

	var callers balancer
	callers.Store(c.Client(c.FirstNode()))
	load := c.newLoad(callers.Load, w.Rate, w.Incoming)
	load.Start(ctx)
	defer load.Stop()
	if err := testkit.Sleep(ctx, w.Steady); err != nil {
		return err
	}

	stopWriting := func() error { return nil }
	if !f.oneNode {
		stopWriting = c.writeDuringMoves(ctx, watcher, load)
	} else if err := c.queueMessages(ctx, load); err != nil {
		return err
	}

	start := time.Now()
	err := f.run(c, ctx, &callers)
	took := time.Since(start)
	if err := errors.Join(err, stopWriting()); err != nil {
		return err
	}
	load.Stop()
	if err := errors.Join(load.Errors()...); err != nil {
		return err
	}

	var moved, others []workload.Message
	for _, m := range load.Outgoing() {
		switch {
		case m.Accepted.Before(start):
		case f.oneNode && !slices.Contains(c.affected, m.Account):
			others = append(others, m)
		default:
			moved = append(moved, m)
		}
	}

	prefix := f.name + ": "
	millis := func(name string) releases.Figure { return releases.Figure{Name: prefix + name, Unit: "ms", Main: true} }
	record(millis("time until all are READY"), testbed.Millis(took))
	record(millis("median wait of a send"), quantile.Ms(workload.Latencies(moved), 0.5))
	record(millis("longest wait of a send"), quantile.Ms(workload.Latencies(moved), 1))
	if f.oneNode {
		record(millis("longest wait on the other nodes"), quantile.Ms(workload.Latencies(others), 1))
	}

	if err := c.recordDelivery(ctx, prefix, load, record); err != nil {
		return err
	}

	missing := watcher.AwaitReceipts(ctx, load.Incoming(), testbed.EventTimeout)
	record(releases.Figure{Name: prefix + "incoming messages", Total: true}, float64(len(load.Incoming())))
	record(releases.Figure{Name: prefix + "unacknowledged incoming messages", MustBeZero: true}, float64(len(missing)))

	// CheckReferee would count the frozen node's open connections as overlaps.
	stats, err := c.Emulator.Stats(ctx)
	broken := stats.RatchetForks + stats.Undecryptable
	record(releases.Figure{Name: prefix + "forks and undecryptable messages", MustBeZero: true}, float64(broken))
	return err
}

// killVictim ends the victim's process. Its machine closes its connections, which tells the other nodes.
func (c *takeoverCluster) killVictim(ctx context.Context, _ *balancer) error {
	c.FirstNode().Kill()
	if err := c.Emulator.ClearFaults(ctx); err != nil { // see queueMessages
		return err
	}
	return c.awaitAllReady(ctx)
}

// freezeVictim pauses the victim. As with a lost machine, its connections stay open and the other nodes must wait for its lease.
func (c *takeoverCluster) freezeVictim(ctx context.Context, _ *balancer) error {
	if err := c.FirstNode().Pause(); err != nil {
		return err
	}
	defer c.FirstNode().Kill()
	if err := c.Emulator.ClearFaults(ctx); err != nil { // see queueMessages
		return err
	}
	return c.AwaitReadyAt(ctx, c.accounts, c.Clients[1:]...)
}

// restartAll drains and starts one node after the other.
func (c *takeoverCluster) restartAll(ctx context.Context, callers *balancer) error {
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()

	for _, n := range c.Nodes() {
		callers.Store(c.Client(n))
		if err := c.DrainNode(ctx, n); err != nil {
			return err
		}
		if err := c.startNodes(ctx); err != nil {
			return err
		}
		if err := c.AwaitRing(ctx); err != nil {
			return err
		}
	}
	return c.awaitAllReady(ctx)
}
