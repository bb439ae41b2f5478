package faults

import (
	"slices"
	"time"
)

// span is a time from one moment to another.
type span struct{ from, to time.Time }

// without returns how much of a span lies in none of others, which may overlap.
func (s span) without(others []span) time.Duration {
	others = slices.SortedFunc(slices.Values(others), func(a, b span) int { return a.from.Compare(b.from) })
	left, at := time.Duration(0), s.from
	for _, o := range others {
		if o.from.After(s.to) {
			break
		}
		left += max(0, o.from.Sub(at))
		if o.to.After(at) {
			at = o.to
		}
	}
	return left + max(0, s.to.Sub(at))
}
