package seal

import (
	"context"
	"time"
)

// Nodes report to commands through the table key_holders rather than through etcd, because a command can't reach the embedded
// coordinator of a single node, and because a node may keep its accounts while it is cut off from etcd.

const (
	followInterval = 500 * time.Millisecond // how often a node reads the state
	reportInterval = 3 * time.Second        // how often it renews a report that hasn't changed
	// maxStateAge is how long a state may be used for new writes. After that, Begin reads it again.
	maxStateAge = 3 * time.Second
	// reportLifetime is how long a node counts as running after its last report. It exceeds the sum of reportInterval, maxStateAge and
	// database.StatementTimeout, after which a node that has lost the database can't write in a mode that it read before.
	reportLifetime = 15 * time.Second
)

// report is what a node tells commands about itself.
type report struct {
	masters string
	epoch   int64 // no write of an earlier epoch is in progress
}

// Follow applies changes of the store's mode, and reports to commands which mode and master keys this node uses. When ctx ends, it
// withdraws the report and returns, so the node must have stopped writing by then.
func (k *Keyring) Follow(ctx context.Context) {
	ticker := time.NewTicker(followInterval)
	defer ticker.Stop()
	_ = k.deleteOldReports(ctx) // if this fails, the next node that starts does it
	var last report
	var reportedAt time.Time
	for mode := k.State().Mode; ctx.Err() == nil; {
		attempt, cancel := context.WithTimeout(ctx, k.db.Timeout)
		state, err := k.Refresh(attempt)
		if err == nil && state.Mode != mode {
			k.db.Logger.Info("the database's encryption mode has changed", "from", mode, "to", state.Mode)
			mode = state.Mode
		}
		if next := k.currentReport(); err == nil && (next != last || time.Since(reportedAt) >= reportInterval) {
			if err = k.putReport(attempt, next); err == nil {
				last, reportedAt = next, time.Now()
			}
		}
		cancel()
		if err != nil && ctx.Err() == nil {
			k.db.LogFailure(0, err)
		}
		select {
		case <-ctx.Done():
		case <-ticker.C:
		}
	}
	// If this fails, the report expires.
	withdraw, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	_, _ = k.db.Exec(withdraw, "DELETE FROM key_holders WHERE node = $1 AND incarnation = $2", k.db.Process.Node, k.db.Process.Incarnation)
}

func (k *Keyring) currentReport() report {
	r := report{masters: JoinIDs(k.Masters().IDs())}
	k.mu.Lock()
	defer k.mu.Unlock()
	r.epoch = k.state.Epoch
	for epoch := range k.writes {
		r.epoch = min(r.epoch, epoch)
	}
	return r
}

func (k *Keyring) putReport(ctx context.Context, r report) error {
	_, err := k.db.Exec(ctx, `INSERT INTO key_holders (node, incarnation, masters, epoch, reported_at)
		VALUES ($1, $2, $3, $4, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint)
		ON CONFLICT (node) DO UPDATE SET incarnation = excluded.incarnation, masters = excluded.masters, epoch = excluded.epoch,
			reported_at = excluded.reported_at`, k.db.Process.Node, k.db.Process.Incarnation, r.masters, r.epoch)
	return err
}

// deleteOldReports deletes the reports of nodes that were killed more than a day ago and never came back.
func (k *Keyring) deleteOldReports(ctx context.Context) error {
	_, err := k.db.Exec(ctx, `DELETE FROM key_holders
		WHERE reported_at < (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint`, (24 * time.Hour).Microseconds())
	return err
}
