// Package tick lets periodic work share its wake-ups. Waking a process costs more than most of what an idle node does then, so its loops
// end their waits at the same moments.
package tick

import "time"

// Beat is a series of moments, Every apart by the wall clock. The zero Beat changes no wait.
type Beat struct {
	Every time.Duration
	Phase time.Duration // of the moments, after the multiples of Every since 1970
}

// Second returns the beat of a node's loops. Nodes whose clocks agree share it, so they also wake etcd and the store together.
func Second() Beat { return Beat{Every: time.Second} }

// Within returns the longest wait from now on that ends on the beat and doesn't exceed d. A d below Every stands in for Every: it meets the
// beat if it divides it. The result is positive if d is.
func (b Beat) Within(d time.Duration) time.Duration {
	step := min(b.Every, d)
	if step <= 0 {
		return d
	}
	end := time.Duration(time.Now().UnixNano()) + d - b.Phase
	return d - (end%step+step)%step
}
