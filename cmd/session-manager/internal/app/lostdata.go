package app

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"session-manager/node/ownership"
)

// ownEtcd begins a new generation of the cluster if a node without --etcd has lost its keys: its directory was lost, as when
// a container is recreated, or is an old copy. With an etcd, rule 1 leaves that to an operator, because other nodes may still
// use the one that was there. Here no other node can, so it is enough that none uses the store.
type ownEtcd struct {
	others        func(ctx context.Context) ([]string, error) // names of other nodes that use the store
	newGeneration func(ctx context.Context) error
	wait          time.Duration // for which there must have been none
	alone         time.Time     // since when there has been none; zero if unknown
}

// replace handles an error of rule 1. It returns nil once there is a new generation, and until then why not.
func (e *ownEtcd) replace(ctx context.Context, refused error) error {
	if !errors.Is(refused, ownership.ErrWiped) && !errors.Is(refused, ownership.ErrRestored) {
		return refused
	}
	others, err := e.others(ctx)
	if err != nil || len(others) > 0 {
		e.alone = time.Time{}
	} else if e.alone.IsZero() {
		e.alone = time.Now()
	}
	switch {
	case err != nil:
		return fmt.Errorf("see who uses the credential store: %w", err)
	case len(others) > 0:
		return fmt.Errorf("%s uses this credential store, and this node has no --etcd, so that they can't agree on owners: "+
			"give all nodes of a store the same --etcd, or stop the other one (%w)", strings.Join(others, ", "), refused)
	case time.Since(e.alone) <= e.wait:
		return fmt.Errorf("the data directory was lost or is an old copy: this node goes on when no other has used the credential store for %v",
			e.wait)
	}
	e.alone = time.Time{}
	return e.newGeneration(ctx)
}
