package sessions

import (
	"cmp"
	"context"
	"fmt"
	"sync"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
	"session-manager/bench/testkit/workload"
	"session-manager/node/ownership"
)

// mix is the soak scenario's traffic: conversation turns, further texts, status requests and dropped sockets, each at a steady rate.
type mix struct {
	*testbed.Accounts
	o    Soak
	hook *receiver.Receiver
	load *workload.Load // records the replies and the further texts

	mu       sync.Mutex // guards the fields below while the mix runs
	statuses []float64  // latencies in ms
	drops    int
	err      error // first failure of a turn, a status request or a drop
}

func newMix(a *testbed.Accounts, hook *receiver.Receiver, o Soak) *mix {
	balancer := a.Client()
	return &mix{Accounts: a, o: o, hook: hook, load: workload.New(workload.Config{
		Accounts: testbed.AccountIDs(a.Count), Client: func() *cluster.Client { return balancer }, OutgoingEvery: workload.Every(o.Sends),
		Outgoing: func(c ownership.Cliente, n int) workload.Message {
			return workload.Message{Phone: a.Friends[(int(c)+n/a.Count)%len(a.Friends)], Text: fmt.Sprintf("mix-%s-%d", c, n)}
		},
	})}
}

// run generates traffic for d, and waits for the requests in flight.
func (m *mix) run(ctx context.Context, d time.Duration) error {
	pacing, cancel := context.WithTimeout(ctx, d)
	defer cancel()
	var requests sync.WaitGroup
	pace := func(perSecond int, do func(n int) error) {
		requests.Go(func() {
			workload.Pace(pacing, workload.Every(perSecond), func(n int) { requests.Go(func() { m.recordError(do(n)) }) })
		})
	}

	m.load.Start(ctx)
	if m.o.Letters > 0 {
		requests.Go(func() { m.recordError(m.ConverseThrough(ctx, m.hook, m.load, m.o.Letters, d, new(testbed.Samples))) })
	}
	pace(m.o.Statuses, m.status)
	pace(m.o.Drops, func(n int) error { return m.drop(ctx, n) })

	<-pacing.Done()
	m.load.Stop()
	requests.Wait()
	return cmp.Or(context.Cause(ctx), m.err)
}

func (m *mix) recordError(err error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.err = cmp.Or(m.err, err)
}

func (m *mix) status(n int) error {
	start := time.Now()
	if _, err := m.Clients[n%len(m.Clients)].State(ownership.Cliente(n%m.Count + 1)); err != nil {
		return err
	}
	latency := testbed.Millis(time.Since(start))
	m.mu.Lock()
	defer m.mu.Unlock()
	m.statuses = append(m.statuses, latency)
	return nil
}

func (m *mix) drop(ctx context.Context, n int) error {
	number := testbed.ProductNumber(ownership.Cliente(n*7%m.Count + 1))
	if err := m.Emulator.SetFault(ctx, fault.Fault{Kind: fault.Drop, Number: number}); err != nil {
		return err
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.drops++
	return nil
}
