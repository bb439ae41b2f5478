package etcd

import (
	"context"
	"encoding/json"
	"fmt"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/ownership"
)

// Owner is the owner of an account.
type Owner struct {
	Process  ownership.Process
	Lease    int64
	Revision int64 // create revision of the key
}

// ownerRecord is the value of owners/<cliente>.
type ownerRecord struct {
	Node        string `json:"node"`
	Incarnation string `json:"incarnation"`
}

func (c *Client) ownerKey(cliente ownership.Cliente) string {
	return c.prefix + "owners/" + cliente.String()
}

// CreateOwner creates owners/<cliente> under the lease if it is absent, and returns its create revision. An existing
// key with the same lease and process counts as created.
//
// It returns ownership.ErrTaken if the key has another lease or process, and ErrLeaseGone if the lease has ended. After
// ownership.ErrUnknownOutcome the key may exist or may still appear, even after it was read back as absent; it is then
// a stray (rule 6). After any other error the key was not created.
func (c *Client) CreateOwner(ctx context.Context, cliente ownership.Cliente, lease int64, p ownership.Process) (int64, error) {
	value, err := json.Marshal(ownerRecord(p))
	if err != nil {
		return 0, err
	}
	ctx, call, done := c.begin(ctx)
	defer done()
	key := c.ownerKey(cliente)
	r, err := c.kv.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision(key), "=", 0)).
		Then(clientv3.OpPut(key, string(value), clientv3.WithLease(clientv3.LeaseID(lease)))).
		Else(clientv3.OpGet(key)).Commit()
	switch {
	case err != nil:
		return 0, call.outcome(err)
	case r.Succeeded:
		return r.Header.Revision, nil
	}
	existing, err := parseOwner(r.Responses[0].GetResponseRange().Kvs[0])
	switch {
	case err != nil:
		return 0, fmt.Errorf("%w: %w", ownership.ErrTaken, err)
	case existing.Lease == lease && existing.Process == p:
		return existing.Revision, nil
	}
	return 0, fmt.Errorf("%w: node %s", ownership.ErrTaken, existing.Process.Node)
}

// Owner reads owners/<cliente>.
func (c *Client) Owner(ctx context.Context, cliente ownership.Cliente) (Owner, bool, error) {
	ctx, call, done := c.begin(ctx)
	defer done()
	r, err := c.kv.Get(ctx, c.ownerKey(cliente))
	if err != nil || len(r.Kvs) == 0 {
		return Owner{}, false, call.failed(err)
	}
	o, err := parseOwner(r.Kvs[0])
	return o, err == nil, err
}

// OwnerRevision returns the create revision of owners/<cliente>, or 0 if it is absent, and whether the key is attached
// to the lease.
func (c *Client) OwnerRevision(ctx context.Context, cliente ownership.Cliente, lease int64) (revision int64, mine bool, err error) {
	owner, ok, err := c.Owner(ctx, cliente)
	if err != nil || !ok {
		return 0, false, err
	}
	return owner.Revision, owner.Lease == lease, nil
}

// parseOwner parses an ownership key.
func parseOwner(kv *mvccpb.KeyValue) (Owner, error) {
	var rec ownerRecord
	if err := json.Unmarshal(kv.Value, &rec); err != nil {
		return Owner{}, fmt.Errorf("etcd key %s: %w", kv.Key, err)
	}
	return Owner{Process: ownership.Process(rec), Lease: kv.Lease, Revision: kv.CreateRevision}, nil
}

// DeleteOwner deletes owners/<cliente> if it was created at revision. It returns nil if that key no longer exists,
// regardless of who deleted it. After ownership.ErrUnknownOutcome the key may still exist. After any other error this
// call did not delete it.
func (c *Client) DeleteOwner(ctx context.Context, cliente ownership.Cliente, revision int64) error {
	ctx, call, done := c.begin(ctx)
	defer done()
	key := c.ownerKey(cliente)
	_, err := c.kv.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision(key), "=", revision)).
		Then(clientv3.OpDelete(key)).Commit()
	return call.outcome(err)
}
