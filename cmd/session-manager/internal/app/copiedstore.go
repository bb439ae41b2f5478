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
		if _, err := a.store.Backups.AcceptBackup(ctx); err != nil {
			return fmt.Errorf("reset the Signal sessions of a copied database: %w", err)
		}
		a.opts.Log.Warn("the database is a copy that was made while the node was running; "+
			"its Signal sessions were reset so that no key is used twice, and accounts stay linked", "data", a.opts.Data)
		_, err = a.binding.Bind(ctx)
	}
	return err
}

// markCleanShutdown records that this single node has stopped, so that its store can be moved without a reset.
func (a *app) markCleanShutdown() error {
	ctx, cancel := context.WithTimeout(context.Background(), database.StatementTimeout)
	defer cancel()
	return a.store.Backups.MarkCleanShutdown(ctx)
}
