package etcd

import (
	"iter"

	"session-manager/node/ownership"
)

// ownerTable holds the ownership keys, indexed by account and by holder. Every node has all keys of the cluster, so
// nothing that is stored per key contains a pointer: the garbage collector doesn't scan such memory.
type ownerTable struct {
	positions map[ownership.Cliente]position
	groups    map[uint32]*keyGroup // by ID; none is empty
	ids       map[holder]uint32
	lastID    uint32
}

// holder is what the ownership keys of one lease have in common.
type holder struct {
	process ownership.Process
	lease   int64
}

// keyGroup is the keys of one holder, in no particular order.
type keyGroup struct {
	holder
	keys []ownedKey
}

type ownedKey struct {
	cliente  ownership.Cliente
	revision int64
}

// position locates a key: it is groups[group].keys[index].
type position struct{ group, index uint32 }

func newOwnerTable() *ownerTable {
	return &ownerTable{positions: make(map[ownership.Cliente]position), groups: make(map[uint32]*keyGroup), ids: make(map[holder]uint32)}
}

func (g *keyGroup) owner(k ownedKey) Owner {
	return Owner{Process: g.process, Lease: g.lease, Revision: k.revision}
}

func (t *ownerTable) len() int { return len(t.positions) }

func (t *ownerTable) get(c ownership.Cliente) (Owner, bool) {
	at, ok := t.positions[c]
	if !ok {
		return Owner{}, false
	}
	g := t.groups[at.group]
	return g.owner(g.keys[at.index]), true
}

func (t *ownerTable) set(c ownership.Cliente, o Owner) {
	t.remove(c)
	h := holder{o.Process, o.Lease}
	id, ok := t.ids[h]
	if !ok {
		t.lastID++
		id = t.lastID
		t.ids[h], t.groups[id] = id, &keyGroup{holder: h}
	}
	g := t.groups[id]
	t.positions[c] = position{id, uint32(len(g.keys))}
	g.keys = append(g.keys, ownedKey{c, o.Revision})
}

// remove deletes the account's key, and returns its owner if there was one.
func (t *ownerTable) remove(c ownership.Cliente) (Owner, bool) {
	at, ok := t.positions[c]
	if !ok {
		return Owner{}, false
	}
	g := t.groups[at.group]
	removed, last := g.keys[at.index], g.keys[len(g.keys)-1]
	g.keys[at.index], t.positions[last.cliente] = last, at // the last key fills the gap
	g.keys = g.keys[:len(g.keys)-1]
	delete(t.positions, c)
	if len(g.keys) == 0 {
		delete(t.groups, at.group)
		delete(t.ids, g.holder)
	}
	return g.owner(removed), true
}

// all yields every key, in no particular order.
func (t *ownerTable) all() iter.Seq2[ownership.Cliente, Owner] {
	return func(yield func(ownership.Cliente, Owner) bool) {
		for _, g := range t.groups {
			for _, k := range g.keys {
				if !yield(k.cliente, g.owner(k)) {
					return
				}
			}
		}
	}
}

// under returns the create revisions of the keys under a lease.
func (t *ownerTable) under(lease int64) map[ownership.Cliente]int64 {
	revisions := make(map[ownership.Cliente]int64)
	for _, g := range t.groups {
		if g.lease == lease {
			for _, k := range g.keys {
				revisions[k.cliente] = k.revision
			}
		}
	}
	return revisions
}

// OwnedUnder returns the create revisions of the ownership keys under a lease. Its cost doesn't depend on the keys of
// other leases.
func (v *View) OwnedUnder(lease int64) map[ownership.Cliente]int64 {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.owners.under(lease)
}

// OwnedCounts returns the number of ownership keys of each process that has any.
func (v *View) OwnedCounts() map[ownership.Process]int {
	v.mu.RLock()
	defer v.mu.RUnlock()
	counts := make(map[ownership.Process]int)
	for _, g := range v.owners.groups {
		counts[g.process] += len(g.keys)
	}
	return counts
}
