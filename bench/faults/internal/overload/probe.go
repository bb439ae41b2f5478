package overload

import (
	"context"
	"sync"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

// probeInterval is the time between two requests of a probe.
const probeInterval = 50 * time.Millisecond

// probe polls the status of accounts in turn, acting as a client that isn't part of the flood.
type probe struct {
	stop context.CancelFunc
	done sync.WaitGroup

	mu      sync.Mutex // guards current
	current *phase
}

// phase holds the outcomes of the requests started between two calls of collect.
type phase struct {
	pending sync.WaitGroup

	mu     sync.Mutex // guards the fields below until all requests have completed
	waits  []time.Duration
	failed int
}

// startProbe starts polling the accounts through the nodes that client returns.
func startProbe(fx *harness.Fixture, accounts []ownership.Cliente, client func() *cluster.Client) *probe {
	ctx, stop := context.WithCancel(context.Background())
	p := &probe{stop: stop, current: &phase{}}
	p.done.Go(func() {
		for n := 0; testkit.Sleep(ctx, probeInterval) == nil; n++ {
			p.mu.Lock()
			ph := p.current
			ph.pending.Add(1)
			p.mu.Unlock()
			p.done.Go(func() {
				defer ph.pending.Done()
				start := time.Now()
				_, err := client().Status(context.WithoutCancel(ctx), accounts[n%len(accounts)])
				ph.mu.Lock()
				defer ph.mu.Unlock()
				ph.waits = append(ph.waits, time.Since(start))
				if err != nil {
					ph.failed++
				}
			})
		}
	})
	return p
}

// collect waits for the requests started since the previous call, and returns their latencies and the number that
// failed.
func (p *probe) collect() (waits []time.Duration, failed int) {
	p.mu.Lock()
	past := p.current
	p.current = &phase{}
	p.mu.Unlock()
	past.pending.Wait()
	return past.waits, past.failed
}

func (p *probe) close() {
	p.stop()
	p.done.Wait()
}
