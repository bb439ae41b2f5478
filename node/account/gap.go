package account

import (
	"cmp"
	"time"
)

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

// maxRepairTime is how soon a link must follow a logout to count as a repair. After a longer logout, the owner didn't want the messages.
const maxRepairTime = 24 * time.Hour

// MaxRecoveryWait limits how long the outbox waits for a recovery, and how long a recovery waits for a chunk whose download fails.
const MaxRecoveryWait = 10 * time.Minute

// WaitsForRecovery reports whether the outbox must wait if a gap is still being recovered, because the gap may have an opt-out.
func WaitsForRecovery(rules SendingRules, unlinkedAt time.Time, connectedFor time.Duration) bool {
	return rules.OptOutKeywords != "" && !unlinkedAt.IsZero() && connectedFor <= MaxRecoveryWait
}

// Gap is the time between an unlink and the next link of the same number, together with the earlier gaps that are still open. The zero
// Gap means that there is none.
type Gap struct {
	From     time.Time `json:"from"`
	To       time.Time `json:"to"`
	State    GapState  `json:"state"`
	Messages int       `json:"messages"` // how many were recovered
	HasLoss  bool      `json:"has_loss"` // some messages can't be recovered on this link, whatever the phone still sends

	// FirstTo is the To of the earliest gap that this one includes, or zero if it includes none.
	FirstTo time.Time `json:"first_to"`

	// OptOutsSince may precede From, because messages were in flight or queued at WhatsApp when the link ended.
	OptOutsSince time.Time `json:"opt_outs_since"`
	// Messages are recovered from Since, or not at all if it is zero. A long logout is left out: it begins at Until, and ends at Resumes
	// if another gap follows it.
	Since   time.Time `json:"since"`
	Until   time.Time `json:"until"`
	Resumes time.Time `json:"resumes"`

	// HasExpiredEvents means that the phone may have messages that the event log has delivered and deleted.
	HasExpiredEvents bool `json:"-"`
}

// Unlinking describes how a number's last link ended.
type Unlinking struct {
	LinkedAt time.Time `json:"linked_at"` // zero for the account's first link
	At       time.Time `json:"at"`        // when the device stopped receiving messages
	IsLogout bool      `json:"is_logout"`

	// The store reads these from the event log. They are zero if it doesn't tell.
	LoggedOutAt   time.Time `json:"logged_out_at"`  // later than At if the account was offline before
	ReceivedUntil time.Time `json:"received_until"` // the device has certainly received the earlier messages
}

// Next returns the gap that a link ends now, which includes g unless g is recovered. Events that were stored before keptSince may have
// expired, so their messages can't be told from missed ones.
func (g Gap) Next(u Unlinking, keptSince, now time.Time, set Settings) Gap {
	from := laterOf(u.At, g.To) // a device that never logs in leaves At unchanged
	since := laterOf(cmp.Or(u.ReceivedUntil, from), keptSince)
	since = laterOf(earlierOf(since, from), laterOf(u.LinkedAt, g.To))

	next := Gap{From: from, To: now, State: GapRecovering, OptOutsSince: since.Truncate(time.Second)} // WhatsApp's times are whole seconds
	isLongLogout := u.IsLogout && now.Sub(laterOf(from, u.LoggedOutAt)) > maxRepairTime
	if !set.NoRecoverMissed && (!isLongLogout || set.ImportsHistory()) {
		next.Since = next.OptOutsSince
	}
	if g.State != GapRecovering && g.State != GapIncomplete {
		return next
	}

	if set.NoRecoverMissed {
		g.Since = time.Time{}
	}
	return next.including(g, keptSince)
}

// including extends g by what can still be recovered of an earlier gap.
func (g Gap) including(open Gap, keptSince time.Time) Gap {
	firstTo := cmp.Or(open.FirstTo, open.To)
	start := keptSince
	if keptSince.After(firstTo) {
		g.HasLoss = open.Outcome() == GapRecovering // no one has been told yet
	} else {
		start = earlierOf(keptSince, open.From) // later messages were stored only after firstTo
	}
	if start.After(open.To) {
		return g
	}

	g.FirstTo = firstTo
	g.OptOutsSince = laterOf(open.OptOutsSince, start)
	if open.State == GapIncomplete { // its loss is known, so messages that are too old don't make g incomplete as well
		start = laterOf(start, g.To.Add(-MaxMissedAge))
	}
	if open.Since.IsZero() || start.After(open.To) {
		return g
	}

	switch {
	case g.Since.IsZero():
		g.Until = cmp.Or(open.Until, g.From)
	case !open.Until.IsZero():
		g.Until = open.Until
		g.Resumes = cmp.Or(open.Resumes, g.Since)
	}
	g.From = laterOf(open.From, start)
	g.Since = laterOf(open.Since, start)
	return g
}

// Covers reports whether a message that was written at a time belongs to the part of the gap that is recovered, regardless of its age.
func (g Gap) Covers(written time.Time) bool {
	isSince := func(t time.Time) bool { return !t.IsZero() && !written.Before(t) }
	return isSince(g.Since) && (!isSince(g.Until) || isSince(g.Resumes))
}

// Recovers is like Covers, but also applies MaxMissedAge.
func (g Gap) Recovers(written time.Time) bool {
	return g.Covers(written) && g.To.Sub(written) <= MaxMissedAge
}

// ExpectsChunks reports whether the phone may still send an opt-out from the gap. A phone that pauses soon after the link may continue.
func (g Gap) ExpectsChunks(now time.Time) bool {
	return g.State == GapRecovering || g.State == GapIncomplete && !g.HasLoss && now.Sub(g.To) < MaxRecoveryWait
}

// Outcome returns the state that callers see. A skipped gap has the other states internally, because its opt-outs still apply.
func (g Gap) Outcome() GapState {
	if g.Since.IsZero() || !g.Until.IsZero() && g.Resumes.IsZero() && g.State == GapRecovered {
		return GapSkipped
	}
	return g.State
}

func earlierOf(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}

func laterOf(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}
