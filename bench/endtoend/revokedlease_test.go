package endtoend_test

import (
	"context"
	"testing"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
)

// The lease of a healthy node is revoked by mistake (rule 9), which deletes all its keys. The node finds out at its
// next renewal, and its successors delay their takeover until then, so an account never has two open sockets.
func TestRevokingHealthyNodesLeaseCausesNoOverlap(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 9, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	client, err := etcd.Open(etcd.Config{Endpoints: []string{f.Etcd[0].Endpoint()}, Prefix: "/session-manager/",
		Timing: ownership.DefaultTiming()})
	f.must(err)
	defer client.Close()
	for round := range 4 {
		victim := f.Nodes()[round%3]
		ctx := testCtx(t)
		m, ok, err := client.Member(ctx, victim.Name())
		f.must(err)
		if !ok {
			t.Fatalf("round %d: %s is not a member", round, victim.Name())
		}
		f.must(client.RevokePeerLease(ctx, m, "a test"))
		start := time.Now()
		f.must(testkit.Await(ctx, "a new lease for "+victim.Name(), func(ctx context.Context) (bool, string, error) {
			now, ok, err := client.Member(ctx, victim.Name())
			return ok && now.Lease != m.Lease, "none", err
		}))
		for _, c := range f.accounts {
			_, err := f.Client().WaitReady(ctx, c)
			f.must(err)
		}
		t.Logf("revoked the lease of %s: all READY after %v", victim.Name(), time.Since(start).Round(time.Millisecond))
		for _, c := range f.accounts {
			f.waitAcked(c, f.sendInbound(c, "after an accusation"))
		}
	}
	f.wantNoViolations(0)
}
