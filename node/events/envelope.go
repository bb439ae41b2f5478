package events

import (
	"encoding/json"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Envelope is the JSON form of an event in streams and webhooks.
type Envelope struct {
	ID        string            `json:"id"`
	Event     string            `json:"event"`
	Timestamp string            `json:"timestamp"` // RFC 3339, UTC, milliseconds
	Cliente   ownership.Cliente `json:"cliente_id"`
	Sequence  *int64            `json:"sequence"` // null for a transient event
	Node      string            `json:"node"`
	Epoch     string            `json:"epoch"`
	Metadata  map[string]string `json:"metadata"` // set on the webhook; empty in a stream
	Payload   json.RawMessage   `json:"payload"`
}

// NewEnvelope returns the envelope of an account's event.
func NewEnvelope(c ownership.Cliente, e *account.Event, metadata map[string]string) Envelope {
	v := Envelope{
		ID: e.ID, Event: e.Name, Timestamp: e.At.UTC().Format("2006-01-02T15:04:05.000Z07:00"), Cliente: c,
		Node: e.Node, Epoch: e.Epoch, Metadata: metadata, Payload: e.Payload,
	}
	if !e.IsTransient() {
		v.Sequence = &e.Sequence
	}
	if metadata == nil {
		v.Metadata = map[string]string{}
	}
	return v
}
