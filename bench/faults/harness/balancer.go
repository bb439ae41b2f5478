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

// As deploy/haproxy.cfg has it: a node is looked at every 500 ms, leaves after two bad looks
// and comes back after one good.
const (
	PollInterval = 500 * time.Millisecond
	fall         = 2
)

// Balancer stands for the load balancer: requests go around the nodes whose /readyz is good, and
// one that could not be connected goes to the next.
type Balancer struct {
	client  atomic.Pointer[cluster.Client]
	bases   atomic.Pointer[[]string] // URLs of the nodes that client has
	next    atomic.Uint32            // of bases
	cluster *cluster.Cluster
	looks   sync.WaitGroup
	stop    context.CancelFunc

	mu    sync.Mutex // guards what follows
	state map[*cluster.Node]*health
}

type health struct {
	looked bool // a look is under way
	bad    int  // looks in a row
}

func balance(c *cluster.Cluster) *Balancer {
	ctx, stop := context.WithCancel(context.Background())
	b := &Balancer{cluster: c, stop: stop, state: make(map[*cluster.Node]*health)}
	b.store(urls(c.Nodes()))
	b.looks.Go(func() {
		tick := time.NewTicker(PollInterval)
		defer tick.Stop()
		for {
			b.look(ctx)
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
	b.looks.Wait()
}

// Client goes around the nodes that are good now.
func (b *Balancer) Client() *cluster.Client { return b.client.Load() }

// URLs returns the URLs of the nodes that are good now, another one first each time.
func (b *Balancer) URLs() []string {
	all := *b.bases.Load()
	first := int(b.next.Add(1)) % len(all)
	return slices.Concat(all[first:], all[:first])
}

// look asks all nodes at once; the next round does not wait for one that does not answer.
func (b *Balancer) look(ctx context.Context) {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, n := range b.cluster.Nodes() {
		h := b.state[n]
		if h == nil {
			h = &health{bad: fall} // not in before the first good look
			b.state[n] = h
		}
		if h.looked || n.URL() == "http://" {
			continue
		}
		h.looked = true
		b.looks.Go(func() {
			ok := IsReady(ctx, n.URL())
			b.mu.Lock()
			defer b.mu.Unlock()
			h.looked = false
			before := h.bad >= fall
			if h.bad++; ok {
				h.bad = 0
			}
			if before != (h.bad >= fall) {
				b.rebuildLocked()
			}
		})
	}
}

// rebuildLocked puts the good nodes in. While there is none it leaves those before: a balancer
// without servers would answer 503, and so do they.
func (b *Balancer) rebuildLocked() {
	var bases []string
	for _, n := range b.cluster.Nodes() {
		if h := b.state[n]; h != nil && h.bad < fall {
			bases = append(bases, n.URL())
		}
	}
	if len(bases) > 0 {
		b.store(bases)
	}
}

// looker has no connections that stand: a cut one would make every further look wait.
var looker = &http.Client{Timeout: PollInterval, Transport: &http.Transport{DisableKeepAlives: true}}

// IsReady reports whether the node at a base URL responds to /readyz with 200.
func IsReady(ctx context.Context, url string) bool {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url+"/readyz", nil)
	if err != nil {
		return false
	}
	resp, err := looker.Do(req)
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}
