package main

import (
	"context"
	"errors"
	"fmt"
)

type backupCmd struct {
	File string `arg:"" type:"path" help:"New file for the backup."`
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
		return usageError{fmt.Errorf("nothing was backed up: the store is in Postgres, which has its own tool. Run %s", command)}
	}
	if err := st.Backups.Backup(ctx, c.File); err != nil {
		return fmt.Errorf("nothing was backed up: %w", err)
	}
	_, err = fmt.Fprintf(s.out, "%s is a backup of the credential store. It has the accounts' keys: keep it as safe as them\n", c.File)
	return err
}

type acceptBackupCmd struct {
	storeFlags
	Yes bool `help:"Confirm that the store was restored from a backup on purpose."`
}

// Run lets the cluster use a store that was restored from a backup.
func (c *acceptBackupCmd) Run(ctx context.Context, s streams) error {
	if !c.Yes {
		return usageError{errors.New("accept-backup: give --yes. Accounts lose their encryption sessions and begin new ones with " +
			"each contact. Do this after the store was restored from a backup, and when the nodes' --store is right")}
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
	_, err = fmt.Fprintf(s.out, "cluster %s uses this store from now on; its nodes start the accounts by themselves\n", id.UUID)
	return err
}
