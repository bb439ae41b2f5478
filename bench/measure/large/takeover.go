package large

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"sync"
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
	"session-manager/node/ownership"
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
	Rate     int      `default:"100" help:"Sends per second to the killed node's accounts."`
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
func (t *Takeover) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *t
	if o.Rate <= 0 {
		return errors.New("--takeover-rate must be positive")
	}
	if env.Quick {
		env.Rounds, o.Clientes = 1, min(o.Clientes, 300)
	}
	clusters := make(map[string]*takeoverCluster)
	for _, program := range releases.Programs(env) {
		env.Step(0, 1, "creating accounts, "+releases.Name(program))
		c := &takeoverCluster{random: rand.New(rand.NewPCG(env.Seed, 0))}
		if c.fixture, err = newFixture(ctx, env, testbed.Config{Nodes: 3, Program: program, Paced: true}, o.Clientes); err != nil {
			return err
		}
		defer func() { err = c.CloseAfter(err) }()
		clusters[program] = c
	}
	err = releases.Compare(env, into, releases.Trial{Name: "takeover", Run: func(program string, record releases.Record) error {
		c := clusters[program]
		for _, name := range o.Cases {
			if err := c.prepare(ctx); err != nil {
				return err
			}
			if err := c.kill(ctx, name, o.Rate, record); err != nil {
				return fmt.Errorf("%s: %w", name, err)
			}
		}
		return c.killNodes(ctx)
	}})
	into.Note("The killed node owns %d of %d accounts, each of which has sent to its recipient before. Sends go to random ones of them "+
		"through the other nodes, from the kill until all are READY, and don't wait for each other. A wait includes retries.",
		len(clusters[""].affected), o.Clientes)
	return err
}

// takeoverCluster is a cluster whose first node, the victim, is killed again and again.
type takeoverCluster struct {
	*fixture
	random   *rand.Rand
	friends  []string
	affected []ownership.Cliente // the accounts that the ring places on the victim
	kills    int                 // keeps texts unique
}

// prepare brings the cluster into the state before a kill: all nodes run, and every account is READY at its place on the ring.
func (c *takeoverCluster) prepare(ctx context.Context) error {
	c.FirstNode().SetExtraArgs("--start-rate", "0") // the victim gets its accounts back sooner, and takes no part in the measurement
	if err := c.startNodes(ctx); err != nil {
		return err
	}
	if err := c.AwaitRing(ctx); err != nil {
		return err
	}
	if err := c.awaitAllReady(ctx); err != nil {
		return err
	}
	if err := c.rebalance(ctx); err != nil {
		return err
	}
	if c.friends == nil {
		if err := c.warmUp(ctx); err != nil {
			return err
		}
	}
	return c.AwaitQuiet(ctx)
}

// rebalance moves all accounts to their places on the ring, and sets c.affected. It pins them for a moment, because the nodes' own
// rebalancing would first wait for the ring to settle.
func (c *takeoverCluster) rebalance(ctx context.Context) error {
	all, client := testbed.AccountIDs(c.accounts), c.Client()
	owners := make([]cluster.Owner, len(all)+1) // by account
	err := forEach(ctx, all, func(account ownership.Cliente) (err error) {
		owners[account], err = client.Owner(ctx, account)
		return err
	})
	if err != nil {
		return err
	}
	var misplaced []ownership.Cliente
	c.affected = nil
	for _, account := range all {
		if owners[account].Owner != owners[account].Placement {
			misplaced = append(misplaced, account)
		}
		if owners[account].Placement == c.FirstNode().Name() {
			c.affected = append(c.affected, account)
		}
	}
	if c.affected == nil {
		return errors.New("too few accounts: none is placed on the node to be killed")
	}
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	err = forEach(ctx, misplaced, func(account ownership.Cliente) error {
		path, place := fmt.Sprintf("/owners/%s/target", account), owners[account].Placement
		if _, err := c.FirstClient().Do(http.MethodPut, path, 0, "", fmt.Appendf(nil, `{"node":%q}`, place)); err != nil {
			return err
		}
		err := testkit.Await(ctx, fmt.Sprintf("moving account %s to %s", account, place), func(ctx context.Context) (bool, string, error) {
			now, err := client.Owner(ctx, account)
			return now.Owner == place, now.Owner, err
		})
		if err != nil {
			return err
		}
		return client.Command(ctx, http.MethodDelete, path, 0)
	})
	if err != nil {
		return err
	}
	return c.awaitAllReady(ctx)
}

// warmUp has each affected account send a text, so that no measured send has to fetch its recipient's keys.
func (c *takeoverCluster) warmUp(ctx context.Context) (err error) {
	if c.friends, err = c.AddFriends(ctx); err != nil {
		return err
	}
	err = forEach(ctx, c.affected, func(account ownership.Cliente) error {
		_, err := c.FirstClient().Send(account, c.friendOf(account), "warm-up", "warm-up")
		return err
	})
	if err != nil {
		return err
	}
	return c.Exec(ctx, "VACUUM ANALYZE") // otherwise Postgres would plan for empty tables until autovacuum runs
}

func (c *takeoverCluster) friendOf(account ownership.Cliente) string {
	return c.friends[int(account)%len(c.friends)]
}

// kill kills the victim, and runs the callers of a case until all accounts are READY again.
func (c *takeoverCluster) kill(ctx context.Context, name string, rate int, record releases.Record) error {
	survivors := c.Client(c.FirstNode())
	load := c.newLoad(survivors, rate)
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

	prefix := map[string]string{quiet: "no callers: ", sends: "sends: ", dashboard: "sends and status requests: "}[name]
	record(releases.Figure{Name: prefix + "time until all are READY", Unit: "ms", Main: true}, testbed.Millis(took))
	if name != quiet {
		if err := c.recordSends(ctx, prefix, load, record); err != nil {
			return err
		}
	}
	if name == dashboard {
		record(releases.Figure{Name: prefix + "failed status requests", Total: true}, float64(failedPolls.Load()))
	}
	_, err = c.Cluster.CheckReferee(ctx) // unlike the testbed's check, it allows a retry to repeat a message ID
	return err
}

// newLoad returns a load that sends from random affected accounts. Both builds get the same sequence.
func (c *takeoverCluster) newLoad(through *cluster.Client, rate int) *workload.Load {
	c.kills++
	senders := make([]ownership.Cliente, 60*rate) // the load repeats them if a takeover lasts over a minute
	for i := range senders {
		senders[i] = c.affected[c.random.IntN(len(c.affected))]
	}
	return workload.New(workload.Config{
		Accounts: senders, Client: func() *cluster.Client { return through }, Phones: c.Emulator, OutgoingEvery: workload.Every(rate),
		Outgoing: func(account ownership.Cliente, n int) workload.Message {
			return workload.Message{Phone: c.friendOf(account), Text: fmt.Sprintf("text-%d-%d", c.kills, n)}
		},
	})
}

// recordSends records the waits of a load that has stopped, and compares its messages with the phones.
func (c *takeoverCluster) recordSends(ctx context.Context, prefix string, load *workload.Load, record releases.Record) error {
	sent := load.Outgoing()
	found, err := workload.CheckPhones(ctx, c.Emulator, c.friends, sent, testbed.EventTimeout)
	if err != nil {
		return err
	}
	waits := workload.Latencies(sent)
	record(releases.Figure{Name: prefix + "median wait of a send", Unit: "ms", Target: maxMedianWait}, quantile.Ms(waits, 0.5))
	record(releases.Figure{Name: prefix + "wait of a send, p99", Unit: "ms", Target: maxP99Wait}, quantile.Ms(waits, 0.99))
	record(releases.Figure{Name: prefix + "accepted sends", Total: true}, float64(len(waits)))
	record(releases.Figure{Name: prefix + "sends that were never accepted", MustBeZero: true}, float64(len(sent)-len(waits)+load.Skipped()))
	record(releases.Figure{Name: prefix + "lost messages", MustBeZero: true}, float64(len(found.Lost)))
	record(releases.Figure{Name: prefix + "duplicated messages", MustBeZero: true}, float64(len(found.Duplicated)))
	return nil
}
