package lifecycle

import (
	"time"

	"session-manager/node/account"
)

// Effect is something that Machine.Step wants done. The comments below name the events that answer each effect. Of the
// effects of one step, only the last one may have an answer.
type Effect interface{ effect() }

type (
	// Read reads the account from the store. Answers: Found, Ended. If Probe is set, first check that the store accepts
	// writes again.
	Read struct{ Probe bool }
	// Connect opens a socket and logs in, or registers if no device is paired. Deadline is the connection's first
	// deadline. Answers: the events of a connection, Ended.
	Connect struct{ Deadline time.Duration }
	// Deadline replaces the connection's deadline. Answer: Overdue.
	Deadline struct{ In time.Duration }
	// Close closes the connection. Answer: Ended with the same How.
	Close struct{ How Ending }
	// Drop discards the client. The next Read creates one from what the store has then. No answer.
	Drop struct{}
	// Delete deletes the stored device, and stores the restriction that is the reason, if any. Answers: Deleted,
	// DeleteFailed.
	Delete struct{ Why account.Restriction }
	// Refresh looks for another version of WhatsApp Web than the refused one. Answer: Refreshed.
	Refresh struct{}
	// Wait waits for a random time within For, or until Proceed. Answer: Elapsed. If Store is set, it ends early with
	// Returned when the store accepts writes again. If Version is set, it ends early with Refreshed when there is
	// another version of WhatsApp Web.
	Wait struct {
		For     Span
		Store   bool
		Version bool
	}
	// Proceed interrupts the present Wait, which answers Elapsed, or the connection, which answers Ended with Ordered.
	Proceed struct{}
	// Finish ends the session. No answer.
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
type Span struct{ Least, Most time.Duration }

// Forever reports whether the span never ends.
func (s Span) Forever() bool { return s == Span{} }

// exactly returns a span with one duration in it.
func exactly(d time.Duration) Span { return Span{d, d} }

// atMost caps both ends of the span.
func (s Span) atMost(d time.Duration) Span { return Span{min(s.Least, d), min(s.Most, d)} }

// atLeast raises both ends of the span.
func (s Span) atLeast(d time.Duration) Span { return Span{max(s.Least, d), max(s.Most, d)} }
