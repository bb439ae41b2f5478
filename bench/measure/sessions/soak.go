package sessions

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/workload"
)

// Soak runs mixed traffic for a while, and compares the nodes' resource usage before and after.
type Soak struct {
	Store    string        `default:"postgres" enum:"sqlite,postgres" help:"Database to test."`
	Nodes    int           `default:"2" help:"Number of nodes."`
	Clientes int           `default:"60" help:"Number of accounts."`
	For      time.Duration `default:"2m" help:"Duration of the test."`
	Sends    int           `default:"60" help:"Outgoing messages per second."`
	Letters  int           `default:"20" help:"Incoming messages per second."`
	Statuses int           `default:"100" help:"Status requests per second."`
	Drops    int           `default:"1" help:"WhatsApp connections dropped per second."`
}

// Name implements [measure.Scenario].
func (s *Soak) Name() string { return "soak" }

// About implements [measure.Scenario].
func (s *Soak) About() string {
	return "Sustained mixed load of outgoing and incoming messages, status requests and dropped connections. Checks for lost or " +
		"duplicated messages and for memory and goroutine leaks."
}

// Params implements [measure.Scenario].
func (s *Soak) Params() map[string]string {
	return map[string]string{"store": s.Store, "nodes": fmt.Sprint(s.Nodes), "clientes": fmt.Sprint(s.Clientes), "for": s.For.String(),
		"sends": fmt.Sprint(s.Sends), "letters": fmt.Sprint(s.Letters), "statuses": fmt.Sprint(s.Statuses), "drops": fmt.Sprint(s.Drops)}
}

const (
	soakSteps = 5
	// soakWarmUp is the longest warm-up before the first measurement. It suffices to fill caches and pools.
	soakWarmUp = 15 * time.Second
	// maxSoakGrowth is the factor above which growth counts as a leak.
	maxSoakGrowth = 1.15
)

// Run runs a single round, regardless of env.Rounds.
func (s *Soak) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *s
	if env.Quick {
		o.Clientes, o.For = min(o.Clientes, 30), min(o.For, 10*time.Second)
	}
	env.Step(0, soakSteps, "creating accounts")
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: o.Store, Nodes: o.Nodes})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	if err := tb.AwaitRing(ctx); err != nil {
		return err
	}
	a, err := tb.NewAccounts(ctx, o.Clientes)
	if err != nil {
		return err
	}
	tb.Rival.Kill()
	m := newMix(a, o)
	env.Step(1, soakSteps, "warming up")
	if err := m.run(ctx, min(soakWarmUp, o.For/4)); err != nil {
		return err
	}
	before, err := totalUsage(ctx, tb)
	if err != nil {
		return err
	}
	env.Step(2, soakSteps, fmt.Sprintf("running mixed load for %v", o.For))
	memory, err := plotMemory(tb, func() error { return m.run(ctx, o.For) })
	if err != nil {
		return err
	}
	into.Plots = append(into.Plots, memory)
	env.Step(3, soakSteps, "measuring final memory")
	after, err := totalUsage(ctx, tb)
	if err != nil {
		return err
	}
	env.Step(4, soakSteps, "verifying delivery")
	if err := m.record(ctx, into); err != nil {
		return err
	}
	into.AtMost(maxSoakGrowth, "total node memory at the end relative to the start", "x", float64(after.Resident)/float64(before.Resident))
	into.Record("total node memory at the start", "MB", float64(before.Resident)/(1<<20))
	into.Record("total node memory at the end", "MB", float64(after.Resident)/(1<<20))
	into.AtMost(maxSoakGrowth, "total goroutines at the end relative to the start", "x",
		float64(after.Goroutines)/float64(before.Goroutines))
	into.Record("total goroutines at the start", "", float64(before.Goroutines))
	into.Record("total goroutines at the end", "", float64(after.Goroutines))
	return nil
}

// memorySampleInterval is the time between two memory samples under load.
const memorySampleInterval = time.Second

// plotMemory runs work and plots each node's memory over time.
func plotMemory(tb *testbed.Testbed, work func() error) (report.Plot, error) {
	p := report.Plot{File: "soak-memory.svg", Title: "Memory per node under mixed load", X: "s", Y: "MB"}
	for _, n := range tb.Nodes() {
		p.Series = append(p.Series, report.Series{Name: n.Name()})
	}
	start, done := time.Now(), make(chan error, 1)
	go func() { done <- work() }()
	tick := time.NewTicker(memorySampleInterval)
	defer tick.Stop()
	for {
		for i, n := range tb.Nodes() {
			if resident, err := process.Resident(n.PID()); err == nil { // if the node has died, work reports it
				p.Series[i].X = append(p.Series[i].X, time.Since(start).Seconds())
				p.Series[i].Y = append(p.Series[i].Y, float64(resident)/(1<<20))
			}
		}
		select {
		case err := <-done:
			return p, err
		case <-tick.C:
		}
	}
}

// totalUsage sums the memory and goroutines of all nodes, once they have settled.
func totalUsage(ctx context.Context, tb *testbed.Testbed) (sum testbed.Usage, err error) {
	for i, n := range tb.Nodes() {
		resident, err1 := tb.SettledMemory(ctx, n.PID(), testbed.CollectNode(n))
		goroutines, err2 := tb.Clients[i].Metric("go_goroutines")
		if err := errors.Join(err1, err2); err != nil {
			return testbed.Usage{}, err
		}
		sum.Resident += resident
		sum.Goroutines += int(goroutines)
	}
	return sum, nil
}

// record checks for lost and duplicated messages, and adds the figures.
func (m *mix) record(ctx context.Context, into *report.Scenario) error {
	if err := m.AwaitQuiet(ctx); err != nil {
		return err
	}
	outgoing, incoming := m.load.Outgoing(), m.load.Incoming()
	found, err := workload.CheckPhones(ctx, m.Emulator, m.Friends, outgoing, 0)
	if err != nil {
		return err
	}
	watcher := workload.Watch(m.Emulator) // only now, so that its polling doesn't disturb the measurement
	defer watcher.Close()
	unacknowledged := watcher.AwaitReceipts(ctx, incoming, receiptTimeout)
	if err := errors.Join(watcher.Errors()...); err != nil && len(unacknowledged) > 0 {
		into.Note("Receipts may have been missed: %v", err)
	}
	latencies := workload.Latencies(outgoing)
	s, err := m.Emulator.Stats(ctx)
	if err != nil {
		return err
	}
	into.AtMost(0, "lost outgoing messages", "", float64(len(found.Lost)))
	into.AtMost(0, "duplicated outgoing messages", "", float64(len(found.Duplicated)))
	into.AtMost(0, "outgoing messages not acknowledged in time", "", float64(len(outgoing)-len(latencies)+m.load.Skipped()))
	into.AtMost(0, "unacknowledged incoming messages", "", float64(len(unacknowledged)))
	into.AtMost(0, "ratchet forks, undecryptable messages and messages without a recipient", "",
		float64(s.RatchetForks+s.Undecryptable+s.Empty))
	into.Record("outgoing messages", "", float64(len(latencies)))
	into.Record("incoming messages", "", float64(len(incoming)))
	into.Record("status requests", "", float64(len(m.statuses)))
	into.Record("dropped connections", "", float64(m.drops))
	into.Record("send latency p99", "ms", quantile.Ms(latencies, 0.99))
	into.Record("maximum send latency", "ms", quantile.Ms(latencies, 1))
	into.Record("status request latency p99", "ms", quantile.Of(m.statuses, 0.99))
	return nil
}

// receiptTimeout is how long the accounts get to acknowledge the last incoming messages.
const receiptTimeout = time.Minute
