package liveness

import "time"

const (
	// A connection counts as lost when all attempts have failed for lostAfter, and there were at least lostTries: a process that
	// was paused has a single attempt that took long.
	lostAfter = 15 * time.Second
	lostTries = 3
	// steadyFor is how long no attempt may fail before a node whose accounts have moved takes accounts again. It doubles with each
	// further loss, up to steadyMost, and is reset after relapseWindow without one.
	steadyFor     = time.Minute
	steadyMost    = 16 * time.Minute
	relapseWindow = time.Hour
)

// way is this node's connection to the store or to WhatsApp, judged by the node's own attempts. Failures of single accounts don't count.
type way struct {
	reached  bool      // at least once
	failures int       // since the last success
	failing  time.Time // beginning of the first of them
	well     time.Time // first success after the last failure
	err      error     // of the last failure

	lost     bool
	since    time.Time     // beginning of the loss
	steady   time.Duration // how long it must be well after this loss
	regained time.Time     // end of the last loss
}

// tried records an attempt.
func (w *way) tried(begun, now time.Time, err error) {
	switch {
	case err == nil:
		if w.failures > 0 || !w.reached {
			w.well = now
		}
		w.reached, w.failures = true, 0
		return
	case w.failures == 0:
		w.failing = begun
	}
	w.failures++
	w.err = err
}

// judge decides whether the connection is lost. If accounts have moved because of it, it must be steady before it counts as regained.
func (w *way) judge(now time.Time, moved bool) {
	switch {
	case w.lost:
		if w.failures == 0 && (!moved || now.Sub(w.well) >= w.steady) {
			w.lost, w.regained = false, now
		}
	case w.failures >= lostTries && now.Sub(w.failing) >= lostAfter, w.failures > 0 && !w.reached:
		w.lost, w.since = true, w.failing
		if w.steady = min(2*w.steady, steadyMost); w.steady == 0 || now.Sub(w.regained) >= relapseWindow {
			w.steady = steadyFor
		}
	}
}
