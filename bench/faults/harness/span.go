package harness

import (
	"slices"
	"time"
)

// Span is a time interval.
type Span struct{ From, To time.Time }

// Without returns how much of the span is not covered by others, which may overlap.
func (s Span) Without(others []Span) time.Duration {
	others = slices.SortedFunc(slices.Values(others), func(a, b Span) int { return a.From.Compare(b.From) })
	left, at := time.Duration(0), s.From
	for _, o := range others {
		if o.From.After(s.To) {
			break
		}
		left += max(0, o.From.Sub(at))
		if o.To.After(at) {
			at = o.To
		}
	}
	return left + max(0, s.To.Sub(at))
}
