package purge

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"fmt"
	"time"

	"session-manager/node/store/database"
	"session-manager/node/store/schema"
)

// These deletions don't check the fence: they depend on age alone, not on who owns the account. They measure it by the database's clock,
// so that a node whose clock is ahead deletes nothing early.

var (
	//go:embed statements/erase_dead_letters.sql
	eraseDeadLettersSQL string
	//go:embed statements/prune_files.sql
	pruneFilesSQL string
	//go:embed statements/prune_sends.sql
	pruneSendsSQL string
	//go:embed statements/prune_events.sql
	pruneEventsSQL string
	//go:embed statements/longest_log.sql
	longestLogSQL string
	//go:embed statements/trim_events.sql
	trimEventsSQL string
	//go:embed statements/prune_dead_letters.sql
	pruneDeadLettersSQL string
	//go:embed statements/deleted_webhook.sql
	deletedWebhookSQL string
	//go:embed statements/expire_waits.sql
	expireWaitsSQL string
)

// Pruner deletes the expired rows of all accounts.
type Pruner struct {
	db                   *database.Client
	events, sends, files database.AgeCursor
	onExpiry             func(context.Context, []ExpiredEvent) error
}

// NewPruner returns a Pruner for db. It calls onExpiry in each transaction that deletes events, so every event is reported exactly once.
func NewPruner(db *database.Client, onExpiry func(context.Context, []ExpiredEvent) error) *Pruner {
	return &Pruner{db: db, onExpiry: onExpiry}
}

// DeleteDeadLetters deletes at most limit dead letters of a webhook, and returns how many. It returns errors untranslated.
func DeleteDeadLetters(ctx context.Context, db *database.Client, webhook string, limit int64) (int64, error) {
	return database.RowsAffected(db.Exec(ctx, eraseDeadLettersSQL, webhook, limit))
}

// PruneTable deletes at most limit rows of a table whose schema.Expiry.Column is older than age, and returns how many.
func (p *Pruner) PruneTable(ctx context.Context, name string, age time.Duration, limit int) (int64, error) {
	table, _ := schema.Find(name)
	if table.Expiry.Column == "" {
		return 0, fmt.Errorf("the table %s declares no expiry column", name)
	}

	now, err := p.db.Now(ctx)
	if err != nil {
		return 0, err
	}

	n, err := database.RowsAffected(p.db.Exec(ctx, table.PruneSQL(), database.Micros(now.Add(-age)), limit))
	return n, p.db.WrapError(err)
}

// ExpireWaits ends at most limit waits for a person whose chats have expired, and returns how many. They must be older than age, unless
// that is 0, or than the retention of their account's plan. Their rows then expire like those of any bot pause.
func (p *Pruner) ExpireWaits(ctx context.Context, age time.Duration, limit int) (int64, error) {
	now, err := p.db.Now(ctx)
	if err != nil {
		return 0, err
	}

	n, err := database.RowsAffected(p.db.Exec(ctx, expireWaitsSQL, age.Microseconds(), limit, database.Micros(now)))
	return n, p.db.WrapError(err)
}

// PruneFiles deletes at most limit files that were stored longer ago than age, by the database's clock, and returns how many.
func (p *Pruner) PruneFiles(ctx context.Context, age time.Duration, limit int) (int64, error) {
	return p.pruneOldest(ctx, &p.files, pruneFilesSQL, age, limit)
}

// pruneOldest deletes the next batch of rows that are older than age by the database's clock.
func (p *Pruner) pruneOldest(ctx context.Context, at *database.AgeCursor, statement string, age time.Duration, limit int) (int64, error) {
	now, err := p.db.Now(ctx)
	if err != nil {
		return 0, err
	}
	n, err := at.Delete(ctx, p.db, statement, database.Micros(now.Add(-age)), limit)
	return n, p.db.WrapError(err)
}

// PruneSends deletes at most limit sends, and returns how many. It selects sends that were stored, and acknowledged if
// at all, longer ago than age, by the database's clock. Sends with an unknown outcome are kept just as long.
func (p *Pruner) PruneSends(ctx context.Context, age time.Duration, limit int) (int64, error) {
	return p.pruneOldest(ctx, &p.sends, pruneSendsSQL, age, limit)
}

// PruneHeartbeats deletes the heartbeats of processes that have been silent for longer than age, and returns how many.
func (p *Pruner) PruneHeartbeats(ctx context.Context, age time.Duration) (int64, error) {
	result, err := p.db.Exec(ctx, `DELETE FROM notes
		WHERE noted_at < (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint
			AND touched_at < (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint`, age.Microseconds())
	if err != nil {
		return 0, p.db.WrapError(err)
	}
	n, err := result.RowsAffected()
	return n, p.db.WrapError(err)
}

// PruneDeadLetters deletes at most limit dead letters: those older than age, if that is set, and those of deleted webhooks.
func (p *Pruner) PruneDeadLetters(ctx context.Context, age time.Duration, limit int) (n int64, err error) {
	now, err := p.db.Now(ctx)
	if err != nil {
		return 0, err
	}

	if age != 0 {
		n, err = database.RowsAffected(p.db.Exec(ctx, pruneDeadLettersSQL, now.Add(-age).UnixNano(), limit))
	}
	if err == nil {
		var more int64
		more, err = p.pruneOrphanedDeadLetters(ctx, int64(limit)-n)
		n += more
	}
	return n, p.db.WrapError(err)
}

// pruneOrphanedDeadLetters deletes at most limit dead letters of webhooks that were deleted.
func (p *Pruner) pruneOrphanedDeadLetters(ctx context.Context, limit int64) (total int64, err error) {
	for total < limit {
		var webhook string
		err := p.db.QueryRow(ctx, deletedWebhookSQL).Scan(&webhook)
		if errors.Is(err, sql.ErrNoRows) {
			return total, nil
		}
		var n int64
		if err == nil {
			n, err = DeleteDeadLetters(ctx, p.db, webhook, limit-total)
		}
		if total += n; err != nil || n == 0 {
			return total, err
		}
	}
	return total, nil
}

// PruneCrashes deletes the records of crashes whose quarantine ended longer ago than age. They no longer have any
// effect.
func (p *Pruner) PruneCrashes(ctx context.Context, age time.Duration) (int64, error) {
	r, err := p.db.Exec(ctx, "DELETE FROM crashes WHERE rests_until < (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint",
		age.Microseconds())
	if err != nil {
		return 0, p.db.WrapError(err)
	}
	return r.RowsAffected()
}
