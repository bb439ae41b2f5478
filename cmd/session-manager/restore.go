package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/node/store/dump"
)

type acceptBackupCmd struct {
	keyedStoreFlags
	Hold       bool
	KeepOutbox bool
	Yes        bool
}

// Run lets the cluster use a store that was restored from a backup.
func (c *acceptBackupCmd) Run(ctx context.Context, s streams) error {
	if !c.Yes {
		return usageError{errors.New("accept-backup resets every account's encryption sessions with its contacts. " +
			"Check that the database was restored on purpose and that the nodes' --store is correct, then pass --yes")}
	}
	st, err := c.openInitialized(ctx)
	if err != nil {
		return err
	}
	defer st.Close()

	if err := st.Backups.CheckUnused(ctx); err != nil {
		return err
	}

	record, err := st.Identity.ReadIdentity(ctx)
	if err != nil {
		return err
	}
	due, err := st.Outbox.CountDue(ctx)
	if err != nil {
		return err
	}
	id, err := st.Backups.AcceptBackup(ctx, dump.AcceptOptions{Suspend: c.Hold, KeepOutbox: c.KeepOutbox})
	if err != nil {
		return err
	}

	next := "Its nodes start the accounts automatically."
	if c.Hold {
		next = "It is on hold: no account connects and no webhook is called until you run session-manager resume."
	}
	if at := record.Copy.At; (c.Hold || c.KeepOutbox) && !at.IsZero() {
		next += fmt.Sprintf("\nChanges after %s (%s ago) may be missing.", at.Format(time.RFC3339), time.Since(at).Round(time.Second))
	}
	if c.KeepOutbox {
		next += fmt.Sprintf("\nDue outbox items that stay queued: %d. Any that had left are repeated under the same message ID.", due)
	} else if due > 0 {
		next += fmt.Sprintf("\nDue outbox items that have failed, because they may have been sent: %d.", due)
	}
	_, err = fmt.Fprintf(s.out, "Cluster %s now uses this database. %s\n", id.UUID, next)
	return err
}

type resumeCmd struct {
	storeFlags
}

// Run ends the suspension that accept-backup --hold has stored.
func (c *resumeCmd) Run(ctx context.Context, s streams) error {
	st, err := c.openInitialized(ctx)
	if err != nil {
		return err
	}
	defer st.Close()

	wasSuspended, err := st.Backups.Resume(ctx)
	switch {
	case err != nil:
	case wasSuspended:
		_, err = fmt.Fprintln(s.out, "The hold has ended. Running nodes start the accounts within about 15 seconds.")
	default:
		_, err = fmt.Fprintln(s.out, "This database isn't on hold. Nothing was changed.")
	}
	return err
}
