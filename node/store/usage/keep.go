package usage

import (
	"context"
	"math"
	"slices"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/outbox"
)

// needed describes the events and files that an account's webhooks and outbox still need.
type needed struct {
	last       int64 // the end of the log when the measurement began
	readers    []reader
	sequences  map[int64]bool  // events that have a delivery, or whose file an outbox item sends
	messages   map[string]bool // IDs of the messages and uploads that outbox items refer to
	firstEvent int64           // the lowest sequence number that keepEvent has kept
}

func (n *needed) init() {
	n.sequences, n.messages, n.firstEvent = make(map[int64]bool), make(map[string]bool), math.MaxInt64
}

// reader is a webhook that hasn't reached the end of the log.
type reader struct {
	webhook *account.Webhook
	cursor  int64
}

// isUnread reports whether a webhook has yet to read an event. A damaged webhook may read any type.
func (n *needed) isUnread(sequence int64, name string) bool {
	return sequence > n.last || slices.ContainsFunc(n.readers, func(r reader) bool {
		return sequence > r.cursor && (r.webhook.Damaged || r.webhook.Reads(name))
	})
}

// addItem records what an unfinished outbox item needs. messageID is set once its send is reserved.
func (n *needed) addItem(messageID string, message []byte) {
	if messageID != "" {
		n.messages[messageID] = true
	}
	for _, id := range outbox.References(message) {
		if media, ok := cloudapi.ParseMediaID(id); ok && !media.IsUpload {
			n.sequences[media.Number] = true
		}
		n.messages[id] = true
	}
}

// keepEvent reports whether an event must stay. Call it in the order of the log.
func (n *needed) keepEvent(sequence int64, name, identity string) bool {
	if n.isUnread(sequence, name) || n.sequences[sequence] || n.messages[messageID(identity)] {
		n.firstEvent = min(n.firstEvent, sequence)
		return true
	}
	// Without its edit or deletion, a kept message would show its former content again.
	return sequence > n.firstEvent && (name == account.EventEdited || name == account.EventRevoked)
}

// messageID returns the message ID in the identity of a sent or received event, or "" for other events.
func messageID(identity string) string {
	id, isSent := strings.CutPrefix(identity, eventlog.SentIdentity(""))
	if !isSent {
		_, id, _ = strings.Cut(identity, "/")
	}
	return id
}

// fileLead is how much earlier than its event a file reference may be stored.
const fileLead = time.Minute

// eventTimeSQL reads when the first event of account $1 from sequence number $2 on was stored, or the current time if there is none.
const eventTimeSQL = `SELECT COALESCE(
	(SELECT created_at FROM events WHERE cliente = $1::bigint AND sequence >= $2::bigint ORDER BY sequence LIMIT 1),
	(extract(epoch FROM clock_timestamp()) * 1000000)::bigint)`

// fileTable returns the account's file references. It keeps those that outbox items need, and those that may belong to an event from
// sequence number firstEvent on, which are the ones stored since cutoff.
func (m *measurement) fileTable(ctx context.Context, firstEvent int64) (_ *table[string], cutoff int64, _ error) {
	err := m.tracker.inTurn(ctx, func(ctx context.Context) error {
		return m.tracker.db.QueryRow(ctx, eventTimeSQL, m.cliente, firstEvent).Scan(&cutoff)
	})
	cutoff -= fileLead.Microseconds()
	var createdAt int64
	return &table[string]{
		statement: filesSQL, owner: m.cliente, columns: []any{&createdAt},
		isKept: func(id string) bool { return createdAt >= cutoff || m.needed.messages[id] },
	}, cutoff, err
}
