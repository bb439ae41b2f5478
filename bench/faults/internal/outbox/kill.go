package outbox

import (
	"context"
	"fmt"
	"math/rand/v2"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

const (
	chatsPerAccount = 2
	// A batch becomes due after minLead plus leadPerItem for each item, which leaves enough time to add all of it.
	minLead     = 2 * time.Second
	leadPerItem = 4 * time.Millisecond
	// Half of a batch is due at once. The rest follows in whole seconds up to laterSeconds, while accounts fail over and move back.
	laterSeconds = 6
)

// kill stops owners while they send items. Each fault gets its own batch of items, so that all faults hit a busy outbox however long the
// recovery from the previous one took.
func kill(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	if err := removePace(ctx, fx); err != nil {
		return err
	}
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	b := &batches{fx: fx, rng: rand.New(rand.NewPCG(fx.Opts.Seed, 1)), left: fx.Opts.Rounds + len(fx.Nodes())}
	interrupted := 0
	whileSending := func(n *cluster.Node) error {
		due, err := b.add(ctx)
		if err != nil {
			return err
		}
		sending, err := awaitSending(ctx, fx, n, due)
		interrupted += sending
		return err
	}
	if err := fx.KillRepeatedly(ctx, r, whileSending); err != nil {
		return err
	}
	badExits, err := fx.RestartAll(ctx, r, whileSending)
	if err != nil {
		return err
	}
	r.AtMost("non-zero exit codes", float64(badExits), "", 0)
	r.Record("items being sent at a fault", float64(interrupted), "")
	late := 0
	for _, it := range b.items {
		if !it.accepted.Before(it.sendAt) {
			late++
		}
	}
	r.AtMost("items accepted too late to check their order", float64(late), "", 0)
	if _, err := check(ctx, fx, r, b.items); err != nil {
		return err
	}
	return fx.Finish(ctx, r, l, -1, -1, 0)
}

// batches divides the scenario's items among its faults.
type batches struct {
	fx    *harness.Fixture
	rng   *rand.Rand
	left  int     // batches still to add
	items []*item // those of each account in the order of acceptance
}

// add adds the next batch to the outbox, and returns the time at which its first items are due. Times are random and often equal, so
// that the order of a chat depends both on send_at and on the order of acceptance.
func (b *batches) add(ctx context.Context) (due time.Time, err error) {
	size := (b.fx.Opts.Many - len(b.items)) / b.left
	b.left--
	due = after(minLead + time.Duration(size)*leadPerItem)
	byAccount := make([][]*item, len(b.fx.Accounts))
	for range size {
		n := len(b.items)
		c := b.fx.Accounts[n%len(byAccount)]
		it := &item{account: c, phone: harness.Friend((int(c) + b.rng.IntN(chatsPerAccount)) % len(harness.FriendNumbers())),
			text: fmt.Sprintf("item-%d", n), sendAt: due}
		if b.rng.IntN(2) == 0 {
			it.sendAt = due.Add(time.Duration(1+b.rng.IntN(laterSeconds)) * time.Second)
		}
		b.items = append(b.items, it)
		byAccount[n%len(byAccount)] = append(byAccount[n%len(byAccount)], it)
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(16)
	for _, items := range byAccount {
		g.Go(func() error {
			for _, it := range items {
				if err := enqueue(ctx, b.fx, it); err != nil {
					return err
				}
			}
			return nil
		})
	}
	return due, g.Wait()
}

// awaitSending waits until due, and then until a node has reserved sends that it hasn't finished. It returns their number, which is 0 if
// the node's accounts ran out of items first.
func awaitSending(ctx context.Context, fx *harness.Fixture, n *cluster.Node, due time.Time) (sending int, err error) {
	owned, err := fx.AccountsByOwner(ctx)
	if err != nil {
		return 0, err
	}
	var accounts []int64
	for _, c := range owned[n.Name()] {
		accounts = append(accounts, int64(c))
	}
	if err := testkit.Sleep(ctx, time.Until(due)); err != nil {
		return 0, err
	}
	ctx, cancel := withTimeout(ctx, harness.RecoveryTimeout)
	defer cancel()
	err = testkit.AwaitEvery(ctx, watchInterval, "waiting for "+n.Name()+" to send", func(ctx context.Context) (bool, string, error) {
		var open int
		err := fx.Audit.DB.QueryRowContext(ctx, `SELECT count(*), count(*) FILTER (WHERE state = 'sending')
			FROM outbox_items WHERE finished_at = 0 AND cliente = ANY($1)`, accounts).Scan(&open, &sending)
		return sending > 0 || open == 0, fmt.Sprintf("%d queued items", open), err
	})
	return sending, err
}
