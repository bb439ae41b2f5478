package main

import (
	"context"
	"errors"
	"fmt"
)

type newGenerationCmd struct {
	storeFlags
	Yes bool
}

// Run starts a new generation of the cluster. After etcd is wiped or restored, its fencing tokens restart below those
// already issued; the tokens of a new generation are higher than all earlier ones. The store's current database becomes
// the cluster's database.
func (c *newGenerationCmd) Run(ctx context.Context, s streams) error {
	if !c.Yes {
		return usageError{errors.New("new-generation briefly disconnects all accounts. " +
			"Check that the nodes ask for it and that their --etcd and --store are correct, then pass --yes")}
	}
	st, err := c.openInitialized(ctx)
	if err != nil {
		return err
	}
	defer st.Close()

	id, wasReset, err := st.Backups.NewGeneration(ctx)
	if err != nil {
		return err
	}

	if wasReset {
		fmt.Fprintln(s.out, "The database has failed over, moved or been restored, so the encryption sessions were reset. Accounts stay linked.")
		fmt.Fprintln(s.out, "If it was restored from a backup, stop the nodes now and run session-manager accept-backup.")
	}
	_, err = fmt.Fprintf(s.out, "Cluster %s is in generation %d. Its nodes resume automatically.\n", id.UUID, id.Generation)
	return err
}
