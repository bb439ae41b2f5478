package workload

import (
	"fmt"
	"time"

	"session-manager/node/ownership"
)

// Message records one text between an account and a phone, in either direction.
type Message struct {
	Account ownership.Cliente
	Phone   string // number of the phone that receives or writes the message
	// To is the address of an outgoing message if it differs from Phone: a group, or another spelling of the number.
	To string
	// Text must be unique among outgoing messages. It yields their idempotency key, and identifies them on the phone even if a
	// duplicate was sent under another ID.
	Text string

	ID       string    // WhatsApp's message ID; empty unless the message was accepted
	Started  time.Time // start of the first attempt
	Accepted time.Time // when the cluster accepted an outgoing message, or the emulator an incoming one
	Failures []Failure // failed attempts, oldest first
	Err      error     // why the sender gave up
}

// Failure is a failed attempt to send a message.
type Failure struct {
	At  time.Time
	Err error
}

// IsAccepted reports whether the sender got an ID for the message. An accepted message must arrive.
func (m Message) IsAccepted() bool { return m.ID != "" }

// Latency returns the time from the first attempt until the message was accepted, or 0 if it wasn't.
func (m Message) Latency() time.Duration {
	if m.Accepted.IsZero() {
		return 0
	}
	return m.Accepted.Sub(m.Started)
}

// String describes the message in enough detail to find it in the logs.
func (m Message) String() string {
	return fmt.Sprintf("%q (ID %q, account %s, phone %s, started %s, latency %v, %d failed attempts)", m.Text, m.ID, m.Account, m.Phone,
		m.Started.Format("15:04:05.000"), m.Latency().Round(time.Millisecond), len(m.Failures))
}

// Latencies returns the latencies of the accepted messages.
func Latencies(messages []Message) []time.Duration {
	var latencies []time.Duration
	for _, m := range messages {
		if m.IsAccepted() {
			latencies = append(latencies, m.Latency())
		}
	}
	return latencies
}

// IDs returns the IDs of the accepted messages.
func IDs(messages []Message) []string {
	var ids []string
	for _, m := range messages {
		if m.IsAccepted() {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// Describe returns a description of each message.
func Describe(messages []Message) []string {
	lines := make([]string, len(messages))
	for i, m := range messages {
		lines[i] = m.String()
	}
	return lines
}
