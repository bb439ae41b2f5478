package lifecycle

import (
	"time"

	"session-manager/node/account"
)

// Absence is how long an account may be offline before an event says so. A deploy or a failover takes less.
const Absence = 10 * time.Second

// Notice reports whether a session.status event for s is due at now. last is the state in the previous event, "" if
// there was none. If no event is due, again is the time until one may be, provided the state doesn't change; 0 means
// that none will be.
//
// An event is due at once when the account is READY, and in a state that somebody has to end. A passing state is due
// only after Absence, and only once: the event after it is one of the other two.
func Notice(now time.Time, s account.Snapshot, last account.State) (due bool, again time.Duration) {
	switch {
	case s.Pending, s.Ending, s.State == last:
		return false, 0
	case !s.State.Passing():
		return true, 0
	case last != account.Ready && last != "":
		return false, 0
	}
	if left := s.Since.Add(Absence).Sub(now); left > 0 {
		return false, left
	}
	return true, 0
}
