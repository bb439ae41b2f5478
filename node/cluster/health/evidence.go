package health

import "time"

const (
	// A probe counts as failed when all attempts have failed for lostAfter, and there were at least minFailures. The minimum is for a
	// process that was paused, whose single attempt took long.
	lostAfter   = 15 * time.Second
	minFailures = 3

	// A check that fails again within minStable of a fault must then pass for flapRecovery. Otherwise a few good seconds in each minute
	// would keep a node from ever leaving.
	flapRecovery = 30 * time.Second

	// minStable is how long a node must be free of a fault that has cost it its accounts, before it takes accounts again. It doubles with
	// each relapse, up to maxStable, and is reset after relapseWindow without one.
	minStable     = time.Minute
	maxStable     = 16 * time.Minute
	relapseWindow = time.Hour
)

// evidence turns the results of one check into a fault that begins and ends.
type evidence struct {
	hasPassed    bool      // at least once
	failures     int       // since the last success
	failingSince time.Time // start of the first of those failures
	passingSince time.Time // first success after the last failure
	err          error     // error of the last failure

	isFaulty   bool
	isFlapping bool          // the fault has closely followed the previous one
	since      time.Time     // start of the fault
	stableFor  time.Duration // how long the check must pass if this fault has moved accounts
	endedAt    time.Time     // end of the last fault

	cause   string // text of err at causeAt
	causeAt time.Time
}

// record records the result of an attempt that ran from start to now.
func (e *evidence) record(start, now time.Time, err error) {
	if err == nil {
		if e.failures > 0 || !e.hasPassed {
			e.passingSince = now
		}
		e.hasPassed = true
		e.failures = 0
		return
	}

	if e.failures == 0 {
		e.failingSince = start
	}
	e.failures++
	e.err = err
}

// evaluate begins a fault when the check has failed for patience or has never passed, and ends it when the check has passed for recovery.
func (e *evidence) evaluate(now time.Time, patience, recovery time.Duration) {
	hasLasted := e.failures >= minFailures && now.Sub(e.failingSince) >= patience

	switch {
	case e.isFaulty && e.failures == 0 && now.Sub(e.passingSince) >= recovery:
		e.isFaulty = false
		e.endedAt = now
	case !e.isFaulty && e.failures > 0 && (hasLasted || patience == 0 || !e.hasPassed):
		e.begin(now)
	}

	// The cause is published, and an error's text can change with every attempt.
	if e.isFaulty && now.Sub(e.causeAt) >= lostAfter {
		e.cause = e.err.Error()
		e.causeAt = now
	}
}

func (e *evidence) begin(now time.Time) {
	e.isFaulty = true
	e.isFlapping = e.failingSince.Sub(e.endedAt) < minStable
	e.since = e.failingSince
	e.causeAt = time.Time{}

	e.stableFor = min(2*e.stableFor, maxStable)
	if now.Sub(e.endedAt) >= relapseWindow {
		e.stableFor = minStable
	}
}
