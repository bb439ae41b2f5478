package account

import "time"

// GapState says how far the recovery of a gap has got.
type GapState string

// The states of a gap.
const (
	GapRecovering GapState = "recovering"
	GapRecovered  GapState = "recovered"
	GapIncomplete GapState = "incomplete"
	GapSkipped    GapState = "skipped" // only a result of Gap.Outcome
)

// MaxMissedAge is how long before a link a message may have been written to be recovered.
const MaxMissedAge = 7 * 24 * time.Hour

// MaxRecoveryWait limits how long the outbox waits for a recovery, and how long a recovery waits for a chunk whose download fails.
const MaxRecoveryWait = 10 * time.Minute

// WaitsForRecovery reports whether the outbox must wait if a gap is still being recovered, because the gap may have an opt-out.
func WaitsForRecovery(rules SendingRules, unlinkedAt time.Time, connectedFor time.Duration) bool {
	return rules.OptOutKeywords != "" && !unlinkedAt.IsZero() && connectedFor <= MaxRecoveryWait
}

// Gap is the time between an unlink and the next link of the same number. The zero Gap means that there is none.
type Gap struct {
	From, To time.Time
	State    GapState
	Messages int  // how many were recovered
	HasLoss  bool // some messages can't be recovered, whatever the phone still sends

	// OptOutsSince may precede From, because messages were in flight or queued at WhatsApp when the link ended.
	OptOutsSince time.Time
	// Messages are recovered from Since, or not at all if it is zero. Until is set if only an earlier, unfinished gap is recovered.
	Since, Until time.Time

	// HasExpiredEvents means that the phone may have messages that the event log has delivered and deleted.
	HasExpiredEvents bool
}

// Unlinking describes how an account's last link ended.
type Unlinking struct {
	LinkedAt time.Time // zero for the account's first link
	At       time.Time
	IsLogout bool
}

// Next returns the gap that a link ends now, which includes g if g is still being recovered. The previous device has certainly received
// the messages before receivedUntil, which is zero if unknown.
func (g Gap) Next(u Unlinking, receivedUntil, now time.Time, set Settings) Gap {
	since := receivedUntil
	if since.IsZero() || since.After(u.At) {
		since = u.At
	}
	if since.Before(u.LinkedAt) {
		since = u.LinkedAt
	}

	next := Gap{From: u.At, To: now, State: GapRecovering, OptOutsSince: since.Truncate(time.Second)} // WhatsApp's times are whole seconds
	if !set.NoRecoverMissed && (!u.IsLogout || set.ImportsHistory()) {
		next.Since = next.OptOutsSince
	}
	if g.State != GapRecovering {
		return next
	}

	next.OptOutsSince = g.OptOutsSince
	if g.Since.IsZero() || set.NoRecoverMissed {
		return next
	}
	if next.Since.IsZero() {
		next.Until = u.At
	}
	next.From = g.From
	next.Since = g.Since
	return next
}

// Covers reports whether a message that was written at a time belongs to the part of the gap that is recovered, regardless of its age.
func (g Gap) Covers(written time.Time) bool {
	return !g.Since.IsZero() && !written.Before(g.Since) && (g.Until.IsZero() || written.Before(g.Until))
}

// Recovers is like Covers, but also applies MaxMissedAge.
func (g Gap) Recovers(written time.Time) bool {
	return g.Covers(written) && g.To.Sub(written) <= MaxMissedAge
}

// Outcome returns the state that callers see. A skipped gap has the other states internally, because its opt-outs still apply.
func (g Gap) Outcome() GapState {
	if g.Since.IsZero() || !g.Until.IsZero() && g.State == GapRecovered {
		return GapSkipped
	}
	return g.State
}
