package reconcile

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/placement"
	"session-manager/node/ownership"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/purge"
)

// Limits of the cleanup. It isn't part of the ownership protocol, and nothing depends on its timing.
const (
	cleanInterval  = time.Minute
	cleanBatch     = 500                   // rows per statement; takes some milliseconds, in which a send may wait
	cleanPause     = 50 * time.Millisecond // pause between statements; allows up to 5,000 rows per second, more than are sent
	cleanTimeout   = 10 * time.Second      // timeout of a statement
	cleanLogRows   = 10_000                // deleted rows that are worth a log line
	crashMaxAge    = 7 * 24 * time.Hour    // how long crash records are kept; they don't matter after the quarantine
	unpairedMaxAge = time.Hour             // age at which an account without an owner that was never paired is deleted
	// maxEvents is how many events the log of one account keeps, some 500 MB. An account with more than one event per second keeps
	// less than Retention.Events.
	maxEvents       = 1_000_000
	heartbeatMaxAge = 24 * time.Hour // age at which a heartbeat row is deleted; new owners need it only for seconds
)

// TextRetention is how long sent texts are kept for retry receipts, which a phone sends when it comes back online. WhatsApp delivers
// for about 30 days, and whatsmeow keeps texts for 7.
const TextRetention = 7 * 24 * time.Hour

// fileMaxAge is how long the keys of files are kept. WhatsApp keeps the files for about 30 days.
const fileMaxAge = 35 * 24 * time.Hour

// MinRetention is the shortest configurable retention of idempotency keys and events. Callers retry for minutes, and the clocks of
// their nodes may be off by as much.
const MinRetention = time.Hour

// Retention deletes old data from the store: events with their dead letters, finished outbox items, counted new chats, keys of files,
// questions, sent texts, sends under old idempotency keys, logged-out devices, accounts that were never paired, crash records, and old
// heartbeats. A daily sweep deletes expired message secrets and unused prekeys.
//
// One node cleans at a time: the one where the ring places account 0, which doesn't exist. If two nodes briefly
// disagree about that, both delete the same rows, which is harmless.
type Retention struct {
	Node      string
	Keep      time.Duration // retention of sends; 0: forever
	Events    time.Duration // retention of events and finished outbox items; 0: forever
	Keeper    *claims.Keeper
	Placement *placement.Placement
	Owned     func(c ownership.Cliente) bool // reports whether any node owns the account
	Store     interface {
		PruneTexts(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneSends(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneEvents(ctx context.Context, age time.Duration, limit int) (int64, error)
		TrimEvents(ctx context.Context, maxEvents int64, limit int) (int64, error)
		PruneDevices(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneDeadLetters(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneFiles(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneQuestions(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneOutbox(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneNewChats(ctx context.Context, age time.Duration, limit int) (int64, error)
		NeverPaired(ctx context.Context, age time.Duration, after ownership.Cliente, limit int) ([]purge.Unpaired, error)
		DeleteUnpaired(ctx context.Context, c ownership.Cliente, t ownership.Token) error
		PruneCrashes(ctx context.Context, age time.Duration) (int64, error)
		PruneHeartbeats(ctx context.Context, age time.Duration) (int64, error)
		Sweep(ctx context.Context, at *purge.Sweep, limit int) (purge.SweepResult, error)
	}
	Log     *slog.Logger
	Metrics *Metrics

	sweepAt  purge.Sweep // the current pass
	sweepDue time.Time   // when that pass starts
}

// Run cleans every cleanInterval until ctx ends.
func (r *Retention) Run(ctx context.Context) {
	tick := time.NewTicker(cleanInterval)
	defer tick.Stop()
	r.sweepDue = time.Now().Add(sweepDelay)
	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		if err := errors.Join(r.clean(ctx), r.sweep(ctx)); err != nil && ctx.Err() == nil {
			r.Log.Warn("database cleanup failed; retrying", "err", err)
		}
	}
}

// clean deletes all expired data, if this node is the one that cleans.
func (r *Retention) clean(ctx context.Context) error {
	if !r.isCleaner() {
		return nil
	}
	heartbeats, err := r.batch(ctx, func(ctx context.Context) (int64, error) { return r.Store.PruneHeartbeats(ctx, heartbeatMaxAge) })
	r.Metrics.cleaned.WithLabelValues("notes").Add(float64(heartbeats))
	if err != nil {
		return err
	}
	crashes, err := r.batch(ctx, func(ctx context.Context) (int64, error) { return r.Store.PruneCrashes(ctx, crashMaxAge) })
	r.Metrics.cleaned.WithLabelValues("crashes").Add(float64(crashes))
	if err != nil {
		return err
	}
	if err := r.deleteUnpaired(ctx); err != nil {
		return err
	}
	if _, err := r.batches(ctx, "devices", 0, r.Store.PruneDevices); err != nil {
		return err
	}
	if r.Events > 0 {
		if _, err := r.batches(ctx, "events", r.Events, r.Store.PruneEvents); err != nil {
			return err
		}
		if _, err := r.batches(ctx, "outbox_items", r.Events, r.Store.PruneOutbox); err != nil {
			return err
		}
	}
	// Dead letters of deleted events can't be redelivered, nor those of deleted webhooks.
	if _, err := r.batches(ctx, "dead_letters", r.Events, r.Store.PruneDeadLetters); err != nil {
		return err
	}
	trim := func(ctx context.Context, _ time.Duration, limit int) (int64, error) {
		return r.Store.TrimEvents(ctx, maxEvents, limit)
	}
	if _, err := r.batches(ctx, "events", 0, trim); err != nil {
		return err
	}
	if _, err := r.batches(ctx, "files", fileMaxAge, r.Store.PruneFiles); err != nil {
		return err
	}
	if _, err := r.batches(ctx, "questions", eventlog.QuestionTTL, r.Store.PruneQuestions); err != nil {
		return err
	}
	if _, err := r.batches(ctx, "new_chats", account.NewChatWindow, r.Store.PruneNewChats); err != nil {
		return err
	}
	if _, err := r.batches(ctx, "texts", TextRetention, r.Store.PruneTexts); err != nil || r.Keep == 0 {
		return err
	}
	total, err := r.batches(ctx, "sends", r.Keep, r.Store.PruneSends)
	if total >= cleanLogRows {
		r.Log.Info("deleted old idempotency keys", "rows", total, "older_than", r.Keep.String())
	}
	return err
}

// batches deletes the rows of a table that are older than age, one batch at a time, and returns their number.
func (r *Retention) batches(
	ctx context.Context, table string, age time.Duration, prune func(context.Context, time.Duration, int) (int64, error),
) (total int64, err error) {
	for r.isCleaner() {
		n, err := r.batch(ctx, func(ctx context.Context) (int64, error) { return prune(ctx, age, cleanBatch) })
		r.Metrics.cleaned.WithLabelValues(table).Add(float64(n))
		total += n
		if err != nil || n < cleanBatch {
			return total, err
		}
		select {
		case <-ctx.Done():
			return total, nil
		case <-time.After(cleanPause):
		}
	}
	return total, nil
}

// deleteUnpaired deletes accounts that were never paired and have no owner. They are left over when a node dies, or
// when requests still came after the last QR code had expired.
func (r *Retention) deleteUnpaired(ctx context.Context) error {
	for last := ownership.Cliente(0); r.isCleaner(); {
		n, err := r.batch(ctx, func(ctx context.Context) (int64, error) {
			page, err := r.deleteUnpairedPage(ctx, last)
			if len(page) > 0 {
				last = page[len(page)-1].Cliente
			}
			return int64(len(page)), err
		})
		if err != nil || n < cleanBatch {
			return err
		}
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(cleanPause):
		}
	}
	return nil
}

// deleteUnpairedPage returns the next accounts after last that were never paired, and deletes those without an owner.
func (r *Retention) deleteUnpairedPage(ctx context.Context, last ownership.Cliente) ([]purge.Unpaired, error) {
	page, err := r.Store.NeverPaired(ctx, unpairedMaxAge, last, cleanBatch)
	if err != nil {
		return nil, err
	}
	for _, u := range page {
		if r.Owned(u.Cliente) {
			continue
		}
		if err := r.Store.DeleteUnpaired(ctx, u.Cliente, u.Token); err != nil {
			return nil, err
		}
		r.Metrics.cleaned.WithLabelValues("clientes").Inc()
	}
	return page, nil
}

func (r *Retention) batch(ctx context.Context, prune func(context.Context) (int64, error)) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, cleanTimeout)
	defer cancel()
	return prune(ctx)
}

// isCleaner reports whether this node is the one that cleans.
func (r *Retention) isCleaner() bool {
	node, ok := r.Placement.Home(0)
	return ok && node == r.Node && r.Keeper.Accepting()
}
