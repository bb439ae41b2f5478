package purge

import (
	"context"
	"database/sql"
	"time"
)

// PutRetention stores the retention of events that an operator has chosen. 0 means forever. The identity row must exist.
func (p *Pruner) PutRetention(ctx context.Context, retention time.Duration) error {
	_, err := p.db.Exec(ctx, "UPDATE birth SET events_retention = $1 WHERE id = 1", retention.Microseconds())
	return p.db.WrapError(err)
}

// Retention returns what PutRetention has stored last. ok is false if it was never called.
func (p *Pruner) Retention(ctx context.Context) (retention time.Duration, ok bool, err error) {
	var micros sql.NullInt64
	err = p.db.QueryRow(ctx, "SELECT events_retention FROM birth WHERE id = 1").Scan(&micros)
	return time.Duration(micros.Int64) * time.Microsecond, micros.Valid, p.db.WrapError(err)
}
