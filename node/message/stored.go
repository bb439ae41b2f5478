// Package message says what a stored message looks like now. It does no I/O.
//
// The event log only grows: a message is one event, and each edit, deletion, reaction and vote is another, called a change. To get the
// result, [Parse] the events, add WhatsApp's responses with [SetAcks], and [Fold] the changes into their message.
package message

import (
	"encoding/json"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// Stored is a message, or a change to one, as the event log has it.
type Stored struct {
	payload.Message
	Entry account.Event
	// Ack is the delivery state. What the API sends is stored before it leaves, so it is AckPending until SetAcks finds a receipt.
	Ack account.Ack
}

// Parse reads an event. Chat is empty if the event concerns no chat, or if an erasure has emptied it.
func Parse(e account.Event) *Stored {
	m := &Stored{Entry: e}
	_ = json.Unmarshal(e.Payload, &m.Message) // other events may use a field's name for another type, and the rest still parses

	if m.Source != payload.SourceAPI {
		m.Ack = max(account.AckServer, m.HistoryAck)
	}
	return m
}

// ParseAll reads the events that concern a chat, in their order.
func ParseAll(events []account.Event) (list []*Stored) {
	for _, e := range events {
		if m := Parse(e); m.Chat != "" {
			list = append(list, m)
		}
	}
	return list
}

// IsMessage reports whether the event is a message, as opposed to a change or a call.
func (m *Stored) IsMessage() bool {
	name := m.Entry.Name
	return name == account.EventMessage || name == account.EventSent || name == account.EventUndecryptable
}

// IsRejected reports whether WhatsApp has rejected the message or change, so that no phone has it.
func (m *Stored) IsRejected() bool { return m.Ack == account.AckError }

// OwnIDs returns the IDs of the account's own messages and changes, whose receipts SetAcks needs.
func OwnIDs(list []*Stored) (ids []string) {
	for _, m := range list {
		if m.FromMe {
			ids = append(ids, m.ID)
		}
	}
	return ids
}

// SetAcks applies the receipts, by message ID, to the account's own messages and changes.
func SetAcks(list []*Stored, acks map[string]account.Ack) {
	for _, m := range list {
		if ack, ok := acks[m.ID]; ok && m.FromMe && (!m.History || ack > m.Ack) {
			m.Ack = ack
		}
	}
}
