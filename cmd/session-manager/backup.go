package main

import (
	"context"
	"errors"
	"fmt"
)

type backupCmd struct {
	File string `arg:"" type:"path"`
	storeFlags
}

// Run backs up a SQLite store. For Postgres it fails and prints the pg_dump command to use, so that a nightly job can't
// appear to succeed without producing a backup.
func (c *backupCmd) Run(ctx context.Context, s streams) error {
	st, err := c.openInitialized(ctx)
	if err != nil {
		return err
	}
	defer st.Close()
	if st.DB.Kind() == "postgres" {
		command, err := st.Backups.DumpCommand(ctx, c.File)
		if err != nil {
			return err
		}
		return usageError{fmt.Errorf("no backup was made, because this command supports only SQLite. For Postgres, run %s", command)}
	}
	if err := st.Backups.Backup(ctx, c.File); err != nil {
		return fmt.Errorf("backup failed: %w", err)
	}
	_, err = fmt.Fprintf(s.out, "Saved the backup to %s. It contains the accounts' encryption keys, so keep it private.\n", c.File)
	return err
}

type acceptBackupCmd struct {
	storeFlags
	Yes bool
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
	id, err := st.Backups.AcceptBackup(ctx)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(s.out, "Cluster %s now uses this database. Its nodes start the accounts automatically.\n", id.UUID)
	return err
}
