package etcd

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"strings"

	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/ownership"
)

// Member is a node's record, the value of nodes/<name>.
type Member struct {
	Name        string `json:"name"`
	Incarnation string `json:"incarnation"`
	Address     string `json:"peer"`    // address of the peer port
	Gossip      string `json:"gossip"`  // gossip address
	Public      string `json:"public"`  // address of the public API
	Lease       int64  `json:"lease"`   // taken from the key, not from its value
	State       string `json:"state"`   // ready, full, resting, cutoff, draining, drained
	Wire        int    `json:"wire"`    // version of the peer protocol (peer.Wire)
	Version     int    `json:"version"` // compatibility version (migrations.Version)

	Release       string `json:"release,omitempty"` // the program's version, which 1.0 doesn't publish
	KeepsRollback bool   `json:"keep_rollback,omitempty"`
	PID           int    `json:"pid,omitempty"` // only if the console controls an emulator

	PeerTLS PeerTLS `json:"peer_tls,omitempty"` // "": unknown
	PeerCAs string  `json:"peer_cas,omitempty"` // fingerprints of the trusted CAs, separated by spaces

	Flags    map[string]string `json:"flags,omitempty"`    // the policy flags, which should be the same on all nodes, by name without "--"
	Capacity int               `json:"capacity,omitempty"` // about how many accounts the node can hold; 0: unknown

	Health
}

// The values of Member.State.
const (
	StateReady    = "ready"
	StateFull     = "full"     // serves its accounts and takes no more
	StateResting  = "resting"  // is unstable or hasn't been reached (rule 8), or is barred by rule 1 or a TLS mismatch
	StateCutOff   = "cutoff"   // lacks something that other nodes have, and releases its accounts (rule 8)
	StateDraining = "draining" // shutting down
	StateDrained  = "drained"  // drained by an operator: has no accounts, or is releasing them
)

// Equal reports whether two records are the same.
func (m Member) Equal(other Member) bool { return reflect.DeepEqual(m, other) }

// maxWriteAttempts limits the compare-and-set attempts on a key that changes concurrently. Only this process writes its
// own key, so even one conflict is rare.
const maxWriteAttempts = 3

func (c *Client) memberKey(name string) string { return c.prefix + "nodes/" + name }

// PutMember writes nodes/<m.Name> under m.Lease if the key is absent or belongs to this process.
//
// It returns ErrNameTaken if the key belongs to another process, and ErrLeaseGone if m.Lease has ended. After
// ownership.ErrUnknownOutcome the key may have been written, and PutMember may be retried.
func (c *Client) PutMember(ctx context.Context, m Member) error {
	value, err := json.Marshal(m)
	if err != nil {
		return err
	}
	ctx, call, done := c.begin(ctx)
	defer done()
	key := c.memberKey(m.Name)
	put := clientv3.OpPut(key, string(value), clientv3.WithLease(clientv3.LeaseID(m.Lease)))
	var revision int64 // at which the key was seen to be ours; 0: absent
	for range maxWriteAttempts {
		r, err := c.kv.Txn(ctx).If(clientv3.Compare(clientv3.ModRevision(key), "=", revision)).
			Then(put).Else(clientv3.OpGet(key)).Commit()
		switch {
		case err != nil:
			return call.outcome(err)
		case r.Succeeded:
			return nil
		}
		kvs := r.Responses[0].GetResponseRange().Kvs
		if len(kvs) == 0 {
			revision = 0 // its previous lease ended meanwhile
			continue
		}
		existing, err := parseMember(m.Name, kvs[0])
		if err != nil {
			return fmt.Errorf("etcd key %s: %w", key, err)
		}
		if existing.Incarnation != m.Incarnation {
			return fmt.Errorf("%w: %q is incarnation %s at %s", ErrNameTaken, m.Name, existing.Incarnation, existing.Address)
		}
		revision = kvs[0].ModRevision
	}
	return fmt.Errorf("etcd key %s changed %d times while it was written", key, maxWriteAttempts)
}

// Member reads nodes/<name>.
func (c *Client) Member(ctx context.Context, name string) (Member, bool, error) {
	ctx, call, done := c.begin(ctx)
	defer done()
	key := c.memberKey(name)
	r, err := c.kv.Get(ctx, key)
	if err != nil || len(r.Kvs) == 0 {
		return Member{}, false, call.failed(err)
	}
	m, err := parseMember(name, r.Kvs[0])
	if err != nil {
		return Member{}, false, fmt.Errorf("etcd key %s: %w", key, err)
	}
	return m, true, nil
}

// Processes reads the process of every member.
func (c *Client) Processes(ctx context.Context) (processes []ownership.Process, err error) {
	members, err := c.Members(ctx)
	for _, m := range members {
		processes = append(processes, ownership.Process{Node: m.Name, Incarnation: m.Incarnation})
	}
	return processes, err
}

// Members reads all members. It is for callers that keep no View.
func (c *Client) Members(ctx context.Context) ([]Member, error) {
	ctx, call, done := c.begin(ctx)
	defer done()
	r, err := c.kv.Get(ctx, c.memberKey(""), clientv3.WithPrefix())
	if err != nil {
		return nil, fmt.Errorf("list the nodes in etcd: %w", call.failed(err))
	}

	var members []Member
	for _, kv := range r.Kvs {
		m, err := parseMember(strings.TrimPrefix(string(kv.Key), c.memberKey("")), kv)
		if err != nil {
			return nil, fmt.Errorf("etcd key %s: %w", kv.Key, err)
		}
		members = append(members, m)
	}
	return members, nil
}

// parseMember parses a node's key. The name and lease come from the key rather than its value, because the key's lease
// determines which keys are deleted together.
func parseMember(name string, kv *mvccpb.KeyValue) (Member, error) {
	var m Member
	if err := json.Unmarshal(kv.Value, &m); err != nil {
		return Member{}, err
	}
	m.Name, m.Lease = name, kv.Lease
	return m, nil
}
