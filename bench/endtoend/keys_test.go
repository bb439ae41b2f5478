package endtoend_test

import (
	"io"
	"net/http"
	"sync"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// A tenant's key works at every node, within its scope. Revoking it takes effect everywhere and ends open streams, even
// while etcd is unavailable.
func TestKeyIsRevokedEverywhere(t *testing.T) {
	t.Parallel()
	f, operator := startClusterWithKeys(t, 3)
	ops := f.Client()
	ops.APIKey = operator
	const cliente = ownership.Cliente(51)
	_, err := cluster.Pair(waitCtx(t), ops, f.Emulator, cliente, cluster.NumberOf(cliente))
	f.must(err)

	for _, etcdPaused := range []bool{false, true} {
		if etcdPaused {
			for _, e := range f.Etcd {
				f.must(e.Pause())
				defer e.Resume()
			}
		}
		key, err := ops.CreateKey(waitCtx(t), "shop", "51", "read")
		f.must(err)
		var streams sync.WaitGroup
		var ended [3]time.Time
		for i, n := range f.Nodes() {
			tenant := n.Client()
			tenant.APIKey = key
			testwait.Eventually(t, "the node to accept the key", func() bool { _, err := tenant.Status(waitCtx(t), cliente); return err == nil })
			if _, err := tenant.Status(waitCtx(t), 52); !hasStatus(err, http.StatusForbidden) {
				t.Errorf("%s, another account: got %v, want 403", n.Name(), err)
			}
			if err := tenant.Command(waitCtx(t), "POST", "/session/stop", cliente); !hasStatus(err, http.StatusForbidden) {
				t.Errorf("%s, a command: got %v, want 403", n.Name(), err)
			}
			request, err := http.NewRequestWithContext(waitCtx(t), "GET", n.URL()+"/events", nil)
			f.must(err)
			request.Header.Set("X-Cliente-Id", cliente.String())
			request.Header.Set("X-API-Key", key)
			response, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(request)
			f.must(err)
			streams.Go(func() {
				defer response.Body.Close()
				_, _ = io.Copy(io.Discard, response.Body)
				ended[i] = time.Now()
			})
		}
		start := time.Now()
		f.must(ops.Command(waitCtx(t), "DELETE", "/keys/shop", 0))
		for _, n := range f.Nodes() {
			tenant := n.Client()
			tenant.APIKey = key
			testwait.Eventually(t, "the node to reject the key", func() bool {
				_, err := tenant.Status(waitCtx(t), cliente)
				return hasStatus(err, http.StatusUnauthorized)
			})
		}
		all := time.Since(start)
		streams.Wait()
		last := time.Duration(0)
		for _, end := range ended {
			last = max(last, end.Sub(start))
		}
		t.Logf("etcd paused: %v; all nodes rejected the key after %v, and the last stream ended after %v",
			etcdPaused, all.Round(time.Millisecond), last.Round(time.Millisecond))
	}
}

func hasStatus(err error, status int) bool {
	apiErr, ok := err.(*cluster.APIError)
	return ok && apiErr.Status == status
}
