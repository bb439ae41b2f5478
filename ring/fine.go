package ring

import (
	"encoding/binary"
	"math"

	"github.com/cespare/xxhash/v2"
)

// Coarse partitions are too few for large clusters. With 1,000 nodes each has about four: the fullest has 1.46 times
// the mean, and some have none. And when one more node lowers the limit by a whole partition, every full node loses
// one, so at 852 nodes a join would move 55 times its share.
//
// Each coarse partition is therefore split into fine ones. Splitting them all at one cluster size would make that join
// move nearly everything, so each fine partition has its own threshold between coarseNodes and fineNodes:
//
//	nodes             | where fine partition q starts on the circle
//	------------------|------------------------------------------------------------------
//	up to coarseNodes | at its coarse partition, q % coarse, as in package consistent
//	in between        | there too, until the number of nodes exceeds its threshold
//	from fineNodes on | at its own position, as in package consistent with fine partitions
//
// A join or leave then moves at most twice its share (the median is 1.2 times), and no node has more than 1.27 times
// the mean.
const (
	fine      = 16 * coarse
	octaves   = 4
	fineNodes = coarseNodes << octaves
)

// placeFine places fine partitions as package consistent does, but sorts the virtual nodes once.
func placeFine(members []string) []uint16 {
	starts := make([]uint64, fine)
	for q := range starts {
		starts[q] = startOf(q, len(members))
	}
	return newCircle(members).place(starts, limit(fine, len(members)))
}

// startOf returns the position at which the search for the owner of fine partition q starts in a cluster of the given
// size.
func startOf(q, nodes int) uint64 {
	if own := startOfPartition(q); nodes > splitThreshold(own) {
		return own
	}
	return startOfPartition(q % coarse)
}

// splitThreshold returns the largest cluster size at which the fine partition with position own still starts at its
// coarse partition. As many thresholds lie between 40 and 80 as between 80 and 160, and so on, so that each join splits
// off about the same fraction of its share. It uses integer arithmetic because all machines must get the same result.
func splitThreshold(own uint64) int {
	base := coarseNodes << (own % octaves)
	return base + base*int(own>>8&0xffff)>>16
}

// startOfPartition returns the position at which package consistent starts the search for a partition's owner.
func startOfPartition(p int) uint64 {
	var b [8]byte
	binary.LittleEndian.PutUint64(b[:], uint64(p))
	return xxhash.Sum64(b[:])
}

// limit returns the maximum number of partitions per member, computed as in package consistent.
func limit(partitions, members int) int {
	return int(math.Ceil(float64(partitions) / float64(members) * load))
}
