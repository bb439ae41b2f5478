package local

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/storage/wal"

	"session-manager/node/cluster/etcd/etcdtest"
)

// childHistory makes this test binary run an embedded etcd and change keys and leases at random until it is killed. It
// prints a line for each change.
const childHistory = "LONE_TEST_HISTORY"

func makeHistory(dir string) error {
	wal.SegmentSizeBytes = 8 << 10 // so the log has many files
	ctx := context.Background()
	s, err := etcdtest.Start(ctx, dir, func(c *embed.Config) {
		c.SnapshotCount = 1 + rand.Uint64N(1000)
		if rand.IntN(2) == 0 {
			c.BackendBatchInterval = time.Hour // the database is written with snapshots only
		}
	})
	if err != nil {
		return err
	}
	c, err := connect(s)
	if err != nil {
		return err
	}
	h := &randomWriter{Client: c, leases: []int64{0, 404}} // no lease, and one that was never granted
	failed := make(chan error)
	for range 4 {
		go func() {
			for {
				err := h.change(ctx)
				if _, rejected := errors.AsType[rpctypes.EtcdError](rpctypes.Error(err)); err != nil && !rejected {
					failed <- err
				}
				fmt.Println("change", 0, 0)
			}
		}()
	}
	return <-failed
}

type randomWriter struct {
	*clientv3.Client
	mu     sync.Mutex
	leases []int64
}

func (h *randomWriter) lease() int64 {
	h.mu.Lock()
	defer h.mu.Unlock()
	return h.leases[rand.IntN(len(h.leases))]
}

func someKey() string { return fmt.Sprintf("%c%d", 'a'+rand.IntN(3), rand.IntN(10)) }

func (h *randomWriter) change(ctx context.Context) error {
	switch rand.IntN(12) {
	case 0, 1:
		id := h.lease()
		if id == 0 || rand.IntN(4) > 0 { // otherwise the lease exists, or has existed
			id = 1 + rand.Int64N(1<<62)
		}
		_, err := pb.NewLeaseClient(h.ActiveConnection()).LeaseGrant(ctx, &pb.LeaseGrantRequest{ID: id, TTL: 3600 + rand.Int64N(3600)})
		if err == nil {
			h.mu.Lock()
			h.leases = append(h.leases, id)
			h.mu.Unlock()
		}
		return err
	case 2:
		_, err := h.Revoke(ctx, clientv3.LeaseID(h.lease()))
		return err
	case 3:
		_, err := h.Delete(ctx, string(rune('a'+rand.IntN(4))), clientv3.WithPrefix())
		return err
	case 4:
		r, err := h.Get(ctx, "a")
		if err == nil {
			_, err = h.Compact(ctx, r.Header.Revision-rand.Int64N(20))
		}
		return err
	case 5, 6, 7:
		_, err := h.Txn(ctx).If(h.comparison(ctx)).Then(h.operations()...).Else(h.operations()...).Commit()
		return err
	case 8:
		_, err := h.Do(ctx, clientv3.OpDelete(someKey()))
		return err
	}
	_, err := h.Put(ctx, someKey(), someKey(), clientv3.WithLease(clientv3.LeaseID(h.lease())))
	return err
}

// comparison returns a comparison that is sometimes true.
func (h *randomWriter) comparison(ctx context.Context) clientv3.Cmp {
	key := someKey()
	now := &clientv3.GetResponse{}
	if r, err := h.Get(ctx, key); err == nil {
		now = r
	}
	sign := []string{"=", "!=", "<", ">"}[rand.IntN(4)]
	if len(now.Kvs) == 0 {
		return clientv3.Compare(clientv3.CreateRevision(key), sign, 0)
	}
	kv := now.Kvs[0]
	return []clientv3.Cmp{
		clientv3.Compare(clientv3.CreateRevision(key), sign, kv.CreateRevision),
		clientv3.Compare(clientv3.ModRevision(key), sign, kv.ModRevision),
		clientv3.Compare(clientv3.Version(key), sign, kv.Version),
		clientv3.Compare(clientv3.Value(key), sign, string(kv.Value)),
		clientv3.Compare(clientv3.LeaseValue(key), sign, kv.Lease),
	}[rand.IntN(5)]
}

func (h *randomWriter) operations() []clientv3.Op {
	var all []clientv3.Op
	for _, i := range rand.Perm(10)[:rand.IntN(4)] { // etcd accepts each key only once
		key := fmt.Sprintf("b%d", i)
		all = append(all, []clientv3.Op{
			clientv3.OpGet(key), clientv3.OpDelete(key), clientv3.OpPut(key, "", clientv3.WithLease(clientv3.LeaseID(h.lease()))),
		}[rand.IntN(3)])
	}
	return all
}
