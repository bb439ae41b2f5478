package contacts

import (
	"context"
	"fmt"
	"strings"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

// forgetTimeout is how long the caller waits for a deletion. Deleting 100,000 messages takes longer.
const forgetTimeout = 15 * time.Second

// ForgetPerson deletes the stored data of the person with these addresses. Concurrent calls for one person share the deletion. After
// ownership.ErrUnknownOutcome the deletion continues until the session ends, and a repeated call reports whether it has
// finished. The other errors are ErrInvalidRecipient and store and ownership errors.
func (s *Service) ForgetPerson(ctx context.Context, names address.Chat) error {
	own := s.conn.Current()
	for _, name := range names {
		if user, _, _ := strings.Cut(name, "@"); "+"+user == own.Phone || user == own.LID {
			return fmt.Errorf("%w: this is the account's own number; use DELETE /session to delete the account's data", account.ErrInvalidRecipient)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, forgetTimeout)
	defer cancel()
	done := s.deletions.DoChan(names[0], func() (any, error) { // a panic here would end the process
		return nil, s.conn.SafeCall(func() error { return s.forget(names) })
	})
	select {
	case result := <-done:
		return result.Err
	case <-ctx.Done():
		return fmt.Errorf("%w: the deletion is still in progress", ownership.ErrUnknownOutcome)
	}
}

func (s *Service) forget(names address.Chat) error {
	err := s.purge.ErasePerson(s.conn.Context(), names, s.dropFile)
	if err != nil {
		return err
	}
	for _, name := range names { // a cached lookup would not store the person's LID again
		user, _, _ := strings.Cut(name, "@")
		s.recipients.Forget(user)
	}
	s.pictures.dropAll(s.ownNumber())
	return s.reloadSettings(s.conn.Context()) // ends the subscription to the person's presence
}

// HandleCaughtUp completes the erasures that had to wait for the messages that WhatsApp had queued. It doesn't block.
func (s *Service) HandleCaughtUp(connCtx context.Context) {
	now := time.Now()
	if connCtx.Err() != nil || s.conn.Unhandled.Load() { // some of those messages may not have been handled
		return
	}

	s.conn.Node.Work.Go(func() {
		ctx := s.conn.Context()
		if err := s.purge.CaughtUp(ctx, now); err != nil && ctx.Err() == nil {
			s.conn.Log.Warn("completing an erasure failed; retrying at the next login", "err", err)
		}
	})
}
