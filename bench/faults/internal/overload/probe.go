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

// probeEvery is the pause between two questions of a caller that the fault does not concern.
const probeEvery = 50 * time.Millisecond

// startProbe asks for the state of clientes, one after the other, as their callers do.
type probe struct {
	stop context.CancelFunc
	done sync.WaitGroup

	mu  sync.Mutex // guards now
	now *phase
}

// phase holds the answers to what was asked between two calls of since.
type phase struct {
	asked sync.WaitGroup

	mu     sync.Mutex // guards what follows until all are answered
	waits  []time.Duration
	failed int
}

// startProbe asks the nodes that client gives.
func startProbe(fx *harness.Fixture, of []ownership.Cliente, client func() *cluster.Client) *probe {
	ctx, stop := context.WithCancel(context.Background())
	p := &probe{stop: stop, now: &phase{}}
	p.done.Go(func() {
		for n := 0; testkit.Sleep(ctx, probeEvery) == nil; n++ {
			p.mu.Lock()
			in := p.now
			in.asked.Add(1)
			p.mu.Unlock()
			p.done.Go(func() {
				defer in.asked.Done()
				begun := time.Now()
				_, err := client().Status(context.WithoutCancel(ctx), of[n%len(of)])
				in.mu.Lock()
				defer in.mu.Unlock()
				in.waits = append(in.waits, time.Since(begun))
				if err != nil {
					in.failed++
				}
			})
		}
	})
	return p
}

// since returns how long the answers took to what was asked since the last call, and how many were none. It
// waits for those that are missing.
func (p *probe) since() (waits []time.Duration, failed int) {
	p.mu.Lock()
	past := p.now
	p.now = &phase{}
	p.mu.Unlock()
	past.asked.Wait()
	return past.waits, past.failed
}

func (p *probe) end() {
	p.stop()
	p.done.Wait()
}
