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
func (w *connectivity) record(start, now time.Time, err error) {
	switch {
	case err == nil:
		if w.failures > 0 || !w.reached {
			w.healthySince = now
		}
		w.reached, w.failures = true, 0
		return
	case w.failures == 0:
		w.failingSince = start
	}
	w.failures++
	w.err = err
}

// evaluate decides whether the connection is lost. If accounts have moved because of the loss, the connection must be
// stable before it counts as regained.
func (w *connectivity) evaluate(now time.Time, moved bool) {
	switch {
	case w.lost:
		if w.failures == 0 && (!moved || now.Sub(w.healthySince) >= w.stableFor) {
			w.lost, w.regained = false, now
		}
	case w.failures >= minFailures && now.Sub(w.failingSince) >= lostAfter, w.failures > 0 && !w.reached:
		w.lost, w.since = true, w.failingSince
		if w.stableFor = min(2*w.stableFor, maxStable); w.stableFor == 0 || now.Sub(w.regained) >= relapseWindow {
			w.stableFor = minStable
		}
	}
}
