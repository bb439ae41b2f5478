package ring

import (
	"github.com/buraksezer/consistent"
	"github.com/cespare/xxhash/v2"
)

const (
	coarse      = 4093 // number of partitions (a prime) in a small cluster
	coarseNodes = 40   // largest cluster that uses only coarse partitions
)

type member string

func (m member) String() string { return string(m) }

type hasher struct{}

func (hasher) Sum64(b []byte) uint64 { return xxhash.Sum64(b) }

// placeCoarse places the coarse partitions with package consistent. That package re-sorts all virtual nodes for each
// member, which takes 5 ms for 40 members and 4 s for 1,000.
func placeCoarse(members []string) []uint16 { return placeConsistent(members, coarse) }

func placeConsistent(names []string, partitions int) []uint16 {
	members := make([]consistent.Member, len(names))
	index := make(map[string]uint16, len(names))
	for i, name := range names {
		members[i] = member(name)
		index[name] = uint16(i)
	}
	c := consistent.New(members, consistent.Config{
		Hasher: hasher{}, PartitionCount: partitions, ReplicationFactor: virtualNodes, Load: load,
	})
	owners := make([]uint16, partitions)
	for p := range owners {
		owners[p] = index[c.GetPartitionOwner(p).String()]
	}
	return owners
}
