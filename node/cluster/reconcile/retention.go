package reconcile

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/placement"
	"session-manager/node/cluster/retention"
	"session-manager/node/ownership"
	"session-manager/node/store/purge"
	"session-manager/node/store/schema"
)

// Limits of the cleanup. It isn't part of the ownership protocol, and nothing depends on its timing.
const (
	cleanInterval = time.Minute
	// textInterval is longer, because deleting texts takes a pass over all devices that have any.
	textInterval = time.Hour
	// The store's sweep reads every message secret, so it runs once a day. Its first pass should not compete with the logins after a restart.
	sweepInterval  = 24 * time.Hour
	sweepDelay     = time.Hour
	cleanBatch     = 500                // rows per statement; takes some milliseconds, in which a send may wait
	cleanLogRows   = 10_000             // deleted rows that are worth a log line
	crashMaxAge    = 7 * 24 * time.Hour // how long crash records are kept; they don't matter after the quarantine
	unpairedMaxAge = time.Hour          // age at which an account without an owner that was never paired is deleted
	// maxEvents is how many events the log of one account keeps, some 500 MB. An account with more than one event per second keeps
	// less than the retention. There is no such limit if events are kept forever.
	maxEvents       = 1_000_000
	heartbeatMaxAge = 24 * time.Hour // age at which a heartbeat row is deleted; new owners need it only for seconds
)

// TextRetention is how long sent texts are kept for retry receipts, which a phone sends when it comes back online. WhatsApp delivers
// for about 30 days, and whatsmeow keeps texts for 7.
const TextRetention = 7 * 24 * time.Hour

// minFileRetention is how long the keys of files are kept at least. WhatsApp keeps the files for about 30 days. After that, the phone may
// still have them, so the keys stay as long as their messages.
const minFileRetention = 35 * 24 * time.Hour

// MinRetention is the shortest configurable retention of idempotency keys and events. Callers retry for minutes, and the clocks of
// their nodes may be off by as much.
const MinRetention = time.Hour

// Retention deletes old data from the store. The Expiry of each table in schema.Tables either defines its job or names it.
//
// One node cleans at a time: the one where the ring places account 0, which doesn't exist. If two nodes briefly
// disagree about that, both delete the same rows, which is harmless.
type Retention struct {
	Node      string
	Periods   func(context.Context) (retention.Periods, error) // determines the retentions that are in force now
	Keeper    *claims.Keeper
	Placement *placement.Placement
	Owned     func(c ownership.Cliente) bool // reports whether any node owns the account
	Suspended func() bool                    // reports whether nothing may be deleted; may be nil
	Store     interface {
		PruneTexts(ctx context.Context, after *string, age time.Duration, limit int) (n int64, more bool, err error)
		PrunePlans(ctx context.Context, job string, after *ownership.Cliente, limit int) (n int64, more bool, err error)
		PruneSends(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneEvents(ctx context.Context, age time.Duration, limit int) (int64, error)
		TrimEvents(ctx context.Context, maxEvents int64, limit int) (int64, error)
		PruneDevices(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneDeadLetters(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneFiles(ctx context.Context, age time.Duration, limit int) (int64, error)
		PruneTable(ctx context.Context, name string, age time.Duration, limit int) (int64, error)
		PruneOutbox(ctx context.Context, age time.Duration, limit int) (int64, error)
		ExpireWaits(ctx context.Context, age time.Duration, limit int) (int64, error)
		NeverPaired(ctx context.Context, age time.Duration, after ownership.Cliente, limit int) ([]purge.Unpaired, error)
		DeleteUnpaired(ctx context.Context, c ownership.Cliente, t ownership.Token) error
		PruneCrashes(ctx context.Context, age time.Duration) (int64, error)
		PruneHeartbeats(ctx context.Context, age time.Duration) (int64, error)
		Sweep(ctx context.Context, at *purge.Sweep, limit int) (purge.SweepResult, error)
	}
	Log     *slog.Logger
	Metrics *Metrics
}

// jobs returns everything that the cleanup does.
func (r *Retention) jobs() []*job {
	trimEvents := func(ctx context.Context, _ time.Duration, limit int) (int64, error) {
		return r.Store.TrimEvents(ctx, maxEvents, limit)
	}
	jobs := []*job{
		unbatchedJob("notes", heartbeatMaxAge, r.Store.PruneHeartbeats),
		unbatchedJob("crashes", crashMaxAge, r.Store.PruneCrashes),
		r.unpairedJob(),
		batchedJob("devices", 0, r.Store.PruneDevices),
		// Dead letters of deleted events can't be redelivered, nor those of deleted webhooks.
		r.eventsJob("dead_letters", r.Store.PruneDeadLetters),
		r.eventsJob("needs_person", r.Store.ExpireWaits),
		r.textsJob(),
		r.sweepJob(),
		r.eventsJob("events", unlessForever(0, trimEvents)),
		r.eventsJob("files", unlessForever(minFileRetention, r.Store.PruneFiles)),
		r.eventsJob("events", unlessForever(0, r.Store.PruneEvents)),
		r.eventsJob("outbox_items", unlessForever(0, r.Store.PruneOutbox)),
		r.sendsJob(),
	}
	return slices.Concat(jobs, r.declaredJobs(), r.planJobs())
}

// planJobs returns the jobs that apply the retention of plans.
func (r *Retention) planJobs() (jobs []*job) {
	for _, name := range purge.PlanJobs {
		interval := textInterval
		if name == "events" { // only this pass can skip the accounts that have nothing to delete
			interval = cleanInterval
		}

		var after ownership.Cliente
		jobs = append(jobs, &job{table: name, interval: interval, step: func(ctx context.Context) (int64, bool, error) {
			return r.Store.PrunePlans(ctx, name, &after, cleanBatch)
		}})
	}
	return jobs
}

// declaredJobs returns a job for each table that expires by a column.
func (r *Retention) declaredJobs() (jobs []*job) {
	for _, table := range schema.Tables {
		if table.Expiry.Column == "" {
			continue
		}
		prune := func(ctx context.Context, age time.Duration, limit int) (int64, error) {
			return r.Store.PruneTable(ctx, table.Name, age, limit)
		}

		if table.Expiry.FollowsEvents {
			jobs = append(jobs, r.eventsJob(table.Name, unlessForever(table.Expiry.Age, prune)))
		} else {
			jobs = append(jobs, batchedJob(table.Name, table.Expiry.Age, prune))
		}
	}
	return jobs
}

// pruneFunc deletes at most limit rows that are older than age, and returns how many.
type pruneFunc func(ctx context.Context, age time.Duration, limit int) (int64, error)

// eventsJob is a batchedJob whose age is the retention of events, which it determines again for each batch.
func (r *Retention) eventsJob(table string, prune pruneFunc) *job {
	return batchedJob(table, 0, func(ctx context.Context, _ time.Duration, limit int) (int64, error) {
		periods, err := r.Periods(ctx)
		if err != nil {
			return 0, err
		}
		return prune(ctx, periods.Events, limit)
	})
}

// unlessForever returns a pruneFunc that deletes nothing if the age is 0, and otherwise nothing younger than minAge.
func unlessForever(minAge time.Duration, prune pruneFunc) pruneFunc {
	return func(ctx context.Context, age time.Duration, limit int) (int64, error) {
		if age == 0 {
			return 0, nil
		}
		return prune(ctx, max(age, minAge), limit)
	}
}

// unbatchedJob deletes the rows of a small table that are older than age.
func unbatchedJob(table string, age time.Duration, prune func(context.Context, time.Duration) (int64, error)) *job {
	return &job{table: table, interval: cleanInterval, step: func(ctx context.Context) (int64, bool, error) {
		n, err := prune(ctx, age)
		return n, false, err
	}}
}

// batchedJob deletes the rows of a table that are older than age, until a batch isn't full.
func batchedJob(table string, age time.Duration, prune pruneFunc) *job {
	return &job{table: table, interval: cleanInterval, step: func(ctx context.Context) (int64, bool, error) {
		n, err := prune(ctx, age, cleanBatch)
		return n, n >= cleanBatch, err
	}}
}

// sendsJob deletes old idempotency keys, and logs it if they were many.
func (r *Retention) sendsJob() *job {
	var total int64
	return batchedJob("sends", 0, func(ctx context.Context, _ time.Duration, limit int) (int64, error) {
		periods, err := r.Periods(ctx)
		if err != nil || periods.Keys == 0 {
			return 0, err
		}

		n, err := r.Store.PruneSends(ctx, periods.Keys, limit)
		if total += n; n < int64(limit) {
			if total >= cleanLogRows {
				r.Log.Info("deleted old idempotency keys", "rows", total, "older_than", periods.Keys.String())
			}
			total = 0
		}
		return n, err
	})
}

func (r *Retention) textsJob() *job {
	var after string
	return &job{table: "texts", interval: textInterval, step: func(ctx context.Context) (int64, bool, error) {
		return r.Store.PruneTexts(ctx, &after, TextRetention, cleanBatch)
	}}
}

// sweepJob runs the store's sweep, which deletes hashes, message secrets and prekeys.
func (r *Retention) sweepJob() *job {
	var at purge.Sweep
	return &job{table: "message_secrets", interval: sweepInterval, wait: sweepDelay, step: func(ctx context.Context) (int64, bool, error) {
		if at.Done {
			at = purge.Sweep{}
		}
		swept, err := r.Store.Sweep(ctx, &at, cleanBatch)
		r.Metrics.cleaned.WithLabelValues("pre_keys").Add(float64(swept.PreKeys))
		return swept.Secrets, !at.Done, err
	}}
}

// unpairedJob deletes accounts that were never paired and have no owner. They are left over when a node dies, or when requests still came
// after the last QR code had expired.
func (r *Retention) unpairedJob() *job {
	var after ownership.Cliente
	return &job{table: "clientes", interval: cleanInterval, step: func(ctx context.Context) (deleted int64, more bool, err error) {
		page, err := r.Store.NeverPaired(ctx, unpairedMaxAge, after, cleanBatch)
		if err != nil {
			return 0, false, err
		}
		for _, u := range page {
			if after = u.Cliente; r.Owned(u.Cliente) {
				continue
			}
			if err := r.Store.DeleteUnpaired(ctx, u.Cliente, u.Token); err != nil {
				return deleted, false, err
			}
			deleted++
		}
		if more = len(page) == cleanBatch; !more {
			after = 0
		}
		return deleted, more, nil
	}}
}

// isCleaner reports whether this node is the one that cleans.
func (r *Retention) isCleaner() bool {
	node, ok := r.Placement.Home(0)
	return ok && node == r.Node && r.Keeper.Accepting() && (r.Suspended == nil || !r.Suspended())
}
