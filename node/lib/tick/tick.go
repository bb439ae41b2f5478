// Package tick aligns the wake-ups of periodic work. On an idle node, waking the process costs more than the work
// itself, so all loops end their waits on the same ticks.
package tick

import "time"

// Schedule is a series of ticks, Every apart on the wall clock. The zero Schedule leaves waits unchanged.
type Schedule struct {
	Every time.Duration
	Phase time.Duration // offset of the ticks from the multiples of Every since the Unix epoch
}

// Second returns the schedule of a node's loops. Nodes whose clocks agree share it, so they also wake etcd and the
// store together.
func Second() Schedule { return Schedule{Every: time.Second} }

// Within returns the longest wait from now that ends on a tick and doesn't exceed d. If d is less than Every, it is
// used as the interval instead, which still hits every tick if d divides Every. The result is positive if d is.
func (s Schedule) Within(d time.Duration) time.Duration {
	step := min(s.Every, d)
	if step <= 0 {
		return d
	}
	end := time.Duration(time.Now().UnixNano()) + d - s.Phase
	return d - (end%step+step)%step
}
