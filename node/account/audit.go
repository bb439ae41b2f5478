package account

import "time"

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
}
