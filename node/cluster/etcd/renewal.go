package etcd

import (
	"context"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// renewals is the stream on which leases are renewed, one at a time. A new stream for each renewal would cost both
// sides several times as much, and etcd one bcrypt if authentication is on.
type renewals struct {
	mu     sync.Mutex // held by the renewal that uses the stream
	stream pb.Lease_LeaseKeepAliveClient
	cancel context.CancelFunc // nil: there is no stream
}

// keepAlive renews a lease once. It uses the shared stream, and falls back to a new one if that is busy or fails. It
// returns the lease's remaining seconds, or 0 if it has ended, and etcd's revision.
func (c *Client) keepAlive(ctx context.Context, k *call, id int64) (ttl, revision int64, err error) {
	if c.remote != nil && c.renewals.mu.TryLock() {
		response, err := c.renewals.renew(ctx, k, pb.NewLeaseClient(c.remote.ActiveConnection()), id)
		c.renewals.mu.Unlock()
		if err == nil || ctx.Err() != nil {
			return response.GetTTL(), response.GetHeader().GetRevision(), err
		}
	}
	r, err := c.kv.KeepAliveOnce(ctx, clientv3.LeaseID(id))
	if err != nil {
		return 0, 0, err
	}
	return r.TTL, r.GetRevision(), nil
}

// renew sends a renewal and waits for the response. Any error closes the stream, because a late response would be
// mistaken for that of the next renewal.
func (r *renewals) renew(ctx context.Context, k *call, lease pb.LeaseClient, id int64) (response *pb.LeaseKeepAliveResponse, err error) {
	if r.cancel == nil {
		streamCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
		defer context.AfterFunc(ctx, cancel)()
		if r.stream, err = lease.LeaseKeepAlive(streamCtx); err != nil {
			cancel()
			return nil, err
		}
		r.cancel = cancel
	} else {
		defer context.AfterFunc(ctx, r.cancel)()
	}
	defer func() {
		if err != nil || ctx.Err() != nil {
			r.cancel()
			r.cancel = nil
		}
	}()
	k.sent.Store(true)
	if err := r.stream.Send(&pb.LeaseKeepAliveRequest{ID: id}); err != nil {
		return nil, err
	}
	return r.stream.Recv()
}
