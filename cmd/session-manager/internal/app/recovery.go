package app

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"session-manager/node/ownership"
)

// localRecovery starts a new generation of the cluster when a node without --etcd finds that its data directory was
// lost, as when a container is recreated, or is an old copy. With an etcd server, rule 1 leaves that decision to an
// operator, because other nodes may still use the previous etcd. No other node can use a local etcd, so it is enough
// that none uses the store.
type localRecovery struct {
	others        func(ctx context.Context) ([]string, error) // names of other nodes that use the store
	newGeneration func(ctx context.Context) error
	wait          time.Duration // how long the store must have had no other users
	aloneSince    time.Time     // since when it has had none; zero if unknown
}

// tryNewGeneration handles a violation of rule 1. It returns nil once it has started a new generation, and until then
// the reason why it can't.
func (r *localRecovery) tryNewGeneration(ctx context.Context, bindErr error) error {
	if !errors.Is(bindErr, ownership.ErrWiped) && !errors.Is(bindErr, ownership.ErrRestored) {
		return bindErr
	}
	others, err := r.others(ctx)
	if err != nil || len(others) > 0 {
		r.aloneSince = time.Time{}
	} else if r.aloneSince.IsZero() {
		r.aloneSince = time.Now()
	}
	switch {
	case err != nil:
		return fmt.Errorf("check which nodes use the database: %w", err)
	case len(others) > 0:
		return fmt.Errorf("%s uses this database, and this node has no --etcd, so they cannot agree on owners: "+
			"give all nodes of a database the same --etcd, or stop the other node (%w)", strings.Join(others, ", "), bindErr)
	case time.Since(r.aloneSince) <= r.wait:
		return fmt.Errorf("the data directory was lost or is an old copy; this node continues once no other node has used the database for %v",
			r.wait)
	}
	r.aloneSince = time.Time{}
	return r.newGeneration(ctx)
}
