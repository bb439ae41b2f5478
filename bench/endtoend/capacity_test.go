package endtoend_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// A node dies, and the survivor's open-file limit is too low for all accounts. It takes over as many as it can and
// keeps serving. The rest become READY when the other node is back.
func TestSurvivorStaysWithinOpenFileLimit(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 70, cluster.Options{Nodes: 2, Store: cluster.Postgres, Place: func(name string) (cluster.Place, error) {
		if !strings.HasPrefix(name, "node") {
			return cluster.Place{}, nil
		}
		return cluster.WithFileLimit(100), nil
	}})
	dead, alive := f.Nodes()[0], f.Nodes()[1]
	owned, lost := f.ownedBy(alive), f.ownedBy(dead)
	dead.Kill()
	countOwned := func(ctx context.Context) int {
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
	f.must(testkit.Await(waitCtx(t), "a takeover", func(ctx context.Context) (bool, string, error) {
		n := countOwned(ctx)
		return n > len(owned), fmt.Sprint(n, " owned"), nil
	}))
	// A request for an account without an owner makes the node try to take it over.
	for _, c := range lost {
		testwait.Eventually(t, "account "+c.String()+" to be READY or rejected", func() bool {
			_, body, err := f.do(alive, "GET", "/status", c)
			return err == nil && (strings.Contains(body, `"READY"`) || strings.Contains(body, "NODE_FULL"))
		})
	}
	n := 0
	testwait.Eventually(t, "the number of owned accounts", func() bool { n = countOwned(waitCtx(t)); return n > 0 })
	t.Logf("the dead node had %d accounts; the survivor had %d and now has %d", len(lost), len(owned), n)
	if !alive.Running() || n <= len(owned) || n >= len(f.accounts) {
		t.Fatalf("survivor running: %v, with %d of %d accounts; want it to take over some but not all", alive.Running(), n, len(f.accounts))
	}
	for _, c := range owned {
		f.send(alive.Client(), c, "after")
		f.waitShownOnce(c, "after")
	}
	f.must(dead.Start(waitCtx(t)))
	ctx := testCtx(t)
	for _, c := range f.accounts {
		_, err := f.Client().WaitReady(ctx, c)
		f.must(err)
	}
	f.wantNoViolations(0)
}

// The last remaining node takes over accounts up to --max-sessions, and responds with NODE_FULL for the rest.
func TestNodeHonorsMaxSessions(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 4, cluster.Options{Nodes: 2, NodeArgs: []string{"--max-sessions", "3"}})
	f.Nodes()[0].Kill()
	last := f.Nodes()[1]
	testwait.Eventually(t, "three READY accounts and one rejected", func() bool {
		ready, rejected := 0, 0
		for _, c := range f.accounts {
			status, response, err := f.do(last, "GET", "/status", c)
			f.must(err)
			switch {
			case strings.Contains(response, `"READY"`):
				ready++
			case status == http.StatusServiceUnavailable && strings.Contains(response, "NODE_FULL"):
				rejected++
			}
		}
		return ready == 3 && rejected == 1
	})
}
