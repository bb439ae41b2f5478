package outbox

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// fixture is a testbed with connected accounts.
type fixture struct {
	*testbed.Accounts
	added       int           // items so far, which keeps their texts and keys unique
	leadPerItem time.Duration // the time that schedule allows for adding one item
}

// start starts a testbed without a rival and connects the accounts. The caller closes the fixture.
func start(ctx context.Context, env measure.Env, store string, nodes, accounts int) (*fixture, error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: nodes, Standalone: true})
	if err != nil {
		return nil, err
	}
	if err := tb.AwaitRing(ctx); err != nil {
		return nil, tb.CloseAfter(err)
	}
	a, err := tb.NewAccounts(ctx, accounts)
	if err != nil {
		return nil, tb.CloseAfter(err)
	}
	return &fixture{Accounts: a, leadPerItem: time.Millisecond}, nil
}

// removePace lets all accounts send their items as fast as they can.
func (f *fixture) removePace(ctx context.Context) error {
	for _, c := range testbed.AccountIDs(f.Count) {
		if err := f.Client().PatchSettings(ctx, c, map[string]any{"outbox_pace_ms": 0}); err != nil {
			return err
		}
	}
	return nil
}

// item is a text for an account's outbox.
type item struct {
	account ownership.Cliente
	cluster.OutboxMessage
}

// newItem returns an item of the i-th account, for the phone to which that account also sends directly.
func (f *fixture) newItem(i int, sendAt time.Time) item {
	f.added++
	text := fmt.Sprintf("item-%d", f.added)
	return item{ownership.Cliente(i + 1), cluster.OutboxMessage{To: f.Friends[i%len(f.Friends)], Text: text, SendAt: sendAt, Key: text}}
}

// enqueue adds the item to the outbox through a node.
func (it item) enqueue(through *testbed.Client) error {
	body, err := json.Marshal(it.OutboxMessage)
	if err != nil {
		return err
	}
	_, err = through.Do(http.MethodPost, "/outbox", it.account, it.Key, body)
	return err
}

// enqueueAll adds items through the first node, several at a time.
func (f *fixture) enqueueAll(ctx context.Context, items []item) error {
	g, groupCtx := errgroup.WithContext(ctx)
	g.SetLimit(16)
	for _, it := range items {
		if groupCtx.Err() == nil {
			g.Go(func() error { return it.enqueue(f.FirstClient()) })
		}
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return ctx.Err()
}

// batch is a set of items that have been added to the outbox.
type batch struct {
	items []item
	due   time.Time // of the first item
	goal  int       // the value of countSent once all items are sent
}

// minLead is the least time between the start of schedule and the first send_at. It lets the node notice that direct sends have ended.
const minLead = 3 * time.Second

// schedule adds n items, which rotate over the given number of accounts and are due at the given spacing. It returns at least directLead
// before the first is due, so that adding them isn't measured. If the machine is too slow for that, it starts over with more time.
func (f *fixture) schedule(ctx context.Context, n, accounts int, spacing time.Duration) (batch, error) {
	for ; ; f.leadPerItem *= 2 {
		sent, err := f.countSent()
		if err != nil {
			return batch{}, err
		}
		b := batch{due: time.Now().Add(minLead + time.Duration(n)*f.leadPerItem).Round(time.Millisecond), goal: sent + n}
		for i := range n {
			b.items = append(b.items, f.newItem(i%accounts, b.due.Add(time.Duration(i)*spacing)))
		}
		if err := f.enqueueAll(ctx, b.items); err != nil || time.Until(b.due) > directLead {
			return b, err
		}
		if err := f.awaitSent(ctx, b.goal); err != nil {
			return batch{}, err
		}
	}
}

// countSent returns the number of items that all nodes have sent.
func (f *fixture) countSent() (sum int, err error) {
	for _, c := range f.Clients {
		n, err := c.Metric(`session_manager_outbox_attempts_total{outcome="sent"}`)
		if err != nil {
			return 0, err
		}
		sum += int(n)
	}
	return sum, nil
}

// sentInterval is the time between two calls of countSent. It is long, because they load the nodes during the measurement.
const sentInterval = 250 * time.Millisecond

// awaitSent waits until countSent has reached goal.
func (f *fixture) awaitSent(ctx context.Context, goal int) error {
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	return testkit.AwaitEvery(ctx, sentInterval, "waiting for the outbox to drain", func(context.Context) (bool, string, error) {
		sent, err := f.countSent()
		return sent >= goal, fmt.Sprintf("%d items left", goal-sent), err
	})
}
