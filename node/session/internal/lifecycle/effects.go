package lifecycle

import (
	"time"

	"session-manager/node/account"
)

// Effect is an action that Machine.Step asks the session to take. The comment of each effect names the events that
// report its result. Only the last effect of a step may have a result.
type Effect interface{ effect() }

type (
	// Read reads the account from the store. If Probe is set, it first checks that the store accepts writes again.
	// Result: Found or Ended.
	Read struct{ Probe bool }
	// Connect opens a socket and logs in, or registers if no device is paired. Deadline is the connection's first
	// deadline. Results: the events of a connection, then Ended.
	Connect struct{ Deadline time.Duration }
	// Deadline replaces the connection's deadline. Result: Overdue.
	Deadline struct{ In time.Duration }
	// Close closes the connection. Result: Ended with the same How.
	Close struct{ How Ending }
	// Drop discards the client. The next Read creates one from the stored device. It has no result.
	Drop struct{}
	// Delete deletes the stored device, and stores the restriction that caused this, if any. Result: Deleted or
	// DeleteFailed.
	Delete struct{ Why account.Restriction }
	// Refresh looks for a version of WhatsApp Web other than the rejected one. Result: Refreshed.
	Refresh struct{}
	// Wait waits for a random time within For, or until Proceed. Result: Elapsed. If Store is set, it ends early with
	// StoreRecovered when the store accepts writes again. If Version is set, it ends early with Refreshed when there is
	// another version of WhatsApp Web.
	Wait struct {
		For     Span
		Store   bool
		Version bool
	}
	// Proceed interrupts the current Wait, which results in Elapsed, or the connection, which results in Ended with
	// Ordered.
	Proceed struct{}
	// Finish ends the session. It has no result.
	Finish struct{ Cause error }
)

func (Read) effect()     {}
func (Connect) effect()  {}
func (Deadline) effect() {}
func (Close) effect()    {}
func (Drop) effect()     {}
func (Delete) effect()   {}
func (Refresh) effect()  {}
func (Wait) effect()     {}
func (Proceed) effect()  {}
func (Finish) effect()   {}

// Span is a range to pick a random duration from, so that many sessions don't reconnect at once. The zero Span never
// ends.
type Span struct{ Min, Max time.Duration }

// Forever reports whether the span never ends.
func (s Span) Forever() bool { return s == Span{} }

// exactly returns a span with one duration in it.
func exactly(d time.Duration) Span { return Span{d, d} }

// atMost caps both ends of the span.
func (s Span) atMost(d time.Duration) Span { return Span{min(s.Min, d), min(s.Max, d)} }

// atLeast raises both ends of the span.
func (s Span) atLeast(d time.Duration) Span { return Span{max(s.Min, d), max(s.Max, d)} }
