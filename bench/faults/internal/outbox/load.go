package outbox

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// loadLead is how long after its creation an item of a Load is due. Each account adds one item in that time.
const loadLead = 2 * time.Second

// Load keeps adding items to every account's outbox while another package injects faults. It cancels every third item when it is due.
type Load struct {
	fx      *harness.Fixture
	stopped atomic.Bool
	running sync.WaitGroup
	items   [][]*item    // of each account, in the order of acceptance
	unknown atomic.Int64 // items that can't be checked, because a request never got a definite response
}

// StartLoad starts a load. The caller stops it.
func StartLoad(ctx context.Context, fx *harness.Fixture) (*Load, error) {
	if err := removePace(ctx, fx); err != nil {
		return nil, err
	}

	l := &Load{fx: fx, items: make([][]*item, len(fx.Accounts))}
	for i, account := range fx.Accounts {
		l.running.Go(func() {
			for n := i; !l.stopped.Load() && ctx.Err() == nil; n++ {
				if it, err := l.add(ctx, account, n); err != nil {
					l.unknown.Add(1)
				} else {
					l.items[i] = append(l.items[i], it)
				}
			}
		})
	}
	return l, nil
}

// add adds an account's n-th item, waits until it is due, and possibly cancels it.
func (l *Load) add(ctx context.Context, account ownership.Cliente, n int) (*item, error) {
	it := &item{account: account, phone: harness.FriendOf(account), text: fmt.Sprintf("item-%s-%d", account, n), sendAt: after(loadLead)}
	if err := enqueue(ctx, l.fx, it); err != nil {
		return nil, err
	}
	if err := testkit.Sleep(ctx, time.Until(it.sendAt)); err != nil || n%3 != 0 {
		return it, err
	}

	ctx, cancel := withTimeout(ctx, harness.SendTimeout)
	defer cancel()
	return it, testkit.AwaitEvery(ctx, harness.PollInterval, "canceling "+it.text, func(ctx context.Context) (bool, string, error) {
		_, err := l.fx.Balancer.Client().CancelItem(ctx, account, it.id)
		it.canceled = err == nil
		return !cluster.ShouldRetry(err), fmt.Sprint(err), nil
	})
}

// Stop adds no more items, and waits for the requests in flight. It may be called more than once.
func (l *Load) Stop() {
	l.stopped.Store(true)
	l.running.Wait()
}

// Check records the items of a stopped load that broke a guarantee.
func (l *Load) Check(ctx context.Context, r *harness.Result) error {
	items := slices.Concat(l.items...)
	canceled := 0
	for _, it := range items {
		if it.canceled {
			canceled++
		}
	}
	r.Record("cancellations with 200", float64(canceled), "")
	r.Record("items with an unknown outcome", float64(l.unknown.Load()), "")

	_, err := check(ctx, l.fx, r, items)
	return err
}
