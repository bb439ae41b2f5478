package webhook

import (
	"context"
	"log/slog"
	"maps"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const (
	// maxUnsaved is the number of unsaved deliveries at which new ones have to wait. After a day-long
	// outage of an endpoint, hundreds of thousands may expire at the same time.
	maxUnsaved = 2000
	// maxWrites limits the cursors and deliveries per statement, so that none exceeds its time limit.
	maxWrites = 2000
)

// unsavedState tracks the queues whose delivery state isn't stored yet. Dispatcher.mu guards queues and deliveries.
type unsavedState struct {
	queues     map[*AccountQueue]struct{} // queues with cursors or deliveries to write
	deliveries int                        // total number of their deliveries
	wake       chan struct{}              // capacity 1: signals that queues isn't empty
	flush      chan struct{}              // capacity 1: requests an immediate write, because an account's next owner is waiting
}

func newUnsavedState() unsavedState {
	return unsavedState{queues: make(map[*AccountQueue]struct{}), wake: make(chan struct{}, 1), flush: make(chan struct{}, 1)}
}

// add schedules a write of the queue's delivery state.
func (u *unsavedState) add(q *AccountQueue) {
	u.queues[q] = struct{}{}
	notify(u.wake)
}

// isFull reports whether new deliveries must wait until the store has saved some.
func (u *unsavedState) isFull() bool { return u.deliveries >= maxUnsaved }

// deliveryKey identifies an event of the account at one webhook.
type deliveryKey struct {
	webhook  string
	sequence int64
}

// saveCursor schedules a write of a cursor.
func (q *AccountQueue) saveCursor(webhook string, sequence int64) {
	if q.cursors == nil {
		q.cursors = make(map[string]int64)
	}
	q.cursors[webhook] = max(q.cursors[webhook], sequence)
	q.dispatcher.unsaved.add(q)
}

// saveDelivery schedules a write of a delivery as it is now. It replaces a pending write of the same delivery, because one statement can't
// change a row twice.
func (q *AccountQueue) saveDelivery(d *delivery) {
	if q.deliveries == nil {
		q.deliveries = make(map[deliveryKey]*account.Delivery)
	}
	if !q.isUnsaved(d) {
		q.dispatcher.unsaved.deliveries++
	}

	q.deliveries[deliveryKey{d.Webhook, d.Sequence()}] = d.stored()
	q.dispatcher.unsaved.add(q)
}

func (q *AccountQueue) isUnsaved(d *delivery) bool {
	return q.deliveries[deliveryKey{d.Webhook, d.Sequence()}] != nil
}

// notify sends a signal on a channel of capacity 1 unless one is pending.
func notify(signal chan<- struct{}) {
	select {
	case signal <- struct{}{}:
	default:
	}
}

// writeLoop stores delivery state in batches until ctx ends.
func (d *Dispatcher) writeLoop(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.unsaved.wake:
		}
		timer := time.NewTimer(writeDelay)
		select {
		case <-timer.C:
		case <-d.unsaved.flush:
		case <-ctx.Done():
		}
		timer.Stop()
		if err := d.writeAll(ctx); err != nil {
			if ctx.Err() == nil {
				d.throttle.Log(d.log, slog.LevelWarn, "saving webhook cursors failed; retrying", err)
			}
			sleep(ctx, storeRetry)
			notify(d.unsaved.flush)
		}
	}
}

// snapshot is a copy of the delivery state of one queue, taken for a write.
type snapshot struct {
	cursors    map[string]int64
	deliveries map[deliveryKey]*account.Delivery
}

// writeAll stores all delivery state, in several statements if necessary.
func (d *Dispatcher) writeAll(ctx context.Context) error {
	for {
		if done, err := d.writeBatch(ctx); done || err != nil {
			return err
		}
	}
}

// writeBatch stores the delivery state of some queues, and reports whether it covered all of them.
func (d *Dispatcher) writeBatch(ctx context.Context) (done bool, err error) {
	snapshots := make(map[*AccountQueue]snapshot)
	cursors := make(map[*ownership.Hold][]account.Cursor)
	deliveries := make(map[*ownership.Hold][]account.Delivery)

	d.mu.Lock()
	writes := 0
	for q := range d.unsaved.queues {
		if writes >= maxWrites {
			break
		}
		writes += len(q.cursors) + len(q.deliveries)
		snapshots[q] = snapshot{maps.Clone(q.cursors), maps.Clone(q.deliveries)}
		for webhook, sequence := range q.cursors {
			cursors[q.hold] = append(cursors[q.hold], account.Cursor{Webhook: webhook, Sequence: sequence})
		}
		for _, changed := range q.deliveries {
			deliveries[q.hold] = append(deliveries[q.hold], *changed)
		}
	}
	done = len(snapshots) == len(d.unsaved.queues)
	d.mu.Unlock()

	if writes > 0 {
		// One commit, because a crash in between would lose the events that a cursor has passed, or put a message into two bursts.
		err = d.deliveries.Save(ctx, cursors, deliveries)
	}

	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		notify(d.unsaved.wake)
		return false, err
	}

	wasFull := d.unsaved.isFull()
	for q, written := range snapshots {
		before := len(q.deliveries)
		maps.DeleteFunc(q.deliveries, func(at deliveryKey, l *account.Delivery) bool { return written.deliveries[at] == l })
		d.unsaved.deliveries -= before - len(q.deliveries)
		maps.DeleteFunc(q.cursors, func(webhook string, sequence int64) bool { return written.cursors[webhook] == sequence })
		if len(q.cursors) == 0 && len(q.deliveries) == 0 {
			q.cursors, q.deliveries = nil, nil
			delete(d.unsaved.queues, q)
		}
		q.finishIfIdle()
	}
	if wasFull && !d.unsaved.isFull() {
		for _, e := range d.endpoints {
			e.expire()
		}
	}
	return done, nil
}
