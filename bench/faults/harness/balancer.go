package harness

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"session-manager/bench/testkit/cluster"
)

// These match deploy/haproxy.cfg: a node is checked every 500 ms, removed after two failed checks, and restored after
// one success.
const (
	PollInterval    = 500 * time.Millisecond
	maxFailedChecks = 2
)

// Balancer simulates a load balancer. Requests rotate over the nodes whose /readyz succeeds, and move on to the next
// node if the connection fails.
type Balancer struct {
	client  atomic.Pointer[cluster.Client]
	bases   atomic.Pointer[[]string] // base URLs of the nodes that client uses
	next    atomic.Uint32            // index into bases
	cluster *cluster.Cluster
	checks  sync.WaitGroup
	stop    context.CancelFunc

	mu    sync.Mutex // guards the fields below
	state map[*cluster.Node]*health
}

type health struct {
	checking bool // a check is in flight
	failures int  // consecutive failed checks
}

func newBalancer(c *cluster.Cluster) *Balancer {
	ctx, stop := context.WithCancel(context.Background())
	b := &Balancer{cluster: c, stop: stop, state: make(map[*cluster.Node]*health)}
	b.store(urls(c.Nodes()))
	b.checks.Go(func() {
		tick := time.NewTicker(PollInterval)
		defer tick.Stop()
		for {
			b.checkAll(ctx)
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
			}
		}
	})
	return b
}

func urls(nodes []*cluster.Node) (all []string) {
	for _, n := range nodes {
		all = append(all, n.URL())
	}
	return all
}

func (b *Balancer) store(bases []string) {
	b.client.Store(cluster.NewClient(bases...))
	b.bases.Store(&bases)
}

func (b *Balancer) close() {
	b.stop()
	b.checks.Wait()
}

// Client returns a client that rotates over the currently healthy nodes.
func (b *Balancer) Client() *cluster.Client { return b.client.Load() }

// URLs returns the URLs of the currently healthy nodes, rotated by one on each call.
func (b *Balancer) URLs() []string {
	all := *b.bases.Load()
	first := int(b.next.Add(1)) % len(all)
	return slices.Concat(all[first:], all[:first])
}

// checkAll starts a health check of every node that has none in flight. It doesn't wait for the responses.
func (b *Balancer) checkAll(ctx context.Context) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, n := range b.cluster.Nodes() {
		h := b.state[n]
		if h == nil {
			h = &health{failures: maxFailedChecks} // excluded until the first successful check
			b.state[n] = h
		}
		if h.checking || n.URL() == "http://" {
			continue
		}
		h.checking = true
		b.checks.Go(func() {
			ok := IsReady(ctx, n.URL())
			b.mu.Lock()
			defer b.mu.Unlock()
			h.checking = false
			wasDown := h.failures >= maxFailedChecks
			if h.failures++; ok {
				h.failures = 0
			}
			if wasDown != (h.failures >= maxFailedChecks) {
				b.rebuildLocked()
			}
		})
	}
}

// rebuildLocked routes requests to the healthy nodes. If there are none, it keeps the previous set: those nodes respond
// with 503, as a balancer without servers would.
func (b *Balancer) rebuildLocked() {
	var bases []string
	for _, n := range b.cluster.Nodes() {
		if h := b.state[n]; h != nil && h.failures < maxFailedChecks {
			bases = append(bases, n.URL())
		}
	}
	if len(bases) > 0 {
		b.store(bases)
	}
}

// healthClient doesn't reuse connections, because one that was cut would stall every later check.
var healthClient = &http.Client{Timeout: PollInterval, Transport: &http.Transport{DisableKeepAlives: true}}

// IsReady reports whether the node at a base URL responds to /readyz with 200.
func IsReady(ctx context.Context, url string) bool {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/readyz", nil)
	if err != nil {
		return false
	}
	resp, err := healthClient.Do(req)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}
