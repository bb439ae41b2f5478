package app

import (
	"context"
	"fmt"

	"session-manager/node/store/database"
	"session-manager/node/store/dump"
)

// resetIfCopied resets all Signal sessions if this single node starts on a copy of a running node's store. The original may have advanced
// its ratchets after the copy was made, and contacts can't read a message that is encrypted with a key that was used before.
func (a *app) resetIfCopied(ctx context.Context) error {
	check, err := a.store.Backups.CheckFile(ctx)
	if err != nil {
		return fmt.Errorf("check whether the database is a copy: %w", err)
	}
	switch check {
	case dump.Unverifiable:
		a.opts.Log.Warn("the database file's identity changed during a clean restart; "+
			"the node can't detect a copy of it until a clean restart finds the same file", "data", a.opts.Data)
	case dump.CopiedWhileRunning:
		if _, err := a.store.Backups.AcceptBackup(ctx, dump.AcceptOptions{Suspend: a.identity.isSuspended()}); err != nil {
			return fmt.Errorf("reset the Signal sessions of a copied database: %w", err)
		}
		a.opts.Log.Warn("the database is a copy that was made while the node was running; "+
			"its Signal sessions were reset so that no key is used twice, and accounts stay linked", "data", a.opts.Data)
		_, err = a.binding.Bind(ctx)
	}
	return err
}

// replaceLocalEtcd starts a new generation for a single node that has lost its data directory. If Postgres is on another timeline too, it
// was probably restored to a point in time, and without etcd's counter nothing else would show that.
func (a *app) replaceLocalEtcd(ctx context.Context) error {
	record, err := a.store.Identity.ReadIdentity(ctx)
	switch {
	case err != nil:
	case record.Recorded.Timeline != 0 && record.Recorded.Timeline != record.Current.Timeline:
		a.opts.Log.Warn("the database may have been restored; resetting its Signal sessions so that no key is used twice")
		_, err = a.store.Backups.AcceptBackup(ctx, dump.AcceptOptions{Suspend: record.Copy.Restore.Suspended})
	default:
		_, err = a.store.Identity.NewGeneration(ctx)
	}
	return err
}

// markCleanShutdown records that this single node has stopped, so that its store can be moved without a reset.
func (a *app) markCleanShutdown() error {
	ctx, cancel := context.WithTimeout(context.Background(), database.StatementTimeout)
	defer cancel()
	return a.store.Backups.MarkCleanShutdown(ctx)
}
