package local

import (
	"context"
	"math/rand/v2"
	"sync"
	"time"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// minTTL is etcd's minimum, in seconds.
const minTTL = 2

// Grant creates a lease that expires after ttl seconds without a renewal, or after minTTL if that is longer.
func (a *Authority) Grant(ctx context.Context, ttl int64) (*clientv3.LeaseGrantResponse, error) {
	response := &clientv3.LeaseGrantResponse{TTL: max(ttl, minTTL)}
	err := a.change(ctx, func(d *draft) error {
		id := 1 + rand.Int64N(1<<62)
		for d.hasLease(id) {
			id++
		}
		d.leases[id] = response.TTL
		response.ID, response.ResponseHeader = clientv3.LeaseID(id), header(d.revision)
		return nil
	})
	if err != nil {
		return nil, rpctypes.Error(err)
	}
	return response, nil
}

// Revoke ends a lease and deletes its keys, all in one revision.
func (a *Authority) Revoke(ctx context.Context, id clientv3.LeaseID) (*clientv3.LeaseRevokeResponse, error) {
	response := &clientv3.LeaseRevokeResponse{}
	err := a.change(ctx, func(d *draft) error {
		if !d.hasLease(int64(id)) {
			return rpctypes.ErrGRPCLeaseNotFound
		}
		d.revoke(int64(id))
		response.Header = header(d.revision)
		return nil
	})
	if err != nil {
		return nil, rpctypes.Error(err)
	}
	return response, nil
}

// KeepAliveOnce renews a lease. It writes nothing, so a slow disk can't end a lease.
func (a *Authority) KeepAliveOnce(ctx context.Context, id clientv3.LeaseID) (*clientv3.LeaseKeepAliveResponse, error) {
	if a.ctx.Err() != nil {
		return nil, rpctypes.ErrStopped
	}
	ttl, gone := a.clock.renew(int64(id))
	if ttl > 0 {
		a.mu.RLock()
		defer a.mu.RUnlock()
		return &clientv3.LeaseKeepAliveResponse{ResponseHeader: header(a.state.revision), ID: id, TTL: ttl}, nil
	}
	select {
	case <-gone:
		return nil, rpctypes.ErrLeaseNotFound
	case <-ctx.Done():
		return nil, ctx.Err()
	case <-a.ctx.Done():
		return nil, rpctypes.ErrStopped
	}
}

// clock keeps the expiry of each lease.
type clock struct {
	mu     sync.Mutex // guards leases
	leases map[int64]*leaseExpiry
}

type leaseExpiry struct {
	ttl  int64 // in seconds
	end  time.Time
	gone chan struct{} // closed when the end of the lease is on disk
}

// start gives each stored lease a full TTL after a restart.
func (c *clock) start(leases map[int64]int64) {
	c.leases = make(map[int64]*leaseExpiry)
	c.update(leases)
}

// update adds new leases, and removes those with a TTL of 0.
func (c *clock) update(leases map[int64]int64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for id, ttl := range leases {
		if ttl > 0 {
			t := &leaseExpiry{ttl: ttl, gone: make(chan struct{})}
			t.renew()
			c.leases[id] = t
		} else if t := c.leases[id]; t != nil {
			close(t.gone)
			delete(c.leases, id)
		}
	}
}

func (e *leaseExpiry) renew() { e.end = time.Now().Add(time.Duration(e.ttl) * time.Second) }

var closed = func() chan struct{} {
	c := make(chan struct{})
	close(c)
	return c
}()

// renew returns the TTL of a renewed lease. For one that has ended it returns 0, and a channel that is closed once its keys are deleted.
func (c *clock) renew(id int64) (ttl int64, gone <-chan struct{}) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t := c.leases[id]
	if t == nil {
		return 0, closed
	}
	if !time.Now().Before(t.end) {
		return 0, t.gone
	}
	t.renew()
	return t.ttl, nil
}

// ended returns the leases that have expired and still have to be revoked.
func (c *clock) ended() []int64 {
	c.mu.Lock()
	defer c.mu.Unlock()
	var ended []int64
	for id, t := range c.leases {
		if !time.Now().Before(t.end) {
			ended = append(ended, id)
		}
	}
	return ended
}

// next returns the time until the next lease may end.
func (c *clock) next() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	next := time.Hour // if there are no leases
	for _, t := range c.leases {
		next = min(next, time.Until(t.end))
	}
	return max(next, 0)
}
