package etcd

import (
	"context"
	"fmt"
	"strconv"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// counterKey holds the store's counter. It isn't part of the cluster record, which ReplaceCluster compares and replaces
// as a whole.
const counterKey = "store/counter"

// StoreCounter returns the store's counter as last written to etcd, and 0 if there is none.
func (c *Client) StoreCounter(ctx context.Context) (int64, error) {
	ctx, call, done := c.begin(ctx)
	defer done()
	r, err := c.kv.Get(ctx, c.prefix+counterKey)
	if err != nil {
		return 0, call.failed(err)
	}
	if len(r.Kvs) == 0 {
		return 0, nil
	}
	n, err := strconv.ParseInt(string(r.Kvs[0].Value), 10, 64)
	if err != nil {
		return 0, fmt.Errorf("etcd key %s%s: %w", c.prefix, counterKey, err)
	}
	return n, nil
}

// PutStoreCounter replaces the counter old with value. If the counter is no longer old, another node has written it,
// and nothing changes.
func (c *Client) PutStoreCounter(ctx context.Context, old, value int64) error {
	ctx, call, done := c.begin(ctx)
	defer done()
	key := c.prefix + counterKey
	unchanged := clientv3.Compare(clientv3.Value(key), "=", strconv.FormatInt(old, 10))
	if old == 0 {
		unchanged = clientv3.Compare(clientv3.CreateRevision(key), "=", 0)
	}
	if _, err := c.kv.Txn(ctx).If(unchanged).Then(clientv3.OpPut(key, strconv.FormatInt(value, 10))).Commit(); err != nil {
		return call.outcome(err)
	}
	return nil
}
