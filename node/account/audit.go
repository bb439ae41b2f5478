package account

import "time"

// Act is something that was ordered, and by whom.
type Act struct {
	ID        string    `json:"id"`
	At        time.Time `json:"at"`
	Key       string    `json:"key"` // its name; "": none was needed
	From      string    `json:"from"`
	Method    string    `json:"method"`
	Path      string    `json:"path"`
	Cliente   int64     `json:"cliente_id,omitempty"` // 0: no single one
	Status    int       `json:"status"`
	RequestID string    `json:"request_id"`
	Node      string    `json:"node"`
}
