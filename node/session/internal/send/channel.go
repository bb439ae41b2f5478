package send

import (
	"context"
	"time"

	"session-manager/node/account"
)

// Posts in channels aren't encrypted, so package channels sends them itself. These methods give them the same queue, pace and metrics as
// other messages.

// Track calls deliver, which sends m, and counts its outcome as Send does.
func (s *Sender) Track(m *account.Message, deliver func() (account.Sent, error)) (account.Sent, error) {
	s.conn.Node.LastDirectSend.Store(new(time.Now()))
	sent, err := deliver()
	s.count(m, &sent, err)
	return sent, err
}

// CheckPace returns the *account.PacedError with which InTurn would reject a new message now, or nil.
func (s *Sender) CheckPace(m *account.Message) error { return s.checkPace(m) }

// InTurn waits until the account's pace allows m, and calls deliver with the send lock held.
func (s *Sender) InTurn(ctx context.Context, m *account.Message, deliver func() error) error {
	if err := s.waitInQueue(ctx, m); err != nil {
		return err
	}
	defer s.Unlock()
	return deliver()
}
