package purge

import (
	"context"
	"time"

	"session-manager/node/store/database"
)

// PruneStories deletes at most limit recipients of statuses that were posted longer ago than age, and returns how many.
func (p *Pruner) PruneStories(ctx context.Context, age time.Duration, limit int) (int64, error) {
	n, err := database.RowsAffected(p.db.Exec(ctx, `DELETE FROM story_recipients WHERE (cliente, story, person) IN (
		SELECT cliente, story, person FROM story_recipients WHERE posted_at < $1::bigint ORDER BY posted_at LIMIT $2)`,
		database.Micros(time.Now().Add(-age)), limit))
	return n, p.db.WrapError(err)
}
