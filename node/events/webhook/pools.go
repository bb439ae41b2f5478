package webhook

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
)

const (
	// maxStoreCalls limits the concurrent store calls of workers, so that a large backlog leaves the store responsive for
	// sessions.
	maxStoreCalls = 4
	// maxQueuedBytes limits the total size of the events queued in memory. Further events are read from the log when
	// needed.
	maxQueuedBytes = 8 << 20
	// maxDrains limits the response bodies that are drained concurrently. Further bodies are closed along with their connection.
	maxDrains = 64
	// maxTests limits the concurrent test events and challenges. Each one keeps an API request open, so the limit is well below the
	// number of such requests that a node serves.
	maxTests = 16
	// testWait is how long a test event or a challenge waits for a slot.
	testWait = time.Second
)

// pools holds the resources that all accounts of a node share.
type pools struct {
	calls       *fair.Pool // one unit per running worker, and thus per connection in use
	storeCalls  *fair.Pool
	queuedBytes *fair.Pool
	drains      *fair.Pool
	tests       *fair.Pool
}

func newPools(calls int) pools {
	return pools{
		calls: fair.NewPool(int64(calls)), storeCalls: fair.NewPool(maxStoreCalls), queuedBytes: fair.NewPool(maxQueuedBytes),
		drains: fair.NewPool(maxDrains), tests: fair.NewPool(maxTests),
	}
}

// holder returns whose share the work for a webhook counts against. A webhook for all accounts belongs to no tenant, and only its
// endpoint limits it. If its workers waited for the share of an account whose own webhooks hang, they would fill that limit, and the
// events of all other accounts would wait too.
func (h *hook) holder() fair.Holder { return fair.Holder{Account: h.Cliente} }

// holder returns whose share the account's queued events count against, whichever webhook they wait for.
func (q *AccountQueue) holder() fair.Holder { return fair.Holder{Account: int64(q.hold.Cliente())} }

// urlLane identifies a lane of all webhooks that have the same URL.
type urlLane struct {
	url  string
	lane lane
}

// urlPool limits the concurrent calls to a URL, so that a URL that hangs for the webhooks of many accounts leaves capacity for the
// others.
type urlPool struct {
	*fair.Pool
	workers int // workers that have a slot or wait for one; guarded by Dispatcher.mu
}

// joinURLPool returns the pool of a URL, and creates it if needed. The caller must hold mu, and call leaveURLPool later.
func (d *Dispatcher) joinURLPool(k urlLane) *fair.Pool {
	p := d.urlPools[k]
	if p == nil {
		size := d.maxCalls
		if k.lane == deferred {
			size = max(size/8, 1)
		}
		p = &urlPool{Pool: fair.NewPool(int64(size))}
		d.urlPools[k] = p
	}
	p.workers++
	return p.Pool
}

// leaveURLPool removes the pool of a URL after its last worker. The caller must hold mu.
func (d *Dispatcher) leaveURLPool(k urlLane) {
	p := d.urlPools[k]
	if p.workers--; p.workers == 0 {
		delete(d.urlPools, k)
	}
}

// withStoreSlot runs a call of the store once a slot is free.
func (w *worker) withStoreSlot(call func() error) error {
	if err := w.pools.storeCalls.Acquire(w.ctx, w.holder, 1); err != nil {
		return err
	}
	defer w.pools.storeCalls.Release(w.holder, 1)
	return call()
}

// acquireTestSlot reserves a slot for a test event or a challenge. The slot also counts against the API key that ctx carries. If
// none is free within testWait, the error is account.ErrTooManyTests.
func (d *Dispatcher) acquireTestSlot(ctx context.Context, h *hook) (release func(), err error) {
	holder := fair.Holder{Key: fair.HolderOf(ctx).Key, Account: h.Cliente}
	ctx, cancel := context.WithTimeoutCause(ctx, testWait, account.ErrTooManyTests)
	defer cancel()
	if err := d.pools.tests.Acquire(ctx, holder, 1); err != nil {
		return nil, err
	}
	return func() { d.pools.tests.Release(holder, 1) }, nil
}
