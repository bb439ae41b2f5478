package nodes

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// alone makes a cluster of one node, without --etcd.
func alone(_ harness.Options, c *cluster.Options) error {
	c.Nodes, c.Embedded = 1, true
	return nil
}

// madeAnew ends the only node and removes its data directory, again and again: a container without a volume. Each time the node must come
// back by itself, with all accounts. It is stopped and killed in turn.
func madeAnew(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	node := fx.Nodes()[0]
	var returned []time.Duration
	for round := range fx.Opts.Rounds {
		if round%2 == 0 {
			node.Kill()
		} else if code, err := node.Terminate(ctx); err != nil || code != 0 {
			r.NoteAll("%s", []string{"the node did not end as ordered"})
		}
		if err := os.RemoveAll(filepath.Join(fx.Dir(), node.Name())); err != nil {
			return err
		}
		begun := time.Now()
		if err := node.Start(ctx); err != nil {
			return err
		}
		fx.AwaitReady(ctx, r)
		returned = append(returned, time.Since(begun))
		fx.Opts.Logf("round %d: back after %v", round+1, time.Since(begun).Round(time.Millisecond))
		if err := testkit.Sleep(ctx, 2*fx.Opts.WarmUp); err != nil { // callers get through what they could not send
			return err
		}
	}
	r.Record("times made anew", float64(len(returned)), "")
	r.RecordDurations("from the start to all READY", returned, 0, 0, harness.RecoveryTimeout)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}
