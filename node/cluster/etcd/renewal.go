package etcd

import (
	"context"
	"sync"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// renewals is the stream on which leases are renewed, one after the other. A new stream for each renewal would cost both sides several
// times as much, and etcd one bcrypt if it has users.
type renewals struct {
	mu     sync.Mutex // held by the renewal that uses the stream
	stream pb.Lease_LeaseKeepAliveClient
	end    context.CancelFunc // nil: there is no stream
}

// keepAlive renews a lease once, on the stream if that is free and answers. It returns the seconds that the lease has left, 0 if it has
// ended, and etcd's revision.
func (c *Client) keepAlive(ctx context.Context, k *call, id int64) (ttl, revision int64, err error) {
	if c.remote != nil && c.renewals.mu.TryLock() {
		answer, err := c.renewals.ask(ctx, k, pb.NewLeaseClient(c.remote.ActiveConnection()), id)
		c.renewals.mu.Unlock()
		if err == nil || ctx.Err() != nil {
			return answer.GetTTL(), answer.GetHeader().GetRevision(), err
		}
	}
	r, err := c.kv.KeepAliveOnce(ctx, clientv3.LeaseID(id))
	if err != nil {
		return 0, 0, err
	}
	return r.TTL, r.GetRevision(), nil
}

// ask sends a renewal and waits for the answer. Any error ends the stream: a late answer would be taken for that of the next renewal.
func (r *renewals) ask(ctx context.Context, k *call, lease pb.LeaseClient, id int64) (answer *pb.LeaseKeepAliveResponse, err error) {
	if r.end == nil {
		life, end := context.WithCancel(context.WithoutCancel(ctx))
		defer context.AfterFunc(ctx, end)()
		if r.stream, err = lease.LeaseKeepAlive(life); err != nil {
			end()
			return nil, err
		}
		r.end = end
	} else {
		defer context.AfterFunc(ctx, r.end)()
	}
	defer func() {
		if err != nil || ctx.Err() != nil {
			r.end()
			r.end = nil
		}
	}()
	k.sent.Store(true)
	if err := r.stream.Send(&pb.LeaseKeepAliveRequest{ID: id}); err != nil {
		return nil, err
	}
	return r.stream.Recv()
}
