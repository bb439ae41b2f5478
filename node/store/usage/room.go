package usage

import (
	"cmp"
	"context"
	"fmt"
	"math"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// OutboxRoom returns how many bytes the files of an account's outbox and one more item may take together, or account.ErrStorageFull. It
// serves any node. The outbox gets half of the limit: it is never pruned, so it would otherwise evict all messages. chat is the item's
// recipient; see Meter.AwaitsReply.
func (t *Tracker) OutboxRoom(ctx context.Context, c ownership.Cliente, chat address.Chat) (int64, error) {
	if err := t.refreshLimit(ctx, c); err != nil {
		return 0, err
	}
	if full := t.check(ctx, c, true); full != nil {
		if isReply, err := t.awaitsReply(ctx, c, chat); !isReply {
			return 0, cmp.Or(err, full)
		}
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entryOf(c)
	if e.usage.Limit == 0 {
		return math.MaxInt64, nil
	}
	return e.usage.Limit/2 - e.items, nil
}

// HistoryRoom returns how many bytes of old messages the account may import. They are appended to the log, so pruning would delete recent
// messages first. The room ends at the level to which an account is pruned, or each pruning would make room for more of them.
func (m *Meter) HistoryRoom(ctx context.Context) (int64, error) {
	t := m.tracker
	if t.isLimited(m.cliente) {
		if err := t.awaitMeasurement(ctx, m.cliente); err != nil {
			return 0, err
		}
	}

	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entryOf(m.cliente)
	if e.usage.Limit == 0 {
		return math.MaxInt64, nil
	}
	if e.usage.MeasuredAt.IsZero() {
		return 0, fmt.Errorf("%w: the account's storage couldn't be measured", account.ErrStoreUnavailable)
	}
	return max(e.usage.Limit-e.usage.Limit/steps-e.usage.Used-e.added, 0), nil
}

// awaitMeasurement is like read, but waits for a measurement however long it takes.
func (t *Tracker) awaitMeasurement(ctx context.Context, c ownership.Cliente) error {
	t.read(ctx, c, true)

	t.mu.Lock()
	running := t.entryOf(c).running
	t.mu.Unlock()
	if running == nil {
		return nil
	}

	select {
	case <-running:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%w: %w", account.ErrStoreUnavailable, ctx.Err())
	}
}
