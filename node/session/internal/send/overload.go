package send

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"session-manager/node/account"
)

// workTime is kept free for an overloaded node's own work on a message. Without it, a message that gets its slot at the last moment would
// time out with an unknown outcome.
const workTime = 3 * time.Second

// errOverloaded is also ErrBusy, because it means the same for a retry: this request did nothing.
var errOverloaded = fmt.Errorf("%w: %w", account.ErrOverloaded, account.ErrBusy)

// patience returns the longest wait for the node's other sends with which the message is still accepted.
func (p *pipeline) patience(ctx context.Context) time.Duration {
	if p.fromOutbox {
		return math.MaxInt64
	}
	return timeToWait(ctx)
}

// joinLine takes the message's turn early if the node has a line. Otherwise the lookups of all waiting messages would run at once, and
// crowd out the messages that have a slot. A message with a pace or a file takes its turn last, because it has other waits.
func (p *pipeline) joinLine(ctx context.Context) error {
	if !p.isLight || p.recipient.message.Forward != nil || p.sender.MinInterval() > 0 || p.sender.conn.Node.Sends.Waiting() == 0 {
		return nil
	}

	p.request.Suspend()
	return p.waitForTurn(ctx)
}

// blameOverload replaces ErrBusy while the node has a line, because that has made the account's earlier messages slow.
func (s *Sender) blameOverload(err error) error {
	if errors.Is(err, account.ErrBusy) && s.conn.Node.Sends.Waiting() > 0 {
		return fmt.Errorf("%w: %w", account.ErrOverloaded, err)
	}
	return err
}

// lockWithSlot acquires the send lock, and then one of the node's slots.
func (s *Sender) lockWithSlot(ctx context.Context) error {
	if err := s.Lock(ctx); err != nil {
		return err
	}

	if err := s.acquireSlot(ctx); err != nil {
		s.Unlock()
		return err
	}
	return nil
}

// acquireSlot waits for a slot. A stop ends the wait, so that a handover doesn't last as long as the line. The next owner then sends.
func (s *Sender) acquireSlot(ctx context.Context) error {
	if s.conn.Sends.TryAcquire() {
		return nil
	}

	ctx, stop := s.conn.UntilStop(ctx)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, timeToWait(ctx)-workTime)
	defer cancel()

	if s.conn.Sends.Acquire(ctx) != nil {
		return s.conn.OrStopped(ctx, errOverloaded)
	}
	return nil
}
