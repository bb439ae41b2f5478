package usage

import (
	"context"
	"time"

	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// maxRecheckAge is the age at which Recheck repeats even the measurement of a large account.
const maxRecheckAge = 5 * time.Minute

const (
	// The conditions on kind select incoming messages through the index messages_by_chat.
	hasIncomingSQL = "SELECT EXISTS (SELECT 1 FROM messages WHERE cliente = $1::bigint AND chat = $2::text AND kind < 2 AND kind <> 1)"
	markFullSQL    = "UPDATE clientes SET full_since = $2::bigint WHERE cliente = $1::bigint"
)

// AwaitsReply reports whether a full account may still send to a chat, because it stores an incoming message of that chat. A bot accepts
// an event only once it has replied, so rejecting the reply would keep the account full. The message's age doesn't matter: a suspension
// can last for days, and a full account has pruned what it has delivered.
func (m *Meter) AwaitsReply(ctx context.Context, chat address.Chat) (bool, error) {
	return m.tracker.awaitsReply(ctx, m.cliente, chat)
}

func (t *Tracker) awaitsReply(ctx context.Context, c ownership.Cliente, chat address.Chat) (found bool, _ error) {
	for _, jid := range chat {
		if err := t.db.QueryRow(ctx, hasIncomingSQL, int64(c), jid).Scan(&found); err != nil || found {
			return found, t.db.WrapError(err)
		}
	}
	return false, nil
}

// markFull stores whether the account is full, so that every node's overview can list it.
func (m *measurement) markFull(ctx context.Context, isFull bool) error {
	if isFull == m.isMarkedFull {
		return nil
	}

	var since time.Time
	if isFull {
		since = time.Now()
	}
	return m.tracker.inTurn(ctx, func(ctx context.Context) error {
		_, err := m.tracker.db.Exec(ctx, markFullSQL, m.cliente, database.Micros(since))
		return err
	})
}

// Recheck measures an account in the background, unless this node has done so recently. An idle account would otherwise stay marked as
// full after its events were delivered.
func (t *Tracker) Recheck(c ownership.Cliente) {
	t.mu.Lock()
	defer t.mu.Unlock()

	e := t.entryOf(c)
	if time.Since(e.usage.MeasuredAt) >= min(max(time.Duration(e.rows)*reusePerRow, minReuse), maxRecheckAge) {
		t.start(c, e)
	}
}
