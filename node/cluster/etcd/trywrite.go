package etcd

import (
	"context"
	"errors"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// TryWrite returns an error if etcd rejects writes until an operator acts. Leases are still renewed then, so a node wouldn't notice until
// an account must move. TryWrite changes nothing, because etcd also checks the branch of a transaction that it doesn't take.
func (c *Client) TryWrite(ctx context.Context) error {
	ctx, call, done := c.begin(ctx)
	defer done()

	_, err := c.kv.Txn(ctx).Else(clientv3.OpPut(c.prefix+"probe", "")).Commit()
	serverErr, _ := asServerError(err)
	for _, lasting := range []error{rpctypes.ErrNoSpace, rpctypes.ErrCorrupt, rpctypes.ErrPermissionDenied, rpctypes.ErrAuthFailed} {
		if errors.Is(serverErr, lasting) {
			return call.failed(err)
		}
	}
	return nil
}
