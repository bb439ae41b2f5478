package placement

import (
	"testing"
	"time"

	"session-manager/bench/testkit/quantile"
	"session-manager/ring"
)

const (
	builds  = 5         // ring builds per size; their median filters out noise
	lookups = 2_000_000 // timed as one batch
)

// costs holds the build time of each ring size, and the lookup cost of the largest.
type costs struct {
	build       []float64 // ms
	lookup      float64   // ns
	allocations float64   // per lookup
}

func measureCosts(names []string, sizes []int) (c costs) {
	var r *ring.Ring
	for _, n := range sizes {
		var took []time.Duration
		for range builds {
			start := time.Now()
			r = ring.New(names[:n])
			took = append(took, time.Since(start))
		}
		c.build = append(c.build, quantile.Ms(took, 0.5))
	}
	var account uint64
	lookup := func() {
		account++
		_, _ = r.Owner(account) // the ring is not empty
	}
	start := time.Now()
	for range lookups {
		lookup()
	}
	c.lookup = float64(time.Since(start).Nanoseconds()) / lookups
	c.allocations = testing.AllocsPerRun(1000, lookup)
	return c
}
