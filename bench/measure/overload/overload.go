// Package overload measures a node that is offered more texts than it can send.
//
// Each build gets its own node, whose capacity is the throughput of 100 callers that wait for their responses. The overload and the burst
// are multiples of that capacity. Their callers neither wait for earlier responses nor retry, so each waiting send holds a connection.
// Below about 100,000 open files (ulimit -n), the node's connection limit therefore shapes the result.
//
// A flood of incoming messages comes first. After it, phones stay offline, because the emulator shares the machine.
package overload

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
)

const (
	normalCallers = 100
	farDelayMS    = 300
	minThroughput = 0.85 // under overload, relative to the capacity
)

// Overload is the scenario.
type Overload struct {
	Stores         []string      `default:"sqlite,postgres" help:"Databases to test."`
	Clientes       int           `default:"1000" help:"Number of accounts, of which 20 are quiet."`
	Each           int           `default:"5" help:"Messages per account in each measurement of normal load."`
	Factor         float64       `default:"3" help:"Offered load, as a multiple of the capacity."`
	For            time.Duration `default:"30s" help:"Duration of the overload."`
	Burst          time.Duration `default:"10s" help:"Size of the burst, as the time that it takes at full capacity."`
	Backlog        int           `default:"25" help:"Incoming messages per busy account in the flood."`
	FloodSample    time.Duration `default:"10s" help:"How long quiet accounts are measured in the flood, which should last longer."`
	StoreDelay     time.Duration `help:"Time that is added to each round trip to Postgres."`
	ProbeTimeout   time.Duration `default:"1s" help:"Timeout of a request to /readyz, as in deploy/haproxy.cfg. 0 means none."`
	MaxConnections int           `default:"250000" help:"--max-connections of the node, which allows at most half of its open files."`
}

// Name implements [measure.Scenario].
func (o *Overload) Name() string { return "overload" }

// About implements [measure.Scenario].
func (o *Overload) About() string {
	return "A node is offered three times the texts that it can send: its throughput, memory and readiness, and what quiet accounts wait. " +
		"Also measures normal load, a burst, and a flood of incoming messages."
}

// Run implements [measure.Scenario].
func (o *Overload) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	size := *o
	if size.Clientes <= quietAccounts || size.Each < 1 || size.Backlog < 1 || size.Factor <= 0 {
		return fmt.Errorf("--overload-clientes must be above %d, and -each, -backlog and -factor above 0", quietAccounts)
	}
	if env.Quick {
		env.Rounds = 1
		size.Clientes = min(size.Clientes, 200)
		size.For = min(size.For, 6*time.Second)
		size.FloodSample = min(size.FloodSample, 2*time.Second)
		size.Burst = min(size.Burst, 2*time.Second)
	}

	var trials []releases.Trial
	for _, store := range size.Stores {
		name := testbed.DatabaseName(store)
		trials = append(trials, releases.Trial{Name: name, Run: func(program string, record releases.Record) error {
			return size.runTrial(ctx, env, store, program, func(f releases.Figure, value float64) {
				f.Name = name + ", " + f.Name
				record(f, value)
			})
		}})
	}
	return releases.Compare(env, into, trials...)
}

// trial is the measurement of one build on one database.
type trial struct {
	*testbed.Accounts
	size     *Overload
	record   releases.Record
	quiet    *testbed.Endpoints
	capacity float64 // texts per second
}

func (o *Overload) runTrial(ctx context.Context, env measure.Env, store, program string, record releases.Record) (err error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{
		Store: store, Nodes: 1, Program: program, Standalone: true, StoreDelay: o.StoreDelay,
		NodeArgs: []string{cluster.AllowPrivate, "--max-connections", strconv.Itoa(o.MaxConnections)},
	})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()

	t := &trial{size: o, record: record}
	if t.Accounts, err = tb.NewAccounts(ctx, o.Clientes); err != nil {
		return err
	}
	t.quiet, err = t.NewEndpoints(ctx, quietAccounts)
	defer t.quiet.CloseReceivers()
	if err != nil {
		return err
	}

	if err := t.measureFlood(ctx); err != nil {
		return err
	}
	if err := tb.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Away, Number: fault.Everyone}); err != nil {
		return err
	}

	for _, step := range []func(context.Context) error{t.measureCapacity, t.measureOverload, t.measureBurst, t.measureFar, t.countLogins} {
		if err := step(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (t *trial) measureCapacity(ctx context.Context) (err error) {
	t.capacity, err = t.throughputOf(ctx, normalCallers)
	t.record(releases.Figure{Name: "normal load: throughput", Unit: "1/s", HigherIsBetter: true, Main: true}, t.capacity)
	return err
}

func (t *trial) measureOverload(ctx context.Context) error {
	idle, err := t.SettleNodes(ctx)
	if err != nil {
		return err
	}

	var busy, quietSends, probes *outcomes
	var incoming []float64
	var earlyPeak float64
	var g errgroup.Group
	d := t.size.For
	t.Batch++
	g.Go(func() error {
		quietSends = t.sendQuietly(ctx, d)
		return nil
	})
	g.Go(func() error {
		probes = t.probe(ctx, d)
		return nil
	})
	g.Go(func() (err error) {
		incoming, err = t.quiet.MeasureLatency(ctx, sampleRate, d)
		return err
	})
	g.Go(func() (err error) {
		if err = testkit.Sleep(ctx, d*2/3); err == nil {
			earlyPeak, err = testbed.PeakMemory(t.FirstNode().PID())
		}
		return err
	})
	busy = offer(ctx, t.size.Factor*t.capacity, d, t.sendBusy)
	if err := g.Wait(); err != nil {
		return err
	}
	peak, err := testbed.PeakMemory(t.FirstNode().PID())
	if err != nil {
		return err
	}

	record := func(name string, f releases.Figure, value float64) {
		f.Name = "overload: " + name
		t.record(f, value)
	}
	wait := releases.Figure{Unit: "ms", Main: true}
	record("share of the capacity", releases.Figure{Unit: "x", HigherIsBetter: true, Target: minThroughput}, busy.rate()/t.capacity)
	record("memory growth", releases.Figure{Unit: "MB", Main: true}, peak-idle[0])
	record("memory growth after two thirds of the time", releases.Figure{Unit: "MB"}, earlyPeak-idle[0])
	record("median of a successful send", releases.Figure{Unit: "ms"}, quantile.Ms(busy.waits, 0.5))
	record("median of a quiet account's send", wait, quantile.Ms(quietSends.waits, 0.5))
	record("median of a quiet account's incoming message", wait, quantile.Of(incoming, 0.5))

	rejected := busy.count("SERVER_BUSY")
	unknown := busy.count("OUTCOME_UNKNOWN")
	zero := releases.Figure{MustBeZero: true}
	record("SERVER_BUSY", releases.Figure{Total: true}, float64(rejected))
	record("OUTCOME_UNKNOWN", zero, float64(unknown))
	record("other failed sends", releases.Figure{Total: true}, float64(len(busy.errs)-rejected-unknown))
	record("failed sends of quiet accounts", zero, float64(len(quietSends.errs)))
	record("failed probes", zero, float64(len(probes.errs)))
	return t.AwaitReady(ctx, t.Count)
}

// measureBurst offers the whole burst within a second.
func (t *trial) measureBurst(ctx context.Context) error {
	t.Batch++
	t.Reconnect()
	burst := offer(ctx, t.size.Burst.Seconds()*t.capacity, time.Second, t.sendBusy)
	t.record(releases.Figure{Name: "burst: failed sends", MustBeZero: true}, float64(len(burst.errs)))
	t.record(releases.Figure{Name: "burst: longest send", Unit: "ms"}, quantile.Ms(burst.waits, 1))
	return t.AwaitReady(ctx, t.Count)
}

// measureFar uses a caller for each account, because fewer would mostly measure the delay.
func (t *trial) measureFar(ctx context.Context) error {
	if err := t.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Delay, Number: fault.Everyone, DelayMS: farDelayMS}); err != nil {
		return err
	}

	rate, err := t.throughputOf(ctx, t.Count-quietAccounts)
	name := fmt.Sprintf("WhatsApp %d ms away: throughput", farDelayMS)
	t.record(releases.Figure{Name: name, Unit: "1/s", HigherIsBetter: true, Main: true}, rate)
	return err
}

// countLogins detects accounts that the node gave up, or whose connection it lost.
func (t *trial) countLogins(ctx context.Context) error {
	stats, err := t.Cluster.CheckReferee(ctx)
	t.record(releases.Figure{Name: "repeated logins", MustBeZero: true}, float64(int(stats.Logins)-t.Count))
	return err
}
