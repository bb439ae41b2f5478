package endtoend_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

// The Postgres primary dies and its standby is promoted. All sessions end and restart with tokens of a new generation.
// No acknowledged message is lost, and no account has to pair again.
func TestStoreFailoverLosesNoMessage(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 6, cluster.Options{Nodes: 3, Store: dedicatedPostgres})
	for _, c := range f.accounts {
		f.send(f.Client(), c, "before")
		f.waitAcked(c, f.sendInbound(c, "before"))
	}
	logins := f.logins(f.accounts)
	f.must(f.Store.Server.FailOver(waitCtx(t)))
	promoted := time.Now()
	for i, c := range f.accounts {
		id := f.sendInbound(c, "during")
		f.send(f.Client(), c, fmt.Sprintf("during %d", i))
		f.waitAcked(c, id)
	}
	for _, c := range f.accounts {
		f.must(testkit.Await(waitCtx(t), "an owner in the new generation", func(ctx context.Context) (bool, string, error) {
			o, err := f.Client().Owner(ctx, c)
			return err == nil && strings.HasPrefix(o.Epoch, "2."), o.Owner + " " + o.Epoch, nil
		}))
		_, err := f.Client().WaitReady(waitCtx(t), c)
		f.must(err)
	}
	t.Logf("all READY in the new generation %v after the promotion", time.Since(promoted).Round(time.Millisecond))
	for i, c := range f.accounts {
		f.send(f.Client(), c, "after")
		f.waitShownOnce(c, "before", fmt.Sprintf("during %d", i), "after")
		f.waitAcked(c, f.sendInbound(c, "after"))
		if number := cluster.NumberOf(c); f.logins(f.accounts)[number] == logins[number] {
			t.Errorf("account %s did not log in again", c)
		}
	}
	for _, n := range f.Nodes() {
		testwait.Eventually(t, n.Name()+" to log why its sessions ended", func() bool {
			return strings.Contains(n.Log(), "database failed over")
		})
	}
	f.wantNoViolations(0)
}
