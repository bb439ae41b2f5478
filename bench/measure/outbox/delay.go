package outbox

import (
	"context"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/quantile"
	"session-manager/node/ownership"
)

const (
	maxDelayMS = 1000 // threshold for the p99
	delayNodes = 3
	// delaySpacing is the time between two items. It is a prime number of milliseconds, so that the items fall on all phases of the
	// nodes' polling.
	delaySpacing = 47 * time.Millisecond
)

// Delay measures how late items arrive on a cluster that has nothing else to do.
type Delay struct {
	Clientes int `default:"100" help:"Number of accounts."`
	Items    int `default:"300" help:"Items per round, once with send_at and once without."`
}

// Name implements [measure.Scenario].
func (d *Delay) Name() string { return "outbox-delay" }

// About implements [measure.Scenario].
func (d *Delay) About() string {
	return "Time from an outbox item's send_at to its arrival on the phone, on an idle cluster of three nodes. Also measures items without " +
		"send_at that are accepted by a node other than the owner."
}

// Run implements [measure.Scenario].
func (d *Delay) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o := *d
	if env.Quick {
		o.Clientes, o.Items = min(o.Clientes, 20), min(o.Items, 40)
	}
	env.Step(0, env.Rounds+1, "creating accounts")
	f, err := start(ctx, env, cluster.Postgres, delayNodes, o.Clientes)
	if err != nil {
		return err
	}
	defer func() { err = f.CloseAfter(err) }()
	if err := f.removePace(ctx); err != nil {
		return err
	}
	var scheduled, immediate delays
	for round := range env.Rounds {
		env.Step(round+1, env.Rounds+1, fmt.Sprintf("round %d", round+1))
		err := testbed.Alternate(round,
			func() error { return f.measureScheduled(ctx, o.Items, &scheduled) },
			func() error { return f.measureImmediate(ctx, o.Items, &immediate) })
		if err != nil {
			return err
		}
	}
	scheduled.record(into, "scheduled items: delay after send_at")
	immediate.record(into, "items without send_at, accepted by another node: delay after the request")
	into.Note("The accounts have outbox_pace_ms 0, so that the pace isn't part of the delay. One item is due every %v.", delaySpacing)
	return f.CheckReferee(ctx)
}

// delays holds delays in ms, with one value per round.
type delays struct{ median, p99, longest []float64 }

func (d *delays) record(into *report.Scenario, name string) {
	into.Record(name+", median", "ms", d.median...)
	into.AtMost(maxDelayMS, name+", p99", "ms", d.p99...)
	into.Record(name+", max", "ms", d.longest...)
}

// measureScheduled adds a round of n items that are in the outbox before their send_at.
func (f *fixture) measureScheduled(ctx context.Context, n int, into *delays) error {
	b, err := f.schedule(ctx, n, f.Count, delaySpacing)
	if err != nil {
		return err
	}
	due := make(map[string]time.Time)
	for _, it := range b.items {
		due[it.Text] = it.SendAt
	}
	return f.addDelays(ctx, b.goal, due, into)
}

// measureImmediate adds a round of n items without send_at. The node that accepts one isn't its owner, which must therefore find the item
// in the database.
func (f *fixture) measureImmediate(ctx context.Context, n int, into *delays) error {
	nonOwners, err := f.nonOwners(ctx)
	if err != nil {
		return err
	}
	sent, err := f.countSent()
	if err != nil {
		return err
	}
	due, first := make(map[string]time.Time), time.Now()
	g, groupCtx := errgroup.WithContext(ctx)
	for i := range n {
		if testkit.Sleep(groupCtx, time.Until(first.Add(time.Duration(i)*delaySpacing))) != nil {
			break
		}
		it := f.newItem(i%f.Count, time.Time{})
		due[it.Text] = time.Now()
		g.Go(func() error { return it.enqueue(nonOwners[it.account]) })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	return f.addDelays(ctx, sent+n, due, into)
}

// nonOwners returns, for each account, the client of a node that doesn't own it.
func (f *fixture) nonOwners(ctx context.Context) (map[ownership.Cliente]*testbed.Client, error) {
	clients := make(map[ownership.Cliente]*testbed.Client)
	for _, c := range testbed.AccountIDs(f.Count) {
		o, err := f.Client().Owner(ctx, c)
		if err != nil {
			return nil, err
		}
		for i, n := range f.Nodes() {
			if n.Name() == o.Owner {
				clients[c] = f.Clients[(i+1)%len(f.Clients)]
			}
		}
		if clients[c] == nil {
			return nil, fmt.Errorf("account %s has no owner", c)
		}
	}
	return clients, nil
}

// addDelays waits until countSent has reached goal and the phones show all texts in due. It adds a round with the times from when the
// texts were due until they arrived.
func (f *fixture) addDelays(ctx context.Context, goal int, due map[string]time.Time, into *delays) error {
	if err := f.awaitSent(ctx, goal); err != nil {
		return err
	}
	ctx, cancel := testbed.WithTimeout(ctx)
	defer cancel()
	var all []time.Duration
	err := testkit.AwaitEvery(ctx, sentInterval, "waiting for the phones", func(ctx context.Context) (bool, string, error) {
		all = nil
		for _, number := range f.Friends {
			inbox, err := f.Emulator.Inbox(ctx, number)
			if err != nil {
				return false, "", err
			}
			for _, m := range inbox {
				if at, ok := due[m.Text]; ok {
					all = append(all, m.At.Sub(at))
				}
			}
		}
		return len(all) == len(due), fmt.Sprintf("%d messages for %d items", len(all), len(due)), nil
	})
	if err != nil {
		return err
	}
	if earliest := quantile.Ms(all, 0); earliest < 0 {
		return fmt.Errorf("an item arrived %.0f ms before it was due", -earliest)
	}
	into.median = append(into.median, quantile.Ms(all, 0.5))
	into.p99 = append(into.p99, quantile.Ms(all, 0.99))
	into.longest = append(into.longest, quantile.Ms(all, 1))
	return nil
}
