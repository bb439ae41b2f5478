package main

import (
	"context"
	"errors"
	"fmt"
)

type newGenerationCmd struct {
	storeFlags
	Yes bool `help:"All sessions stop for a moment and start again: say that this is meant."`
}

// Run starts a new generation of the cluster. After etcd is wiped or restored, its fencing tokens restart below those
// already issued; the tokens of a new generation are higher than all earlier ones. The store's current database becomes
// the cluster's database.
func (c *newGenerationCmd) Run(ctx context.Context, s streams) error {
	if !c.Yes {
		return usageError{errors.New("new-generation: give --yes. All sessions stop for a moment and start again. " +
			"Do this when nodes ask for it, and their --etcd and --store are right")}
	}
	st, err := c.open(ctx)
	if err != nil {
		return err
	}
	defer st.Close()
	id, err := st.Identity.NewGeneration(ctx)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintf(s.out, "cluster %s is in generation %d; its nodes go on by themselves\n", id.UUID, id.Generation)
	return err
}
