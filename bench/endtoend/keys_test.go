package endtoend_test

import (
	"io"
	"net/http"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// beginWithKeys starts a cluster that wants keys, and returns an operator's.
func beginWithKeys(t *testing.T, nodes int) (w *world, key string) {
	t.Helper()
	dir, bin := t.TempDir(), built.Dir(t)
	file := filepath.Join(dir, "keys")
	operator, err := exec.Command(filepath.Join(bin, "session-manager"),
		"keys", "make", "--file", file, "--name", "ops", "--clientes", "*,operator").Output()
	if err != nil {
		t.Fatal(err)
	}
	c := startPrivate(t, cluster.Options{Nodes: nodes, FewPrekeys: true, NodeArgs: []string{"--api-keys-file", file}})
	return &world{Cluster: c, t: t}, strings.TrimSpace(string(operator))
}

// A tenant's key works at every node, for what it is for, and at none once it is revoked: open streams end too.
// So it is while etcd is away.
func TestAKeyIsRevokedEverywhere(t *testing.T) {
	t.Parallel()
	w, operator := beginWithKeys(t, 3)
	ops := w.Client()
	ops.APIKey = operator
	const cliente = ownership.Cliente(51)
	_, err := cluster.Pair(waitCtx(t), ops, w.Emulator, cliente, cluster.NumberOf(cliente))
	w.must(err)

	for _, isAway := range []bool{false, true} {
		if isAway {
			for _, e := range w.Etcd {
				w.must(e.Pause())
				defer e.Resume()
			}
		}
		key, err := ops.MakeKey(waitCtx(t), "shop", "51", "read")
		w.must(err)
		var streams sync.WaitGroup
		var ended [3]time.Time
		for i, n := range w.Nodes() {
			tenant := n.Client()
			tenant.APIKey = key
			testwait.Eventually(t, "the key is known", func() bool { _, err := tenant.Status(waitCtx(t), cliente); return err == nil })
			if _, err := tenant.Status(waitCtx(t), 52); !refusedWith(err, http.StatusForbidden) {
				t.Errorf("%s, another cliente: %v", n.Name(), err)
			}
			if err := tenant.Order(waitCtx(t), "POST", "/session/stop", cliente); !refusedWith(err, http.StatusForbidden) {
				t.Errorf("%s, an order: %v", n.Name(), err)
			}
			request, err := http.NewRequestWithContext(waitCtx(t), "GET", n.URL()+"/events", nil)
			w.must(err)
			request.Header.Set("X-Cliente-Id", cliente.String())
			request.Header.Set("X-API-Key", key)
			answer, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
			w.must(err)
			streams.Go(func() {
				defer answer.Body.Close()
				_, _ = io.Copy(io.Discard, answer.Body)
				ended[i] = time.Now()
			})
		}
		begun := time.Now()
		w.must(ops.Order(waitCtx(t), "DELETE", "/keys/shop", 0))
		for _, n := range w.Nodes() {
			tenant := n.Client()
			tenant.APIKey = key
			testwait.Eventually(t, "the key is refused", func() bool {
				_, err := tenant.Status(waitCtx(t), cliente)
				return refusedWith(err, http.StatusUnauthorized)
			})
		}
		all := time.Since(begun)
		streams.Wait()
		last := time.Duration(0)
		for _, at := range ended {
			last = max(last, at.Sub(begun))
		}
		t.Logf("etcd away: %v; refused by all nodes after %v, the last stream ended after %v",
			isAway, all.Round(time.Millisecond), last.Round(time.Millisecond))
	}
}

func refusedWith(err error, status int) bool {
	refused, ok := err.(*cluster.Refusal)
	return ok && refused.Status == status
}
