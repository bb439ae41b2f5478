package webhook

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const (
	// cursorDelay is how long newly acquired accounts are collected before their cursors are read together.
	cursorDelay = 10 * time.Millisecond
	// maxCursorReads is how many accounts' cursors one query reads.
	maxCursorReads = 500
)

// readCursors reads the delivery positions of newly acquired accounts and newly activated webhooks, until ctx ends.
func (d *Dispatcher) readCursors(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.staleCursors:
		}
		sleep(ctx, cursorDelay)
		queues, version := d.missingCursors()
		for batch := range slices.Chunk(queues, maxCursorReads) {
			if err := d.readCursorBatch(ctx, batch, version); err != nil && ctx.Err() == nil {
				d.throttle.Log(d.log, slog.LevelWarn, "reading webhook cursors failed; retrying", err)
				sleep(ctx, storeRetry)
				notify(d.staleCursors)
			}
		}
	}
}

// missingCursors returns the queues whose cursors must be read, and the version of the webhook set that needs them. It
// omits queues that don't know the end of their log yet.
func (d *Dispatcher) missingCursors() (queues []*AccountQueue, version int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for q := range d.queues {
		if q.readVersion == d.version || q.closing || !q.lastKnown {
			continue
		}
		missing := false
		for _, h := range d.hooks.forAccount(q.hold.Cliente()) {
			missing = missing || h.active() && h.version() > q.readVersion
		}
		if missing {
			queues = append(queues, q)
		} else {
			q.readVersion = d.version
		}
	}
	return queues, d.version
}

// readCursorBatch reads the cursors and pending deliveries of the given queues, and opens their lanes.
func (d *Dispatcher) readCursorBatch(ctx context.Context, queues []*AccountQueue, version int) error {
	accounts, unsaved := make([]ownership.Cliente, len(queues)), make(map[*AccountQueue][]string)
	unsavedCursors := make(map[*AccountQueue][]account.Cursor)
	d.mu.Lock() // collect unsaved state before reading the store, since it may be saved in between
	for i, q := range queues {
		accounts[i] = q.hold.Cliente()
		for webhook, sequence := range q.cursors {
			unsavedCursors[q] = append(unsavedCursors[q], account.Cursor{Webhook: webhook, Sequence: sequence})
		}
		for _, l := range q.deliveries {
			if l.State.IsPending() && !slices.Contains(unsaved[q], l.Webhook) {
				unsaved[q] = append(unsaved[q], l.Webhook)
			}
		}
	}
	d.mu.Unlock()
	cursors, err := d.deliveries.Cursors(ctx, accounts)
	if err != nil {
		return err
	}
	pending, err := d.deliveries.WithPending(ctx, accounts)
	if err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, q := range queues {
		if !q.closing && !q.done {
			c := q.hold.Cliente()
			q.openLanes(append(unsavedCursors[q], cursors[c]...), append(unsaved[q], pending[c]...), version)
		}
	}
	return nil
}

// openLanes opens a lane for each webhook that was activated up to version and still has events to receive.
// pending lists the webhooks that have pending deliveries.
func (q *AccountQueue) openLanes(cursors []account.Cursor, pending []string, version int) {
	after := make(map[string]int64, len(cursors))
	for _, cursor := range cursors {
		after[cursor.Webhook] = max(after[cursor.Webhook], cursor.Sequence)
	}
	for _, h := range q.dispatcher.hooks.forAccount(q.hold.Cliente()) {
		if !h.active() || h.version() <= q.readVersion || h.activeVersion > version {
			continue
		}
		if slices.Contains(pending, h.ID) {
			l := q.openDeliveryLane(h)
			l.loadAfter(0)
			l.expedite(time.Now())
		}
		if at := max(after[h.ID], q.cursors[h.ID]); h.activeVersion > q.readVersion && at < q.last {
			q.openLogLane(h, at).schedule()
		}
	}
	q.readVersion = version
	q.publishEarly()
}

// sleep waits for d or until ctx ends.
func sleep(ctx context.Context, d time.Duration) {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
	}
}
