package endtoend_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// A node dies, and the only one left may not open enough files for all clientes of both. It takes over what it
// can hold, serves that, and lives; the rest is READY when the other node is back.
func TestFaultF9TheSurvivorLives(t *testing.T) {
	t.Parallel()
	w := begin(t, 70, cluster.Options{Nodes: 2, Store: cluster.Postgres, Place: func(name string) (cluster.Place, error) {
		if !strings.HasPrefix(name, "node") {
			return cluster.Place{}, nil
		}
		return cluster.Files(100), nil
	}})
	dead, alive := w.Nodes()[0], w.Nodes()[1]
	its, lost := w.ownedBy(alive), w.ownedBy(dead)
	dead.Kill()
	owned := func(ctx context.Context) int {
		info, err := alive.Client().ClusterInfo(ctx)
		if err != nil {
			return 0
		}
		for _, n := range info.Nodes {
			if n.Name == alive.Name() {
				return n.Owned
			}
		}
		return 0
	}
	w.must(testkit.Await(waitCtx(t), "a takeover", func(ctx context.Context) (bool, string, error) {
		n := owned(ctx)
		return n > len(its), fmt.Sprint(n, " owned"), nil
	}))
	// A request for an account without an owner makes the node try to take it over.
	for _, c := range lost {
		testwait.Eventually(t, "account "+c.String()+" to be READY or rejected", func() bool {
			_, body, err := w.told(alive, "GET", "/status", c)
			return err == nil && (strings.Contains(body, `"READY"`) || strings.Contains(body, "NODE_FULL"))
		})
	}
	n := 0
	testwait.Eventually(t, "it says how many it has", func() bool { n = owned(waitCtx(t)); return n > 0 })
	t.Logf("%d clientes on the node that died, %d on the other, which has %d now", len(lost), len(its), n)
	if !alive.Running() || n <= len(its) || n >= len(w.clientes) {
		t.Fatalf("running: %v, with %d of %d clientes", alive.Running(), n, len(w.clientes))
	}
	for _, c := range its {
		w.send(alive.Client(), c, "after")
		w.arrivedOnce(c, "after")
	}
	w.must(dead.Start(waitCtx(t)))
	ctx := testCtx(t)
	for _, c := range w.clientes {
		_, err := w.Client().WaitReady(ctx, c)
		w.must(err)
	}
	w.clean(0)
}
