package etcd

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// ErrOtherSecret means that this node shares no secret with the cluster.
var ErrOtherSecret = errors.New("the cluster uses a different secret")

func (c *Client) agreedKey() string { return c.prefix + "secret/agreed" }

// FingerprintsKey returns the key that holds the fingerprints of the cluster's secrets.
func (c *Client) FingerprintsKey() string { return c.prefix + "secret/fingerprints" }

// AgreeSecret returns the cluster's shared secret, and stores proposal as that secret if there is none yet. After
// ownership.ErrUnknownOutcome it may be retried with any proposal.
func (c *Client) AgreeSecret(ctx context.Context, proposal string) (string, error) {
	ctx, call, done := c.begin(ctx)
	defer done()
	key := c.agreedKey()
	r, err := c.kv.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision(key), "=", 0)).
		Then(clientv3.OpPut(key, proposal)).Else(clientv3.OpGet(key)).Commit()
	switch {
	case err != nil:
		return "", call.outcome(err)
	case r.Succeeded:
		return proposal, nil
	}
	return string(r.Responses[0].GetResponseRange().Kvs[0].Value), nil
}

// CompareFingerprints compares the fingerprints of this node's secrets with those of the last node that called it, and
// stores its own for the next. If they have none in common, it writes nothing and returns ErrOtherSecret.
func (c *Client) CompareFingerprints(ctx context.Context, mine []string) error {
	value, err := json.Marshal(mine)
	if err != nil {
		return err
	}
	ctx, call, done := c.begin(ctx)
	defer done()
	key := c.FingerprintsKey()
	var revision int64 // at which the key was read; 0: absent
	for range maxWriteAttempts {
		r, err := c.kv.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", revision)).
			Then(clientv3.OpPut(key, string(value))).Else(clientv3.OpGet(key)).Commit()
		switch {
		case err != nil:
			return call.outcome(err)
		case r.Succeeded:
			return nil
		}
		kvs := r.Responses[0].GetResponseRange().Kvs
		if len(kvs) == 0 {
			revision = 0
			continue
		}
		var existing []string
		if err := json.Unmarshal(kvs[0].Value, &existing); err != nil {
			return fmt.Errorf("etcd key %s: %w", key, err)
		}
		if !slices.ContainsFunc(existing, func(s string) bool { return slices.Contains(mine, s) }) {
			return fmt.Errorf("%w: its fingerprint is %v, and this node's is %v", ErrOtherSecret, existing, mine)
		}
		if slices.Equal(existing, mine) {
			return nil
		}
		revision = kvs[0].ModRevision
	}
	return fmt.Errorf("etcd key %s changed %d times while it was written", key, maxWriteAttempts)
}
