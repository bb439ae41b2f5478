package large

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/bench/testkit/workload"
)

// Thresholds for the wait of a send, in ms.
const maxMedianWait, maxP99Wait = 300, 2000

// The values of Takeover.Cases.
const (
	quiet     = "quiet"
	sends     = "sends"
	dashboard = "dashboard"
)

// Takeover measures how the accounts of a killed node come back, and how long their callers wait.
type Takeover struct {
	Clientes int      `default:"3000" help:"Number of accounts on the three nodes."`
	Rate     []int    `default:"30,100" help:"Sends per second to the killed node's accounts. Each rate is measured separately."`
	Cases    []string `default:"quiet,sends,dashboard" enum:"quiet,sends,dashboard" help:"No callers, sends, or sends and status requests."`
}

// Name implements [measure.Scenario].
func (t *Takeover) Name() string { return "takeover" }

// About implements [measure.Scenario].
func (t *Takeover) About() string {
	return "One of three nodes with thousands of accounts is killed: the time until all accounts are READY, and how long sends to them " +
		"wait, also while a dashboard requests the status of each."
}

// Run implements [measure.Scenario].
func (t *Takeover) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	if len(t.Rate) == 0 || slices.Min(t.Rate) <= 0 {
		return errors.New("--takeover-rate must be positive")
	}
	accounts := t.Clientes
	if env.Quick {
		env.Rounds = 1
		accounts = min(accounts, 300)
	}

	return compareFaults(ctx, env, into, accounts, []testbed.Use{{}}, func(clusters []*takeoverCluster, record releases.Record) error {
		c := clusters[0]
		c.FirstNode().SetExtraArgs("--start-rate", "0") // the victim gets its accounts back sooner, and takes no part in the measurement
		for _, name := range t.Cases {
			rates := t.Rate
			if name == quiet {
				rates = []int{0}
			}
			for _, rate := range rates {
				if err := c.kill(ctx, name, rate, record); err != nil {
					return fmt.Errorf("%s: %w", name, err)
				}
			}
		}
		return c.killNodes(ctx)
	})
}

// kill kills the victim, and runs the callers of a case until all accounts are READY again.
func (c *takeoverCluster) kill(ctx context.Context, name string, rate int, record releases.Record) error {
	if err := c.prepare(ctx); err != nil {
		return err
	}
	survivors := c.Client(c.FirstNode())
	load := c.newLoad(func() *cluster.Client { return survivors }, rate, 0)
	var polls sync.WaitGroup
	var failedPolls atomic.Int64

	killed := time.Now()
	c.FirstNode().Kill()
	if name != quiet {
		load.Start(ctx)
	}
	if name == dashboard {
		for _, account := range c.affected {
			polls.Go(func() {
				if _, err := survivors.Status(ctx, account); err != nil {
					failedPolls.Add(1)
				}
			})
		}
	}
	err := c.awaitAllReady(ctx)
	took := time.Since(killed)
	load.Stop()
	polls.Wait()
	if err != nil {
		return err
	}
	if len(c.exited()) > 1 {
		return fmt.Errorf("a surviving node exited\n%s", c.Tails())
	}

	prefix := map[string]string{
		quiet:     "no callers: ",
		sends:     fmt.Sprintf("%d sends/s: ", rate),
		dashboard: fmt.Sprintf("%d sends/s and status requests: ", rate),
	}[name]
	record(releases.Figure{Name: prefix + "time until all are READY", Unit: "ms", Main: true}, testbed.Millis(took))
	if name != quiet {
		waits := workload.Latencies(load.Outgoing())
		record(releases.Figure{Name: prefix + "median wait of a send", Unit: "ms", Target: maxMedianWait}, quantile.Ms(waits, 0.5))
		record(releases.Figure{Name: prefix + "wait of a send, p99", Unit: "ms", Target: maxP99Wait}, quantile.Ms(waits, 0.99))
		if err := c.recordDelivery(ctx, prefix, load, record); err != nil {
			return err
		}
	}
	if name == dashboard {
		record(releases.Figure{Name: prefix + "failed status requests", Total: true}, float64(failedPolls.Load()))
	}
	_, err = c.Cluster.CheckReferee(ctx) // unlike the testbed's check, it allows a retry to repeat a message ID
	return err
}
