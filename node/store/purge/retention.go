package purge

import (
	"context"
	"errors"
	"time"

	"session-manager/node/store/database"
)

// ErrRetentionChanged means that another node has stored a different retention since it was read.
var ErrRetentionChanged = errors.New("another node has just changed the retention of events")

// ReplaceRetention stores the retention of events, where 0 means forever. old is what Retention has returned. The identity row must exist.
func (p *Pruner) ReplaceRetention(ctx context.Context, old, retention time.Duration) error {
	n, err := database.RowsAffected(p.db.Exec(ctx, `UPDATE birth SET events_retention = $1
		WHERE id = 1 AND (events_retention IS NULL OR events_retention IN ($1, $2))`, retention.Microseconds(), old.Microseconds()))
	if err == nil && n == 0 {
		return ErrRetentionChanged
	}
	return p.db.WrapError(err)
}

// Retention returns the stored retention of events, or fallback if there is none.
func (p *Pruner) Retention(ctx context.Context, fallback time.Duration) (time.Duration, error) {
	var micros int64
	err := p.db.QueryRow(ctx, "SELECT COALESCE(events_retention, $1) FROM birth WHERE id = 1", fallback.Microseconds()).Scan(&micros)
	return time.Duration(micros) * time.Microsecond, p.db.WrapError(err)
}
