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

// The primary dies and its standby is promoted, under load. All sessions end, and come back under
// tokens of a new generation; nothing that was acknowledged is lost, and nobody needs a QR.
func TestStoreFailover(t *testing.T) {
	t.Parallel()
	w := begin(t, 6, cluster.Options{Nodes: 3, Store: dedicatedPostgres})
	for _, c := range w.clientes {
		w.send(w.Client(), c, "before")
		w.took(c, w.write(c, "before"))
	}
	logins := w.logins(w.clientes)
	w.must(w.Store.Server.FailOver(waitCtx(t)))
	promoted := time.Now()
	for i, c := range w.clientes {
		id := w.write(c, "during")
		w.send(w.Client(), c, fmt.Sprintf("during %d", i))
		w.took(c, id)
	}
	for _, c := range w.clientes {
		w.must(testkit.Await(waitCtx(t), "an owner of the new generation", func(ctx context.Context) (bool, string, error) {
			o, err := w.Client().Owner(ctx, c)
			return err == nil && strings.HasPrefix(o.Epoch, "2."), o.Owner + " " + o.Epoch, nil
		}))
		_, err := w.Client().WaitReady(waitCtx(t), c)
		w.must(err)
	}
	t.Logf("all READY in the new generation %v after the promotion", time.Since(promoted).Round(time.Millisecond))
	for i, c := range w.clientes {
		w.send(w.Client(), c, "after")
		w.arrivedOnce(c, "before", fmt.Sprintf("during %d", i), "after")
		w.took(c, w.write(c, "after"))
		if number := cluster.NumberOf(c); w.logins(w.clientes)[number] == logins[number] {
			t.Errorf("cliente %s has not logged in anew", c)
		}
	}
	for _, n := range w.Nodes() {
		testwait.Eventually(t, n.Name()+" says why its sessions have ended", func() bool {
			return strings.Contains(n.Log(), "credential store failed over")
		})
	}
	w.clean(0)
}
