package etcd

import (
	"context"
	"fmt"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// revocationTTL is how long the record of a revocation is kept, far longer than any new owner needs it.
const revocationTTL = 60 * time.Second

func (c *Client) revocationKey(incarnation string) string { return c.prefix + "accused/" + incarnation }

// RevokePeerLease revokes the lease of a process that appears to have exited (rule 9). It first records the revocation,
// so that a new owner that hasn't seen the exit itself waits for the process to stop. It does nothing if the member's
// key is no longer attached to that lease.
func (c *Client) RevokePeerLease(ctx context.Context, m Member, by string) error {
	lease, _, err := c.Grant(ctx, revocationTTL)
	if err != nil {
		return fmt.Errorf("revoke lease of %s: %w", m.Name, err)
	}
	txnCtx, call, done := c.begin(ctx)
	defer done()
	r, err := c.kv.Txn(txnCtx).If(clientv3.Compare(clientv3.LeaseValue(c.memberKey(m.Name)), "=", m.Lease)).
		Then(clientv3.OpPut(c.revocationKey(m.Incarnation), by, clientv3.WithLease(clientv3.LeaseID(lease)))).Commit()
	if err != nil {
		return fmt.Errorf("revoke lease of %s: %w", m.Name, call.outcome(err))
	}
	if !r.Succeeded {
		return c.Revoke(ctx, lease) // the member's lease is already gone
	}
	if err := c.Revoke(ctx, m.Lease); err != nil {
		return fmt.Errorf("revoke lease of %s: %w", m.Name, err)
	}
	return nil
}

// WasRevoked reports whether a peer revoked the lease of that process within the last revocationTTL.
func (c *Client) WasRevoked(ctx context.Context, incarnation string) (bool, error) {
	ctx, call, done := c.begin(ctx)
	defer done()
	r, err := c.kv.Get(ctx, c.revocationKey(incarnation), clientv3.WithCountOnly())
	if err != nil {
		return false, call.failed(err)
	}
	return r.Count > 0, nil
}
