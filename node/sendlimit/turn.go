package sendlimit

import (
	"context"
	"math"
	"sync"
	"time"
)

// maxTurn ends the turn of a message that nothing acknowledges, or that waits for a lock whose holder waits for WhatsApp.
const maxTurn = 500 * time.Millisecond

// IncomingSlots returns the number of slots for incoming messages. Few of them keep the database's queue short, but they must keep its
// connections busy.
func IncomingSlots(storeConns int) int { return max(DefaultSlots()/4, 2*storeConns) }

// Turn is one account's use of a Limit for incoming messages, which are never rejected. It is safe for concurrent use.
type Turn struct {
	account *Account

	mu      sync.Mutex  // guards the fields below; Limit.mu may be taken while it is held
	isTaken bool        // a message waits for the turn, or has it
	expiry  *time.Timer // nil unless a message has the turn
}

// Turn returns the state of an account that has received nothing yet.
func (l *Limit) Turn(id int64) *Turn { return &Turn{account: l.Account(id)} }

// Take waits for the account's turn, unless the account already has it or waits for it. The turn lasts until End, or for maxTurn.
func (t *Turn) Take(ctx context.Context) error {
	t.mu.Lock()
	wasTaken := t.isTaken
	t.isTaken = true
	t.mu.Unlock()
	if wasTaken {
		return nil
	}

	t.account.Enter(math.MaxInt64)
	err := t.account.Acquire(ctx)

	t.mu.Lock()
	defer t.mu.Unlock()

	if err != nil {
		t.account.Leave()
		t.isTaken = false
		return err
	}
	t.expiry = time.AfterFunc(maxTurn, t.End)
	return nil
}

// End ends the account's turn, if it has one. It doesn't block.
func (t *Turn) End() {
	t.mu.Lock()
	defer t.mu.Unlock()

	if t.expiry == nil {
		return
	}

	t.expiry.Stop()
	t.expiry = nil
	t.isTaken = false
	t.account.Release()
	t.account.Leave()
}
