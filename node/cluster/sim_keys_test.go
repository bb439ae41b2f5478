package cluster

import (
	"context"
	"maps"
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
)

// simKeys models an etcd server: leases that expire by its clock, keys attached to them, and one revision per change.
// simEtcd.mu guards it.
type simKeys struct {
	trace    *trace
	revision int64
	cluster  ownership.Identity
	leases   map[int64]time.Time // expiry by lease ID
	owners   map[ownership.Cliente]etcd.Owner
	members  map[string]etcd.Member
	revoked  map[string]bool
}

func newSimKeys(t *trace) *simKeys {
	k := &simKeys{trace: t}
	k.wipe()
	return k
}

func (k *simKeys) wipe() {
	k.revision, k.cluster = 1, ownership.Identity{}
	k.leases, k.revoked = make(map[int64]time.Time), make(map[string]bool)
	k.owners, k.members = make(map[ownership.Cliente]etcd.Owner), make(map[string]etcd.Member)
}

func (k *simKeys) close() {}

func (k *simKeys) all() (map[ownership.Cliente]etcd.Owner, map[string]etcd.Member) {
	return maps.Clone(k.owners), maps.Clone(k.members)
}

// expire ends leases some time after they are due, as etcd does.
func (k *simKeys) expire(now time.Time) {
	for _, id := range slices.Sorted(maps.Keys(k.leases)) {
		if now.After(k.leases[id].Add(300 * time.Millisecond)) {
			k.end(id)
		}
	}
}

func (k *simKeys) restart() {
	for id := range k.leases {
		k.leases[id] = time.Now().Add(simTTL)
	}
}

func (k *simKeys) end(id int64) {
	if _, exists := k.leases[id]; !exists {
		return
	}
	delete(k.leases, id)
	k.revision++
	k.trace.add("etcd ends lease %d", id)
	maps.DeleteFunc(k.owners, func(_ ownership.Cliente, o etcd.Owner) bool { return o.Lease == id })
	maps.DeleteFunc(k.members, func(_ string, m etcd.Member) bool { return m.Lease == id })
}

func (k *simKeys) Cluster(context.Context) (ownership.Identity, int64, error) {
	return k.cluster, k.revision, nil
}

func (k *simKeys) ReplaceCluster(_ context.Context, old, id ownership.Identity) error {
	if k.cluster == old {
		k.revision++
		k.cluster = id
	}
	return nil
}

func (k *simKeys) Grant(_ context.Context, ttl time.Duration) (int64, time.Duration, error) {
	k.revision++
	k.leases[k.revision] = time.Now().Add(ttl)
	return k.revision, ttl, nil
}

func (k *simKeys) Renew(_ context.Context, id int64) (time.Duration, error) {
	if _, exists := k.leases[id]; !exists {
		return 0, etcd.ErrLeaseGone
	}
	k.leases[id] = time.Now().Add(simTTL)
	return simTTL, nil
}

func (k *simKeys) Revoke(_ context.Context, id int64) error {
	k.end(id)
	return nil
}

func (k *simKeys) PutMember(_ context.Context, m etcd.Member) error {
	if _, exists := k.leases[m.Lease]; !exists {
		return etcd.ErrLeaseGone
	}
	if now, ok := k.members[m.Name]; ok && now.Incarnation != m.Incarnation {
		return etcd.ErrNameTaken
	}
	k.revision++
	k.members[m.Name] = m
	return nil
}

func (k *simKeys) Member(_ context.Context, name string) (etcd.Member, bool, error) {
	m, ok := k.members[name]
	return m, ok, nil
}

func (k *simKeys) CreateOwner(_ context.Context, id ownership.Cliente, lease int64, p ownership.Process) (int64, error) {
	if _, exists := k.leases[lease]; !exists {
		return 0, etcd.ErrLeaseGone
	}
	if o, ok := k.owners[id]; ok {
		if o.Lease != lease || o.Process != p {
			return 0, ownership.ErrTaken
		}
		return o.Revision, nil
	}
	k.revision++
	k.owners[id] = etcd.Owner{Process: p, Lease: lease, Revision: k.revision}
	return k.revision, nil
}

func (k *simKeys) OwnerRevision(_ context.Context, id ownership.Cliente, lease int64) (int64, bool, error) {
	o, ok := k.owners[id]
	return o.Revision, ok && o.Lease == lease, nil
}

func (k *simKeys) DeleteOwner(_ context.Context, id ownership.Cliente, revision int64) error {
	if k.owners[id].Revision == revision {
		k.revision++
		delete(k.owners, id)
	}
	return nil
}

func (k *simKeys) RevokePeerLease(_ context.Context, m etcd.Member, _ string) error {
	k.revoked[m.Incarnation] = true
	k.end(m.Lease)
	return nil
}

func (k *simKeys) WasRevoked(_ context.Context, incarnation string) (bool, error) {
	return k.revoked[incarnation], nil
}
