package sessions

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/load"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/receiver"
	"session-manager/node/ownership"
)

// Former compares this build with any other one, side by side. The main figures are the CPU per sent text, the CPU per received message
// and the memory per idle account. No threshold depends on a particular build: a ratio has either none, or that of withinSpread.
type Former struct {
	Clientes int           `default:"100" help:"How many clientes a node alone has."`
	Each     int           `default:"40" help:"Texts of each, and messages to each, at once."`
	Rates    []int         `default:"200,400" help:"Messages that phones write, a second."`
	For      time.Duration `default:"6s" help:"How long phones write at each rate."`
	Load     time.Duration `default:"3s" help:"How long statuses are asked for."`
	Cluster  int           `default:"300" help:"Clientes of three nodes, one of which is killed."`
	Idle     int           `default:"1000" help:"Idle accounts of the node whose memory is measured. 0: skip that."`
}

// Name returns former.
func (f *Former) Name() string { return "former" }

// About says what it measures.
func (f *Former) About() string {
	return "CPU per sent text and per received message, memory per idle account, statuses and a failover, against another build. " +
		"Needs --former."
}

// Params returns the scenario's sizes.
func (f *Former) Params() map[string]string {
	return map[string]string{"clientes": fmt.Sprint(f.Clientes), "each": fmt.Sprint(f.Each), "rates": strings.Trim(fmt.Sprint(f.Rates), "[]"),
		"for": f.For.String(), "load": f.Load.String(), "cluster": fmt.Sprint(f.Cluster), "idle": fmt.Sprint(f.Idle)}
}

// NeedsFormer marks the scenario as one that needs another release.
func (f *Former) NeedsFormer() {}

// Run measures.
func (f *Former) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *f
	if env.Quick {
		env.Rounds, o.Clientes, o.Each, o.Cluster = 1, min(o.Clientes, 20), min(o.Each, 10), min(o.Cluster, 30)
		o.For, o.Load, o.Idle = min(o.For, 2*time.Second), min(o.Load, 500*time.Millisecond), min(o.Idle, 100)
	}
	over := func(store string) trial {
		return trial{store, func(program string, tell func(versus, float64)) error { return o.over(ctx, env, store, program, tell) }}
	}
	trials := []trial{over(cluster.SQLite), over(cluster.Postgres)}
	if o.Idle > 0 {
		trials = append(trials, trial{"idle accounts", func(program string, tell func(versus, float64)) error {
			return o.idleMemory(ctx, env, program, tell)
		}})
	}
	trials = append(trials, trial{"a failover", func(program string, tell func(versus, float64)) error {
		return o.failover(ctx, env, program, tell)
	}})
	into.Note("A ratio's bar is the spread: the worst ratio between two rounds of the same build. A ratio within it may be noise.")
	return releases(env, into, trials...)
}

// over measures a single node: texts over any store, and the rest over SQLite.
func (f *Former) over(ctx context.Context, env measure.Env, store, program string, tell func(versus, float64)) (err error) {
	a, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, Program: program, Standalone: true,
		NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	w, err := a.NewReceivers(ctx, f.Clientes)
	if err != nil {
		return err
	}
	var first, texts testbed.Samples
	if err := errors.Join(w.SendTexts(ctx, f.Clientes, 1, &first), w.SendTexts(ctx, f.Clientes, f.Each, &texts)); err != nil {
		return err
	}
	prefix := fmt.Sprintf("%s, texts of %d clientes at once: ", store, f.Clientes)
	tell(versus{name: prefix + "a second", unit: "1/s", isMore: true, withinSpread: true}, texts.Rate[0])
	tell(versus{name: prefix + "CPU of each, the store's included", unit: "ms", withinSpread: true}, testbed.TotalCPU(texts)[0])
	if store == cluster.SQLite {
		if err := errors.Join(f.statuses(ctx, w, tell), f.received(ctx, w, tell)); err != nil {
			return err
		}
	}
	return a.CheckReferee(ctx)
}

// idleMemory measures the memory per idle account: the growth of a restarted node over an empty one, both after garbage collection.
func (f *Former) idleMemory(ctx context.Context, env measure.Env, program string, tell func(versus, float64)) (err error) {
	a, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.SQLite, Nodes: 1, Program: program, Standalone: true})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	empty, err := a.SettledMemory(ctx, a.FirstNode().PID(), testbed.CollectNode(a.FirstNode()))
	if err != nil {
		return err
	}
	if err := a.SeedAccounts(ctx, 1, f.Idle); err != nil {
		return err
	}
	loaded, err := a.IdleNode(ctx, f.Idle, 0)
	if err != nil {
		return err
	}
	tell(versus{name: fmt.Sprintf("%d idle accounts: memory of each", f.Idle), unit: "KB", withinSpread: true},
		loaded.Less(empty).PerSession())
	return a.CheckReferee(ctx)
}

// statuses measures a status at its owner.
func (f *Former) statuses(ctx context.Context, w *testbed.Accounts, tell func(versus, float64)) error {
	requests := make([][]byte, w.Count)
	for i := range requests {
		requests[i] = load.Status(ownership.Cliente(i + 1).String())
	}
	o := load.Options{Addresses: []string{w.Caller().Host}, Connections: 16, For: f.Load / 8,
		Next: func(connection, n int) []byte { return requests[(connection+n)%len(requests)] }}
	answered := 0
	ask := func() error {
		r, err := load.Run(ctx, o)
		if err != nil {
			return err
		}
		answered = r.Good()
		return r.Clean()
	}
	if err := ask(); err != nil { // connections open
		return err
	}
	o.For = f.Load
	used, _, err := testbed.CPUDuring([]int{w.FirstNode().PID()}, nil, ask)
	tell(versus{name: "a status: CPU", unit: "us"}, 1000*used/float64(answered))
	return err
}

// received measures messages from phones to a webhook: all at once, and at a steady pace.
func (f *Former) received(ctx context.Context, w *testbed.Accounts, tell func(versus, float64)) error {
	var burst testbed.Samples
	rate, err := w.ReceiveAtWebhook(ctx, w.Count, f.Each, &burst)
	if err != nil {
		return err
	}
	prefix := fmt.Sprintf("%d messages at once, until a webhook has them: ", w.Count*f.Each)
	tell(versus{name: prefix + "a second", unit: "1/s", isMore: true}, rate)
	tell(versus{name: prefix + "CPU of each", unit: "ms", withinSpread: true}, burst.CPU[0])
	return w.WithWebhook(ctx, receiver.Conduct{}, func(hook *receiver.Receiver) error {
		first, err := w.SharedEndpoint(hook).MeasureLatency(ctx, w.Count, time.Second) // apart, since a new webhook takes a moment to have effect
		if err != nil {
			return err
		}
		tell(versus{name: "the first second of a new webhook, from phone to webhook: the longest", unit: "ms"}, slices.Max(first))
		for _, perSecond := range f.Rates {
			waits, err := w.SharedEndpoint(hook).MeasureLatency(ctx, perSecond, f.For)
			if err != nil {
				return err
			}
			prefix := fmt.Sprintf("%d messages a second, from phone to webhook: ", perSecond)
			tell(versus{name: prefix + "median", unit: "ms"}, quantile.Of(waits, 0.5))
			tell(versus{name: prefix + "p99", unit: "ms"}, quantile.Of(waits, 0.99))
		}
		return nil
	})
}

// failover measures how long the accounts of a killed node are offline.
func (f *Former) failover(ctx context.Context, env measure.Env, program string, tell func(versus, float64)) (err error) {
	a, err := threeNodes(ctx, env, program, f.Cluster)
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	killed := time.Now()
	a.FirstNode().Kill()
	if err := a.AwaitReadyAt(ctx, f.Cluster, a.Callers[1:]...); err != nil {
		return err
	}
	tell(versus{name: fmt.Sprintf("one of three nodes with %d clientes is killed: until all are READY", f.Cluster), unit: "ms",
		withinSpread: true}, testbed.Millis(time.Since(killed)))
	return a.CheckReferee(ctx)
}
