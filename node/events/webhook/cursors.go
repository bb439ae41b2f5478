package webhook

import (
	"context"
	"encoding/json"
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

// setWebhooks replaces the set of webhooks and updates the backlogs that it affects.
func (d *Dispatcher) setWebhooks(webhooks []account.Webhook) {
	d.mu.Lock()
	defer d.mu.Unlock()
	before := d.hooks
	next := newHookIndex(webhooks, before, d.version+1, d.maxCalls)
	wasFailing := d.failing
	d.failing = make(map[string]failure)
	unchanged := make(map[string]bool)
	for id, h := range next.byID {
		if old := before.byID[id]; old != nil && sameWebhook(&old.Webhook, &h.Webhook) {
			unchanged[id] = true
		}
		if !h.FailingSince.IsZero() {
			d.failing[id] = failure{h.FailingSince, h.LastError}
		} else if !wasFailing[id].since.IsZero() { // another node has seen the endpoint recover
			d.resume(id, false)
		}
	}
	if d.version > 0 && len(unchanged) == len(next.byID) && len(unchanged) == len(before.byID) {
		return
	}
	d.version++
	d.hooks = next
	for q := range d.queues {
		for _, b := range q.backlogs {
			if !unchanged[b.webhook] {
				b.pauseEnd, b.holdUntil = time.Time{}, time.Time{}
			}
			q.updateBacklog(b, next.byID[b.webhook])
		}
	}
	for k, e := range d.endpoints {
		e.down = e.down && next.byID[k.webhook] != nil
		if !unchanged[k.webhook] {
			d.resume(k.webhook, false)
			e.reset()
		}
	}
	notify(d.staleCursors)
}

// sameWebhook reports whether two versions of a webhook are equal.
func sameWebhook(a, b *account.Webhook) bool {
	x, _ := json.Marshal(a) // neither can fail: they hold only strings and times
	y, _ := json.Marshal(b)
	return slices.Equal(x, y) && a.MaxAttempts == b.MaxAttempts && a.UserIDInFrom == b.UserIDInFrom
}

// updateBacklog points a backlog at the current version of its webhook. h is nil if the webhook was deleted.
func (q *AccountQueue) updateBacklog(b *backlog, h *hook) {
	if h == nil || !h.active() {
		b.hook = nil
		if !b.busy {
			b.dropQueue()
			b.endpoint.remove(b)
			delete(q.backlogs, b.laneKey)
		}
		return
	}
	b.hook = h
}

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

// readCursorBatch reads the cursors and marked dead letters of the given queues, and opens their backlogs.
func (d *Dispatcher) readCursorBatch(ctx context.Context, queues []*AccountQueue, version int) error {
	accounts, unsaved := make([]ownership.Cliente, len(queues)), make(map[*AccountQueue][]string)
	d.mu.Lock() // collect unsaved letters before reading the store, since they may be saved in between
	for i, q := range queues {
		accounts[i] = q.hold.Cliente()
		for _, l := range q.deadLetters {
			if l.Marked && !slices.Contains(unsaved[q], l.Webhook) {
				unsaved[q] = append(unsaved[q], l.Webhook)
			}
		}
	}
	d.mu.Unlock()
	cursors, err := d.deliveries.Cursors(ctx, accounts)
	if err != nil {
		return err
	}
	marked, err := d.deliveries.Marked(ctx, accounts)
	if err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, q := range queues {
		if !q.closing && !q.done {
			q.openBacklogs(cursors[q.hold.Cliente()], append(unsaved[q], marked[q.hold.Cliente()]...), version)
		}
	}
	return nil
}

// openBacklogs opens a backlog for each webhook that was activated up to version and still has events to receive.
// marked lists the webhooks that have events marked for redelivery.
func (q *AccountQueue) openBacklogs(cursors []account.Cursor, marked []string, version int) {
	after := make(map[string]int64, len(cursors))
	for _, cursor := range cursors {
		after[cursor.Webhook] = cursor.Sequence
	}
	for _, h := range q.dispatcher.hooks.forAccount(q.hold.Cliente()) {
		if !h.active() || h.version() <= q.readVersion || h.activeVersion > version {
			continue
		}
		if slices.Contains(marked, h.ID) {
			b := q.backlogFor(h, deferred, 0)
			b.hasMore, b.marked = true, 0
			b.expedite(time.Now())
		}
		if at := max(after[h.ID], q.cursors[h.ID]); h.activeVersion > q.readVersion && at < q.last {
			q.backlogFor(h, ordered, at).schedule()
		}
	}
	q.readVersion = version
	early := q.early
	q.early = nil
	for _, e := range early {
		q.publishTransient(e)
	}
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
