// Package ring computes which node should try first to own an account, as a pure function of the member list. The
// result is only a hint: etcd decides ownership (see node/ownership).
//
// Accounts are hashed into partitions, and partitions are assigned to nodes by consistent hashing with bounded loads.
// Start reading at New. coarse.go handles clusters of up to 40 nodes, and fine.go larger ones.
package ring

import (
	"encoding/binary"
	"slices"

	"github.com/cespare/xxhash/v2"
)

// These parameters were chosen by measurement (bench/measure/placement). All nodes of a cluster must use the same
// values.
const (
	virtualNodes = 100 // per member
	// load is a member's maximum load relative to the mean. Tighter bounds make a join move up to 2.4 times its ideal
	// share.
	load = 1.25
)

// Ring is the immutable placement for one member list. A changed list needs a new Ring, because the result of adding to
// and removing from a consistent.Consistent depends on the order of the calls.
type Ring struct {
	members []string
	owners  []uint16 // index into members, by partition
}

// New returns the Ring for the given nodes. Their order and duplicates don't matter, and at most 65,535 are used.
// Building takes about 1 ms for a few nodes and 25 ms for 1,000.
func New(nodes []string) *Ring {
	members := slices.Clone(nodes)
	slices.Sort(members)
	members = slices.Compact(members)
	members = members[:min(len(members), 1<<16-1)]
	r := &Ring{members: members}
	switch n := len(members); {
	case n == 0:
	case n == 1:
		r.owners = []uint16{0}
	case n <= coarseNodes:
		r.owners = placeCoarse(members)
	default:
		r.owners = placeFine(members)
	}
	return r
}

// Owner returns the node that should try first for the key. ok is false if the ring is empty.
func (r *Ring) Owner(key uint64) (node string, ok bool) {
	if len(r.members) == 0 {
		return "", false
	}
	var b [8]byte
	binary.BigEndian.PutUint64(b[:], key)
	return r.members[r.owners[xxhash.Sum64(b[:])%uint64(len(r.owners))]], true
}

// Members returns the sorted nodes of the ring. The caller must not modify the slice.
func (r *Ring) Members() []string { return r.members }
