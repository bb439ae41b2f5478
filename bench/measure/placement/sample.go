package placement

import (
	"math/rand/v2"
	"slices"

	"session-manager/ring"
)

// sample holds the measurements for one cluster size.
type sample struct {
	join, leave    float64 // accounts moved by one join or leave, relative to the ideal share
	fullest        float64 // accounts of the fullest node, relative to the mean
	fullestOfTenth float64 // like fullest, with a tenth of the accounts
	emptiest       float64 // accounts of the emptiest node, relative to the mean
}

// assignment holds each account's node index before and after a membership change.
type assignment struct {
	before, after []uint16
	nodeIndex     map[string]uint16
}

func newAssignment(n int, names []string) *assignment {
	a := &assignment{before: make([]uint16, n), after: make([]uint16, n), nodeIndex: make(map[string]uint16)}
	for i, name := range names {
		a.nodeIndex[name] = uint16(i)
	}
	return a
}

// measure places all accounts on the first n nodes of names, and then on one more and one fewer.
func (a *assignment) measure(n int, names []string, rng *rand.Rand) sample {
	a.place(names[:n], a.before)
	s := sample{leave: 1} // when the only node leaves, it loses exactly its share
	s.fullest, s.emptiest = balance(a.before, n)
	s.fullestOfTenth, _ = balance(a.before[:len(a.before)/10], n)
	a.place(names[:n+1], a.after)
	s.join = a.moved() * float64(n+1)
	if n > 1 {
		leaver := rng.IntN(n)
		a.place(slices.Delete(slices.Clone(names[:n]), leaver, leaver+1), a.after)
		s.leave = a.moved() * float64(n)
	}
	return s
}

// place stores each account's node index in into.
func (a *assignment) place(names []string, into []uint16) {
	r := ring.New(names)
	for account := range into {
		owner, _ := r.Owner(uint64(account) + 1) // the ring is not empty
		into[account] = a.nodeIndex[owner]
	}
}

// moved returns the fraction of accounts whose node has changed.
func (a *assignment) moved() float64 {
	moved := 0
	for i, owner := range a.before {
		if a.after[i] != owner {
			moved++
		}
	}
	return float64(moved) / float64(len(a.before))
}

// balance returns the loads of the fullest and the emptiest of n nodes, relative to the mean.
func balance(owners []uint16, n int) (highest, lowest float64) {
	counts := make([]int, n)
	for _, owner := range owners {
		counts[owner]++
	}
	mean := float64(len(owners)) / float64(n)
	return float64(slices.Max(counts)) / mean, float64(slices.Min(counts)) / mean
}
