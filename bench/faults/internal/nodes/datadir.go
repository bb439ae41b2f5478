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

// singleNode configures a cluster of one node without --etcd.
func singleNode(_ harness.Options, c *cluster.Options) error {
	c.Nodes, c.Embedded = 1, true
	return nil
}

// dataDirLost repeatedly ends the only node and removes its data directory, as happens to a container without a volume.
// It alternates between SIGKILL and SIGTERM. Each time, the node must recover all accounts without intervention.
func dataDirLost(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.WarmUp); err != nil {
		return err
	}
	node := fx.Nodes()[0]
	var recoveries []time.Duration
	for round := range fx.Opts.Rounds {
		if round%2 == 0 {
			node.Kill()
		} else if code, err := node.Terminate(ctx); err != nil || code != 0 {
			r.NoteAll("%s", []string{"the node did not exit cleanly on SIGTERM"})
		}
		if err := os.RemoveAll(filepath.Join(fx.Dir(), node.Name())); err != nil {
			return err
		}
		start := time.Now()
		if err := node.Start(ctx); err != nil {
			return err
		}
		fx.AwaitReady(ctx, r)
		recoveries = append(recoveries, time.Since(start))
		fx.Opts.Logf("round %d: back after %v", round+1, time.Since(start).Round(time.Millisecond))
		if err := testkit.Sleep(ctx, 2*fx.Opts.WarmUp); err != nil { // let clients finish their retries
			return err
		}
	}
	r.Record("data directory losses", float64(len(recoveries)), "")
	r.RecordDurations("time until all accounts are READY", recoveries, 0, 0, harness.RecoveryTimeout)
	return fx.Finish(ctx, r, l, -1, -1, 0)
}
