package nemesis

import (
	"iter"
	"math/rand/v2"
	"slices"
	"time"

	"session-manager/bench/faults/harness"
)

const (
	faultsPerRound = 3
	// Faults last from well below the leases of the nodes and of Patroni to well above them.
	minLength = 4 * time.Second
	maxLength = 40 * time.Second
)

// strike is one fault of a round.
type strike struct {
	fault   string
	machine int           // counted from the machine that has the primary when the round starts
	delay   time.Duration // from the start of the round
	length  time.Duration
}

// schedule returns a seed's endless sequence of rounds. The first round is always the loss of a primary whose standbys lag, which only
// synchronous replication survives. After it, every kind of fault occurs once before any occurs again.
func schedule(seed uint64) iter.Seq[[]strike] {
	return func(yield func([]strike) bool) {
		if !yield([]strike{{fault: lagThenPowerLoss, length: maxLength}}) {
			return
		}

		rng := rand.New(rand.NewPCG(seed, 0))
		names := harness.SortedKeys(faults)
		for {
			rng.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
			for chunk := range slices.Chunk(names, faultsPerRound) {
				if !yield(newRound(rng, chunk)) {
					return
				}
			}
		}
	}
}

// newRound starts each fault in the first half of the previous one. Half of the faults strike the primary's machine.
func newRound(rng *rand.Rand, names []string) (round []strike) {
	random := func(limit time.Duration) time.Duration {
		return time.Duration(rng.Int64N(int64(limit))).Truncate(time.Millisecond)
	}

	var delay time.Duration
	for _, name := range names {
		s := strike{fault: name, delay: delay, length: minLength + random(maxLength-minLength)}
		if rng.IntN(2) == 0 {
			s.machine = 1 + rng.IntN(harness.NodeCount-1)
		}
		round = append(round, s)
		delay += random(s.length / 2)
	}
	return round
}
