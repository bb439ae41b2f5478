package lifecycle

import (
	"time"

	"session-manager/node/account"
)

// OfflineThreshold is how long an account may be offline before an event reports it. A deploy or a failover takes less.
const OfflineThreshold = 10 * time.Second

// StatusEventDue reports whether a session.status event for s is due at now. last is the state in the previous event,
// or "" if there was none. If no event is due, recheck is the time until one may be, provided the state doesn't change,
// or 0 if none will be.
//
// An event is due immediately when the account is READY or in a state that needs intervention. A transitional state is
// reported only after OfflineThreshold, and only once: the next event is of one of the other two kinds.
func StatusEventDue(now time.Time, s account.Snapshot, last account.State) (due bool, recheck time.Duration) {
	switch {
	case s.Pending, s.Ending, s.State == last:
		return false, 0
	case !s.State.IsTransitional():
		return true, 0
	case last.IsTransitional():
		return false, 0
	case s.Phone == "" && last != account.Ready && last != "": // the account still waits to be linked
		return false, 0
	}
	if left := s.Since.Add(OfflineThreshold).Sub(now); left > 0 {
		return false, left
	}
	return true, 0
}

// EndsOutage reports whether a change at now makes an account READY after at least OfflineThreshold.
func EndsOutage(now time.Time, before, after account.Snapshot) bool {
	return after.State == account.Ready && !before.OfflineSince.IsZero() && now.Sub(before.OfflineSince) >= OfflineThreshold
}

// WithOutage returns the snapshot for the next event, given the start of an outage whose end no event has reported yet, or the zero time.
// If the last event still says READY, because the account had no owner, the outage itself is reported first.
func WithOutage(s account.Snapshot, last account.State, start time.Time) account.Snapshot {
	if s.State != account.Ready || start.IsZero() {
		return s
	}

	s.OfflineSince = start
	if last == account.Ready {
		s.State = account.Reconnecting
		s.Since = start
	}
	return s
}
