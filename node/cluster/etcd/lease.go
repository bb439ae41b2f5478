package etcd

import (
	"context"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// Grant requests a lease. ttl is rounded up to whole seconds, and etcd may grant a longer one. If the response is lost,
// the lease simply expires.
func (c *Client) Grant(ctx context.Context, ttl time.Duration) (id int64, granted time.Duration, err error) {
	ctx, call, done := c.begin(ctx)
	defer done()
	r, err := c.kv.Grant(ctx, int64((ttl+time.Second-1)/time.Second))
	if err != nil {
		return 0, 0, call.failed(err)
	}
	return int64(r.ID), time.Duration(r.TTL) * time.Second, nil
}

// Renew renews a lease once. It returns ErrLeaseGone if etcd has ended it. The caller takes the time before the call
// (see Lease.RecordRenewal), so an internal retry counts from the first attempt.
func (c *Client) Renew(ctx context.Context, id int64) (granted time.Duration, err error) {
	ctx, call, done := c.begin(ctx)
	defer done()
	start := time.Now()
	ttl, revision, err := c.keepAlive(ctx, call, id)
	switch {
	case err != nil:
		return 0, call.failed(err)
	case ttl <= 0:
		return 0, ErrLeaseGone
	}
	c.confirm(revision, start)
	return time.Duration(ttl) * time.Second, nil
}

// Revoke ends a lease and deletes its keys in one revision. It succeeds if the lease is already gone. After an error
// the lease may still exist, and Revoke may be retried.
func (c *Client) Revoke(ctx context.Context, id int64) error {
	ctx, call, done := c.begin(ctx)
	defer done()
	_, err := c.kv.Revoke(ctx, clientv3.LeaseID(id))
	if err = call.outcome(err); err == ErrLeaseGone {
		return nil
	}
	return err
}
