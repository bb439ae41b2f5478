package outbox

import (
	"context"

	"session-manager/node/lib/fair"
)

// slot is an account's place in one of the Scheduler's pools of turns. The right pool and the API key to charge depend on the item that is
// being sent, so the slot can move during a turn.
type slot struct {
	pool   *fair.Pool  // nil unless the slot is held
	holder fair.Holder // kept after release, because the next item probably has the same key
}

// moveTo gives up the current place and waits for one in pool, unless the slot is already there for the same holder.
func (s *slot) moveTo(ctx context.Context, pool *fair.Pool, h fair.Holder) error {
	if s.pool == pool && s.holder == h {
		return nil
	}
	s.release()
	if err := pool.Acquire(ctx, h, 1); err != nil {
		return err
	}
	s.pool, s.holder = pool, h
	return nil
}

// release gives up the slot, if it is held.
func (s *slot) release() {
	if s.pool != nil {
		s.pool.Release(s.holder, 1)
		s.pool = nil
	}
}
