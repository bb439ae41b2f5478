package ring

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// ownStarts returns the start of each partition at its own position.
func ownStarts(partitions int) []uint64 {
	starts := make([]uint64, partitions)
	for p := range starts {
		starts[p] = startOfPartition(p)
	}
	return starts
}

// circle and package consistent produce the same placement for any members.
func TestCircleMatchesPackageConsistent(t *testing.T) {
	same := func(t rapid.TB, members []string, partitions int) {
		got := newCircle(members).place(ownStarts(partitions), limit(partitions, len(members)))
		if !slices.Equal(got, placeConsistent(members, partitions)) {
			t.Errorf("%d partitions of %d members %q are placed differently", partitions, len(members), members)
		}
	}
	rapid.Check(t, func(t *rapid.T) {
		members := rapid.SliceOfNDistinct(rapid.StringN(0, 20, -1), 1, 20, rapid.ID[string]).Draw(t, "members")
		slices.Sort(members)
		same(t, members, rapid.SampledFrom([]int{1, 271, coarse}).Draw(t, "partitions"))
	})
	for _, n := range []int{40, 100} {
		members := names(n)
		slices.Sort(members)
		same(t, members, coarse)
		same(t, members, fine)
	}
}

// Each fine partition moves from its coarse partition's position to its own at its threshold, and not too many share a
// threshold.
func TestFinePartitionsSplitOffGradually(t *testing.T) {
	leave := make(map[int]int)
	for q := range fine {
		own := startOfPartition(q)
		n := splitThreshold(own)
		leave[n]++
		if n < coarseNodes || n >= fineNodes || startOf(q, n) != startOfPartition(q%coarse) || startOf(q, n+1) != own {
			t.Fatalf("partition %d does not split off at its threshold %d", q, n)
		}
	}
	for n, left := range leave {
		// A join should take 1/n of all partitions.
		if share := float64(left) / fine * float64(n); share > 0.7 {
			t.Errorf("at node %d, %.2f of its share splits off, want at most 0.7", n+1, share)
		}
	}
}
