package faults

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// alone makes a cluster of one node, without --etcd.
func alone(_ Options, c *cluster.Options) error {
	c.Nodes, c.Embedded = 1, true
	return nil
}

// madeAnew ends the only node and removes its data directory, again and again: a container without a volume. Each time the node must come
// back by itself, with all accounts. It is stopped and killed in turn.
func madeAnew(ctx context.Context, w *world, r *Result) error {
	l := w.startUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, w.o.WarmUp); err != nil {
		return err
	}
	node := w.Nodes()[0]
	var returned []time.Duration
	for round := range w.o.Rounds {
		if round%2 == 0 {
			node.Kill()
		} else if code, err := node.Terminate(ctx); err != nil || code != 0 {
			r.noteAll("%s", []string{"the node did not end as ordered"})
		}
		if err := os.RemoveAll(filepath.Join(w.Dir(), node.Name())); err != nil {
			return err
		}
		begun := time.Now()
		if err := node.Start(ctx); err != nil {
			return err
		}
		w.ready(ctx, r)
		returned = append(returned, time.Since(begun))
		w.o.say("round %d: back after %v", round+1, time.Since(begun).Round(time.Millisecond))
		if err := testkit.Sleep(ctx, 2*w.o.WarmUp); err != nil { // callers get through what they could not send
			return err
		}
	}
	r.tell("times made anew", float64(len(returned)), "")
	r.spread("from the start to all READY", returned, 0, 0, returnWait)
	return w.finish(ctx, r, l, -1, -1, 0)
}
