package large

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// takeoverCluster is a cluster whose first node, the victim, fails again and again.
type takeoverCluster struct {
	*fixture
	random   *rand.Rand
	friends  []string
	affected []ownership.Cliente // the accounts that the ring places on the victim
	allSend  bool                // the other accounts send too, and all receive
	loads    int                 // keeps texts unique
}

// compareFaults runs a round function for each build in turn. A build has a cluster of three nodes for each of uses. The function must
// leave their nodes stopped.
func compareFaults(
	ctx context.Context, env measure.Env, into *report.Scenario, accounts int, uses []testbed.Use,
	round func([]*takeoverCluster, releases.Record) error,
) (err error) {
	clusters := make(map[string][]*takeoverCluster)
	for _, program := range releases.Programs(env) {
		env.Step(0, 1, "creating accounts, "+releases.Name(program))
		cfg := testbed.Config{Nodes: 3, Program: program, Paced: true}
		for _, use := range uses {
			c := &takeoverCluster{random: rand.New(rand.NewPCG(env.Seed, 0))}
			if c.fixture, err = newUsedFixture(ctx, env, cfg, accounts, use); err != nil {
				return err
			}
			defer func() { err = c.CloseAfter(err) }()
			clusters[program] = append(clusters[program], c)
		}
	}

	err = releases.Compare(env, into, releases.Trial{Name: into.Name, Run: func(program string, record releases.Record) error {
		return round(clusters[program], record)
	}})
	into.Highlight("accounts of the failed node", "", float64(len(clusters[""][0].affected)))
	into.Note("Each account has sent to its recipient before. Sends go to random accounts through the nodes that work, and don't wait " +
		"for each other. A wait includes retries.")
	return err
}

// senders returns the accounts that send during a fault.
func (c *takeoverCluster) senders() []ownership.Cliente {
	if c.allSend {
		return testbed.AccountIDs(c.accounts)
	}
	return c.affected
}

// prepare brings the cluster into the state before a fault: all nodes run, and every account is READY at its place on the ring.
func (c *takeoverCluster) prepare(ctx context.Context) error {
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
// rebalancing is off.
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

// warmUp has each sender send a text, so that no measured send has to fetch its recipient's keys.
func (c *takeoverCluster) warmUp(ctx context.Context) (err error) {
	if c.friends, err = c.AddFriends(ctx); err != nil {
		return err
	}
	err = forEach(ctx, c.senders(), func(account ownership.Cliente) error {
		_, err := c.FirstClient().Send(account, c.friendOf(account), "warm-up", "warm-up")
		return err
	})
	if err != nil {
		return err
	}

	if c.allSend {
		if err := c.AwaitQuiet(ctx); err != nil {
			return err
		}
		err = forEach(ctx, c.senders(), func(account ownership.Cliente) error {
			_, err := c.Emulator.SendMessage(ctx, c.friendOf(account), testbed.ProductNumber(account), "warm-up")
			return err
		})
		if err != nil {
			return err
		}
	}
	return c.Exec(ctx, "VACUUM ANALYZE") // otherwise Postgres would plan for empty tables until autovacuum runs
}

func (c *takeoverCluster) friendOf(account ownership.Cliente) string {
	return c.friends[int(account)%len(c.friends)]
}

// newLoad returns a load that sends from random senders. Both builds get the same sequence.
func (c *takeoverCluster) newLoad(through func() *cluster.Client, rate, incomingRate int) *workload.Load {
	c.loads++
	senders := c.senders()
	sequence := make([]ownership.Cliente, 60*rate) // the load repeats it if a fault lasts over a minute
	for i := range sequence {
		sequence[i] = senders[c.random.IntN(len(senders))]
	}

	return workload.New(workload.Config{
		Accounts: sequence, Client: through, Phones: c.Emulator, OutgoingEvery: workload.Every(rate),
		Outgoing: func(account ownership.Cliente, n int) workload.Message {
			return workload.Message{Phone: c.friendOf(account), Text: fmt.Sprintf("text-%d-%d", c.loads, n)}
		},
		IncomingEvery: workload.Every(incomingRate),
		Incoming:      func(account ownership.Cliente, _ int) workload.Message { return c.incoming(account) },
	})
}

// recordDelivery compares the messages of a load that has stopped with the phones.
func (c *takeoverCluster) recordDelivery(ctx context.Context, prefix string, load *workload.Load, record releases.Record) error {
	sent := load.Outgoing()
	found, err := workload.CheckPhones(ctx, c.Emulator, c.friends, sent, testbed.EventTimeout)
	if err != nil {
		return err
	}

	accepted := len(workload.Latencies(sent))
	record(releases.Figure{Name: prefix + "accepted sends", Total: true}, float64(accepted))
	record(releases.Figure{Name: prefix + "sends that were never accepted", MustBeZero: true}, float64(len(sent)-accepted+load.Skipped()))
	record(releases.Figure{Name: prefix + "lost messages", MustBeZero: true}, float64(len(found.Lost)))
	record(releases.Figure{Name: prefix + "duplicated messages", MustBeZero: true}, float64(len(found.Duplicated)))
	return nil
}
