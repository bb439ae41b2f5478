package liveness

import "time"

const (
	// A connection counts as lost when all attempts have failed for lostAfter, and there were at least minFailures. The
	// minimum is for a process that was paused, whose single attempt took long.
	lostAfter   = 15 * time.Second
	minFailures = 3
	// minStable is how long no attempt may fail before a node whose accounts have moved takes accounts again. It
	// doubles with each further loss, up to maxStable, and is reset after relapseWindow without one.
	minStable     = time.Minute
	maxStable     = 16 * time.Minute
	relapseWindow = time.Hour
)

// connectivity tracks whether this node reaches the store or WhatsApp, based on its own checks. Failures of single
// accounts don't count.
type connectivity struct {
	reached      bool      // at least once
	failures     int       // since the last success
	failingSince time.Time // start of the first of those failures
	healthySince time.Time // first success after the last failure
	err          error     // error of the last failure

	lost      bool
	since     time.Time     // start of the loss
	stableFor time.Duration // how long checks must succeed after this loss
	regained  time.Time     // end of the last loss
}

// record records the result of a check.
func (c *connectivity) record(start, now time.Time, err error) {
	switch {
	case err == nil:
		if c.failures > 0 || !c.reached {
			c.healthySince = now
		}
		c.reached, c.failures = true, 0
		return
	case c.failures == 0:
		c.failingSince = start
	}
	c.failures++
	c.err = err
}

// evaluate decides whether the connection is lost. If accounts have moved because of the loss, the connection must be
// stable before it counts as regained.
func (c *connectivity) evaluate(now time.Time, moved bool) {
	switch {
	case c.lost:
		if c.failures == 0 && (!moved || now.Sub(c.healthySince) >= c.stableFor) {
			c.lost, c.regained = false, now
		}
	case c.failures >= minFailures && now.Sub(c.failingSince) >= lostAfter, c.failures > 0 && !c.reached:
		c.lost, c.since = true, c.failingSince
		if c.stableFor = min(2*c.stableFor, maxStable); c.stableFor == 0 || now.Sub(c.regained) >= relapseWindow {
			c.stableFor = minStable
		}
	}
}
