package dump

import (
	"context"
	"errors"
	"fmt"
)

// ErrInUse means that the store is live, so accepting it as a backup would only do harm.
var ErrInUse = errors.New("a running node uses this database, so nothing was changed. " +
	"Check --store or --data; if this is the restored copy, stop its nodes first")

// CheckUnused returns ErrInUse if a node may be running accounts from the store. It relies on locks and connections, because the rows of a
// fresh copy look alive. Nodes that wait for the backup to be accepted don't count, where they can be told apart.
func (b *Backups) CheckUnused(ctx context.Context) error {
	record, err := b.identity.ReadIdentity(ctx)
	if err != nil || record.Copy.Backup != "" { // no account starts while the store has a mark
		return err
	}

	if b.db.Pool.File != "" {
		others, err := b.db.OtherNodes(ctx)
		if len(others) > 0 {
			return ErrInUse
		}
		return err
	}

	processes, err := b.db.Pool.ConnectedProcesses(ctx)
	if err != nil {
		return b.db.WrapError(err)
	}
	for _, p := range processes {
		var isOwner bool
		err := b.db.QueryRow(ctx, "SELECT EXISTS (SELECT 1 FROM fences WHERE incarnation = $1)", p.Incarnation).Scan(&isOwner)
		if err != nil {
			return b.db.WrapError(err)
		}
		if isOwner && p.Incarnation != b.db.Process.Incarnation {
			return fmt.Errorf("%s: %w", p.Node, ErrInUse)
		}
	}
	return nil
}
