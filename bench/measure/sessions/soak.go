package sessions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/workload"
)

// Soak runs the standard workload for a while, and compares the last third of that time with the third before. The first third fills
// the caches and pools.
type Soak struct {
	Store    string        `default:"postgres" enum:"sqlite,postgres" help:"Database to test."`
	Nodes    int           `default:"2" help:"Number of nodes."`
	Clientes int           `default:"100" help:"Number of accounts. If each is dropped once a minute or more, its reconnects back off."`
	For      time.Duration `default:"30m" help:"Duration of the test."`
	Letters  int           `default:"20" help:"Incoming messages per second, each of which starts a conversation turn."`
	Sends    int           `default:"20" help:"Outgoing messages per second besides the replies."`
	Statuses int           `default:"100" help:"Status requests per second."`
	Drops    int           `default:"1" help:"WhatsApp connections dropped per second."`
}

// Name implements [measure.Scenario].
func (s *Soak) Name() string { return "soak" }

// About implements [measure.Scenario].
func (s *Soak) About() string {
	return "Conversations, further texts, status requests and dropped connections, in three periods of equal length. Checks for lost or " +
		"duplicated messages, and for memory, goroutines and disk space that keep growing."
}

const (
	soakPeriods = 3
	// maxSoakGrowth is the factor between two periods above which growth counts as a leak.
	maxSoakGrowth = 1.05
	// soakSampleInterval is the time between two samples of the nodes.
	soakSampleInterval = time.Second
)

// Run runs a single round, regardless of env.Rounds.
func (s *Soak) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *s
	if o.Clientes <= 0 || o.For < soakPeriods*time.Second {
		return errors.New("--soak-clientes must be positive, and --soak-for at least 3s")
	}
	if env.Quick {
		o.Clientes = min(o.Clientes, 30)
		o.For = min(o.For, 12*time.Second)
	}

	env.Step(0, soakPeriods+1, "creating accounts")
	config := testbed.Config{Store: o.Store, Nodes: o.Nodes, Standalone: true, NodeArgs: []string{cluster.AllowPrivate}}
	tb, err := testbed.Start(ctx, env, config)
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	if err := tb.AwaitRing(ctx); err != nil {
		return err
	}
	a, err := tb.NewConversations(ctx, o.Clientes)
	if err != nil {
		return err
	}

	return a.WithWebhook(ctx, receiver.Behavior{}, func(hook *receiver.Receiver) error {
		m := newMix(a, hook, o)
		if err := m.runPeriods(ctx, into); err != nil {
			return err
		}
		return m.recordDeliveries(ctx, into)
	})
}

// soakPeriod is what the cluster used during a part of the soak.
type soakPeriod struct {
	memory, goroutines []float64 // samples of the sum over all nodes; memory is in MB
	diskGrowth         float64   // MB
}

// runPeriods runs the mix, and records how its last two periods compare.
func (m *mix) runPeriods(ctx context.Context, into *report.Scenario) error {
	plot := report.Plot{File: "soak-memory.svg", Title: "Memory per node under mixed load", X: "s", Y: "MB"}
	for _, n := range m.Nodes() {
		plot.Series = append(plot.Series, report.Series{Name: n.Name()})
	}

	var periods [soakPeriods]soakPeriod
	start := time.Now()
	for i := range periods {
		m.Env.Step(1+i, soakPeriods+1, fmt.Sprintf("period %d", i+1))
		if err := m.runPeriod(ctx, &periods[i], start, plot.Series); err != nil {
			return err
		}
	}

	into.Plots = append(into.Plots, plot)
	record := func(name, unit string, before, last float64) {
		into.AtMost(maxSoakGrowth, name+" in the last period, relative to the one before", "x", last/before)
		into.Record(name+" in the second period", unit, before)
		into.Highlight(name+" in the last period", unit, last)
	}
	before, last := periods[soakPeriods-2], periods[soakPeriods-1]
	record("median memory of all nodes", "MB", quantile.Of(before.memory, 0.5), quantile.Of(last.memory, 0.5))
	record("median goroutines of all nodes", "", quantile.Of(before.goroutines, 0.5), quantile.Of(last.goroutines, 0.5))
	record("growth of the database", "MB", before.diskGrowth, last.diskGrowth)
	return nil
}

// runPeriod runs the mix for one period, and adds its samples to p and to each node's series.
func (m *mix) runPeriod(ctx context.Context, p *soakPeriod, start time.Time, series []report.Series) error {
	sizeBefore, err := m.DatabaseSize(ctx)
	if err != nil {
		return err
	}

	done := make(chan error, 1)
	go func() { done <- m.run(ctx, m.o.For/soakPeriods) }()
	tick := time.NewTicker(soakSampleInterval)
	defer tick.Stop()

	for {
		m.recordError(m.sample(p, time.Since(start), series))
		select {
		case <-tick.C:
		case err := <-done:
			size, sizeErr := m.DatabaseSize(ctx)
			p.diskGrowth = float64(size-sizeBefore) / (1 << 20)
			return errors.Join(err, sizeErr)
		}
	}
}

// sample adds the current memory and goroutines of the nodes.
func (m *mix) sample(p *soakPeriod, elapsed time.Duration, series []report.Series) error {
	var memory, goroutines float64
	for i, n := range m.Nodes() {
		resident, err1 := process.Resident(n.PID())
		count, err2 := m.Clients[i].Metric("go_goroutines")
		if err := errors.Join(err1, err2); err != nil {
			return fmt.Errorf("sampling %s: %w", n.Name(), err)
		}

		megabytes := float64(resident) / (1 << 20)
		series[i].X = append(series[i].X, elapsed.Seconds())
		series[i].Y = append(series[i].Y, megabytes)
		memory += megabytes
		goroutines += count
	}

	p.memory = append(p.memory, memory)
	p.goroutines = append(p.goroutines, goroutines)
	return nil
}

// recordDeliveries checks for lost and duplicated messages, and adds the figures. A turn has already failed if its message didn't reach
// the webhook, or its reply the phone.
func (m *mix) recordDeliveries(ctx context.Context, into *report.Scenario) error {
	if err := m.AwaitQuiet(ctx); err != nil {
		return err
	}

	outgoing := m.load.Outgoing()
	private := slices.DeleteFunc(slices.Clone(outgoing), func(m workload.Message) bool { return m.To != "" })
	found, err := workload.CheckPhones(ctx, m.Emulator, slices.Concat(m.Friends, m.Strangers), private, 0)
	if err != nil {
		return err
	}
	s, err := m.Emulator.Stats(ctx)
	if err != nil {
		return err
	}

	latencies := workload.Latencies(outgoing)
	into.AtMost(0, "lost outgoing messages", "", float64(len(found.Lost)))
	into.AtMost(0, "duplicated outgoing messages", "", float64(len(found.Duplicated)))
	into.AtMost(0, "outgoing messages not acknowledged in time", "", float64(len(outgoing)-len(latencies)+m.load.Skipped()))
	into.AtMost(0, "ratchet forks, undecryptable messages and messages without a recipient", "",
		float64(s.RatchetForks+s.Undecryptable+s.Empty))
	into.Record("outgoing messages", "", float64(len(latencies)))
	into.Record("status requests", "", float64(len(m.statuses)))
	into.Record("dropped connections", "", float64(m.drops))
	into.Record("send latency p99", "ms", quantile.Ms(latencies, 0.99))
	into.Record("maximum send latency", "ms", quantile.Ms(latencies, 1))
	into.Record("status request latency p99", "ms", quantile.Of(m.statuses, 0.99))
	return testbed.RecordDeliveries(into, m.hook)
}
