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
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/receiver"
	"session-manager/node/ownership"
)

// Former compares this build with any other one, side by side. The main figures are the CPU per sent text, the CPU per received message
// and the memory per idle account. No threshold depends on a particular build: a ratio has either none, or that of WithinSpread.
type Former struct {
	Clientes int           `default:"100" help:"Number of accounts in the single-node tests."`
	Each     int           `default:"40" help:"Messages that each account sends, and receives, in a burst."`
	Rates    []int         `default:"200,400" help:"Incoming message rates to test, in messages per second."`
	For      time.Duration `default:"6s" help:"Duration of the test at each rate."`
	Load     time.Duration `default:"3s" help:"Duration of the GET /status load test."`
	Cluster  int           `default:"300" help:"Number of accounts in the three-node failover test."`
	Idle     int           `default:"1000" help:"Number of idle accounts in the memory test. 0 skips this test."`
}

// Name implements [measure.Scenario].
func (f *Former) Name() string { return "former" }

// About implements [measure.Scenario].
func (f *Former) About() string {
	return "CPU per sent and received message, memory per idle account, CPU per status request and failover time, compared with " +
		"another build. Requires --former."
}

// Params implements [measure.Scenario].
func (f *Former) Params() map[string]string {
	return map[string]string{"clientes": fmt.Sprint(f.Clientes), "each": fmt.Sprint(f.Each), "rates": strings.Trim(fmt.Sprint(f.Rates), "[]"),
		"for": f.For.String(), "load": f.Load.String(), "cluster": fmt.Sprint(f.Cluster), "idle": fmt.Sprint(f.Idle)}
}

// NeedsFormer marks the scenario as one that needs another release.
func (f *Former) NeedsFormer() {}

// Run implements [measure.Scenario].
func (f *Former) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *f
	if env.Quick {
		env.Rounds, o.Clientes, o.Each, o.Cluster = 1, min(o.Clientes, 20), min(o.Each, 10), min(o.Cluster, 30)
		o.For, o.Load, o.Idle = min(o.For, 2*time.Second), min(o.Load, 500*time.Millisecond), min(o.Idle, 100)
	}
	storeTrial := func(store string) releases.Trial {
		return releases.Trial{Name: testbed.DatabaseName(store), Run: func(program string, record releases.Record) error {
			return o.measureStore(ctx, env, store, program, record)
		}}
	}
	trials := []releases.Trial{storeTrial(cluster.SQLite), storeTrial(cluster.Postgres)}
	if o.Idle > 0 {
		trials = append(trials, releases.Trial{Name: "idle accounts", Run: func(program string, record releases.Record) error {
			return o.idleMemory(ctx, env, program, record)
		}})
	}
	trials = append(trials, releases.Trial{Name: "failover", Run: func(program string, record releases.Record) error {
		return o.failover(ctx, env, program, record)
	}})
	into.Note("The target for a ratio is the spread: the worst ratio between two rounds of the same build. Smaller differences may be noise.")
	return releases.Compare(env, into, trials...)
}

// measureStore measures a single node: texts with any store, and statuses and incoming messages with SQLite only.
func (f *Former) measureStore(ctx context.Context, env measure.Env, store, program string, record releases.Record) (err error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, Program: program, Standalone: true,
		NodeArgs: []string{cluster.AllowPrivate}})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewReceivers(ctx, f.Clientes)
	if err != nil {
		return err
	}
	var first, texts testbed.Samples
	if err := errors.Join(a.SendTexts(ctx, f.Clientes, 1, &first), a.SendTexts(ctx, f.Clientes, f.Each, &texts)); err != nil {
		return err
	}
	prefix := fmt.Sprintf("%s, %d concurrent senders: ", testbed.DatabaseName(store), f.Clientes)
	record(releases.Figure{Name: prefix + "throughput", Unit: "1/s", HigherIsBetter: true, WithinSpread: true}, texts.Rate[0])
	record(releases.Figure{Name: prefix + "CPU per message including the database", Unit: "ms", WithinSpread: true},
		testbed.TotalCPU(texts)[0])
	if store == cluster.SQLite {
		if err := errors.Join(f.statuses(ctx, a, record), f.received(ctx, a, record)); err != nil {
			return err
		}
	}
	return tb.CheckReferee(ctx)
}

// idleMemory measures the memory per idle account: the growth of a restarted node over an empty one, both after garbage collection.
func (f *Former) idleMemory(ctx context.Context, env measure.Env, program string, record releases.Record) (err error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.SQLite, Nodes: 1, Program: program, Standalone: true})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	empty, err := tb.SettledMemory(ctx, tb.FirstNode().PID(), testbed.CollectNode(tb.FirstNode()))
	if err != nil {
		return err
	}
	if err := tb.SeedAccounts(ctx, 1, f.Idle); err != nil {
		return err
	}
	loaded, err := tb.IdleNode(ctx, f.Idle, 0)
	if err != nil {
		return err
	}
	record(releases.Figure{Name: fmt.Sprintf("%d idle accounts: memory per account", f.Idle), Unit: "KB", WithinSpread: true},
		loaded.Less(empty).PerSession())
	return tb.CheckReferee(ctx)
}

// statuses measures the CPU of a status request at the owner.
func (f *Former) statuses(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
	requests := make([][]byte, a.Count)
	for i := range requests {
		requests[i] = load.Status(ownership.Cliente(i + 1).String())
	}
	o := load.Options{Addresses: []string{a.FirstClient().Host}, Connections: 16, For: f.Load / 8,
		Next: func(connection, n int) []byte { return requests[(connection+n)%len(requests)] }}
	succeeded := 0
	runLoad := func() error {
		r, err := load.Run(ctx, o)
		if err != nil {
			return err
		}
		succeeded = r.Succeeded()
		return r.Check()
	}
	if err := runLoad(); err != nil { // warm up
		return err
	}
	o.For = f.Load
	used, _, err := testbed.CPUDuring([]int{a.FirstNode().PID()}, nil, runLoad)
	record(releases.Figure{Name: "GET /status: CPU per request", Unit: "us"}, 1000*used/float64(succeeded))
	return err
}

// received measures messages from phones to a webhook, in a burst and at steady rates.
func (f *Former) received(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
	var burst testbed.Samples
	rate, err := a.ReceiveAtWebhook(ctx, a.Count, f.Each, &burst)
	if err != nil {
		return err
	}
	prefix := fmt.Sprintf("burst of %d incoming messages to a webhook: ", a.Count*f.Each)
	record(releases.Figure{Name: prefix + "throughput", Unit: "1/s", HigherIsBetter: true}, rate)
	record(releases.Figure{Name: prefix + "CPU per message", Unit: "ms", WithinSpread: true}, burst.CPU[0])
	return a.WithWebhook(ctx, receiver.Behavior{}, func(hook *receiver.Receiver) error {
		// measured separately, since a new webhook takes a moment to take effect
		first, err := a.SharedEndpoint(hook).MeasureLatency(ctx, a.Count, time.Second)
		if err != nil {
			return err
		}
		record(releases.Figure{Name: "first second of a new webhook: maximum phone-to-webhook latency", Unit: "ms"}, slices.Max(first))
		for _, perSecond := range f.Rates {
			waits, err := a.SharedEndpoint(hook).MeasureLatency(ctx, perSecond, f.For)
			if err != nil {
				return err
			}
			prefix := fmt.Sprintf("%d incoming messages/s: ", perSecond)
			record(releases.Figure{Name: prefix + "median phone-to-webhook latency", Unit: "ms"}, quantile.Of(waits, 0.5))
			record(releases.Figure{Name: prefix + "phone-to-webhook latency p99", Unit: "ms"}, quantile.Of(waits, 0.99))
		}
		return nil
	})
}

// failover measures how long the accounts of a killed node are offline.
func (f *Former) failover(ctx context.Context, env measure.Env, program string, record releases.Record) (err error) {
	tb, err := threeNodes(ctx, env, program, f.Cluster)
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	killed := time.Now()
	tb.FirstNode().Kill()
	if err := tb.AwaitReadyAt(ctx, f.Cluster, tb.Clients[1:]...); err != nil {
		return err
	}
	record(releases.Figure{Name: fmt.Sprintf("failover, 1 of 3 nodes killed: time until all %d accounts are READY", f.Cluster), Unit: "ms",
		WithinSpread: true}, testbed.Millis(time.Since(killed)))
	return tb.CheckReferee(ctx)
}
