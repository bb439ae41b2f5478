package outbox

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

const (
	// leaders is the number of items that precede the one to cancel. Sending them must take longer than a cancellation does.
	leaders    = 6
	cancelLead = 200 * time.Millisecond // enough to add the items of one race
	firstDelay = 5 * time.Millisecond
	minDelay   = 100 * time.Microsecond
	maxDelay   = time.Second
	// minShare is the share of the cancellations that each response must get. With less, the requests didn't race with the sends.
	minShare = 0.2
)

// cancelRace cancels items at the moment when their owner reserves their send.
//
// That moment can't be derived from send_at, because owners look for due items only twice per second. So each item to cancel follows a
// few others in its chat, and the cancellation is sent a short delay after the first of them has left. The delay grows after each 200 and
// shrinks after each 409, which keeps it where both are equally likely on this machine.
func cancelRace(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	if err := removePace(ctx, fx); err != nil {
		return err
	}
	racers := make([]*racer, len(fx.Accounts))
	g, groupCtx := errgroup.WithContext(ctx)
	for i, c := range fx.Accounts {
		racers[i] = &racer{fx: fx, account: c, delay: firstDelay, rejected: make(map[string]time.Time)}
		g.Go(func() error {
			for n := i; n < fx.Opts.Many; n += len(racers) {
				if err := racers[i].race(groupCtx); err != nil {
					return err
				}
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	var items []*item
	rejected := 0
	for _, rc := range racers {
		items, rejected = append(items, rc.items...), rejected+len(rc.rejected)
	}
	canceled := fx.Opts.Many - rejected
	r.Record("cancellations", float64(fx.Opts.Many), "")
	r.Record("cancellations with 200", float64(canceled), "")
	r.Record("cancellations with 409", float64(rejected), "")
	shown, err := check(ctx, fx, r, items)
	if err != nil {
		return err
	}
	var gaps []time.Duration
	for _, rc := range racers {
		for _, m := range shown[harness.FriendOf(rc.account)] {
			if at, ok := rc.rejected[m.Text]; ok {
				gaps = append(gaps, m.At.Sub(at).Abs())
			}
		}
	}
	r.RecordDurations("time between a rejected cancellation and the arrival", gaps, 0, 0, 0)
	if err := fx.Check(ctx, r, nil, 0); err != nil {
		return err
	}
	if float64(min(canceled, rejected)) < minShare*float64(fx.Opts.Many) {
		return fmt.Errorf("the cancellations didn't race with the sends: %d got 200 and %d got 409", canceled, rejected)
	}
	return nil
}

// racer runs the races of one account in sequence.
type racer struct {
	fx       *harness.Fixture
	account  ownership.Cliente
	delay    time.Duration        // from the first leader's send to the cancellation
	items    []*item              // in the order of acceptance
	rejected map[string]time.Time // when each cancellation that got 409 was sent, by the item's text
}

// race adds the leaders and one more item, and cancels that item.
func (rc *racer) race(ctx context.Context) error {
	first, due := len(rc.items), after(cancelLead)
	for range leaders + 1 {
		it := &item{account: rc.account, phone: harness.FriendOf(rc.account), text: fmt.Sprintf("item-%s-%d", rc.account, len(rc.items)),
			sendAt: due}
		if err := enqueue(ctx, rc.fx, it); err != nil {
			return err
		}
		rc.items = append(rc.items, it)
	}
	if err := rc.awaitReserved(ctx, rc.items[first]); err != nil {
		return err
	}
	if err := testkit.Sleep(ctx, rc.delay); err != nil {
		return err
	}
	target, start := rc.items[first+leaders], time.Now()
	_, err := rc.fx.Balancer.Client().CancelItem(ctx, rc.account, target.id)
	var apiErr *cluster.APIError
	switch {
	case err == nil:
		target.canceled, rc.delay = true, min(rc.delay*3/2, maxDelay)
	case errors.As(err, &apiErr) && apiErr.Status == http.StatusConflict && apiErr.Code == "OUTBOX_ALREADY_SENT":
		rc.rejected[target.text], rc.delay = start, max(rc.delay*2/3, minDelay)
	default:
		return err
	}
	return nil
}

// awaitReserved waits until an item is no longer queued. It reads the database, because polling the API this often would slow the nodes.
func (rc *racer) awaitReserved(ctx context.Context, it *item) error {
	if err := testkit.Sleep(ctx, time.Until(it.sendAt)); err != nil {
		return err
	}
	ctx, cancel := withTimeout(ctx, harness.SendTimeout)
	defer cancel()
	return testkit.AwaitEvery(ctx, watchInterval, "waiting for the send of "+it.id, func(ctx context.Context) (bool, string, error) {
		var state string
		err := rc.fx.Audit.DB.QueryRowContext(ctx, "SELECT state FROM outbox_items WHERE cliente = $1 AND id = $2", int64(it.account), it.id).
			Scan(&state)
		return state != "queued", state, err
	})
}
