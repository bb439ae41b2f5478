package account

import (
	"context"
	"time"
)

// AuditCommand is the Method of an entry that records a change to the whole database. Its Path names the change.
const AuditCommand = "COMMAND"

// AuditEntry records a request that changed something, and who made it.
type AuditEntry struct {
	ID        string    `json:"id"`
	At        time.Time `json:"at"`
	Key       string    `json:"key"` // the API key's name; empty if no key was required
	From      string    `json:"from"`
	Method    string    `json:"method"`
	Path      string    `json:"path"`
	Cliente   int64     `json:"cliente_id,omitempty"` // 0 if the request wasn't for a single account
	Status    int       `json:"status"`
	RequestID string    `json:"request_id"`
	Node      string    `json:"node"`

	// Chat and Tag come from the request's parameters. Like Path, they have only the last digits of a phone number.
	Chat string `json:"chat,omitempty"`
	Tag  string `json:"tag,omitempty"`
	AuditDetails
}

// AuditDetails are the parts of an AuditEntry that only the request's handler knows.
type AuditDetails struct {
	Changed []string `json:"changed,omitempty"` // names of settings or of a batch's fields; values may be secrets or texts
	Paused  *bool    `json:"paused,omitempty"`  // whether a batch was paused or resumed
}

type callerKey struct{}

// WithCaller returns a context that identifies its request, for the audit entries that the store writes itself.
func WithCaller(ctx context.Context, caller AuditEntry) context.Context {
	return context.WithValue(ctx, callerKey{}, caller)
}

// CallerOf returns the entry that was given to WithCaller, or an empty one.
func CallerOf(ctx context.Context) AuditEntry {
	caller, _ := ctx.Value(callerKey{}).(AuditEntry)
	return caller
}
