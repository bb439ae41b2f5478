package reconcile

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/placement"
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
	// less than Retention.Events. There is no such limit if events are kept forever.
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
	Keep      time.Duration // retention of sends; 0: forever
	Events    time.Duration // retention of events and finished outbox items; 0: forever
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
		batchedJob("dead_letters", r.Events, r.Store.PruneDeadLetters),
		batchedJob("needs_person", r.Events, r.Store.ExpireWaits),
		r.textsJob(),
		r.sweepJob(),
	}
	if r.Events > 0 {
		jobs = append(jobs, batchedJob("events", 0, trimEvents), batchedJob("files", max(r.Events, minFileRetention), r.Store.PruneFiles))
		jobs = append(jobs, batchedJob("events", r.Events, r.Store.PruneEvents), batchedJob("outbox_items", r.Events, r.Store.PruneOutbox))
	}
	if r.Keep > 0 {
		jobs = append(jobs, r.sendsJob())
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
		if table.Expiry.Column == "" || table.Expiry.FollowsEvents && r.Events == 0 {
			continue
		}
		age := table.Expiry.Age
		if table.Expiry.FollowsEvents {
			age = max(age, r.Events)
		}

		jobs = append(jobs, batchedJob(table.Name, age, func(ctx context.Context, age time.Duration, limit int) (int64, error) {
			return r.Store.PruneTable(ctx, table.Name, age, limit)
		}))
	}
	return jobs
}

// unbatchedJob deletes the rows of a small table that are older than age.
func unbatchedJob(table string, age time.Duration, prune func(context.Context, time.Duration) (int64, error)) *job {
	return &job{table: table, interval: cleanInterval, step: func(ctx context.Context) (int64, bool, error) {
		n, err := prune(ctx, age)
		return n, false, err
	}}
}

// batchedJob deletes the rows of a table that are older than age, until a batch isn't full.
func batchedJob(table string, age time.Duration, prune func(context.Context, time.Duration, int) (int64, error)) *job {
	return &job{table: table, interval: cleanInterval, step: func(ctx context.Context) (int64, bool, error) {
		n, err := prune(ctx, age, cleanBatch)
		return n, n >= cleanBatch, err
	}}
}

// sendsJob deletes old idempotency keys, and logs it if they were many.
func (r *Retention) sendsJob() *job {
	var total int64
	return batchedJob("sends", r.Keep, func(ctx context.Context, age time.Duration, limit int) (int64, error) {
		n, err := r.Store.PruneSends(ctx, age, limit)
		if total += n; n < int64(limit) {
			if total >= cleanLogRows {
				r.Log.Info("deleted old idempotency keys", "rows", total, "older_than", age.String())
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
