package profile

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/addr"
)

// maxPaceWait is how long the message that sets a timer may wait for the account's send pace.
const maxPaceWait = 10 * time.Second

// SetChatTimer sets a chat's timer, and stores it for later messages. It returns the errors of groups.Service.ChangeGroup for a group, and
// otherwise those of send.Sender.Send.
func (s Service) SetChatTimer(ctx context.Context, c *account.SetChatTimer) error {
	chat, err := addr.ParseRecipient(c.Chat)
	switch {
	case err != nil:
		return err
	case chat.Server == types.GroupServer:
		settings := account.GroupSettings{Disappearing: new(int(c.Seconds))}
		return s.Groups.ChangeGroup(ctx, &account.ChangeGroup{ID: c.Chat, GroupSettings: settings})
	}
	// whatsmeow's SetDisappearingTimer picks a random message ID, so a retry would show the notice twice.
	sent, err := s.Sender.Send(ctx, account.Message{
		To: c.Chat, Timer: &c.Seconds, IncludeChat: true, Key: c.Key, BodyHash: c.BodyHash, MaxPaceWait: maxPaceWait,
	})
	if err != nil {
		return err
	}
	c.Replayed = sent.Replayed

	// WhatsApp's time is in seconds, like that of the other person's changes. A replay stores the timer in case the first attempt couldn't,
	// but must not undo a later change.
	timer := account.ChatTimer{Seconds: c.Seconds, SetAt: sent.Timestamp}
	if sent.Replayed && !s.Timers.Get(sent.Chat, sent.LID).SetAt.Before(timer.SetAt) {
		return nil
	}
	if sent.Chat == "" || !s.Timers.Save(s.Conn.Context(), timer, sent.Chat, sent.LID) {
		return fmt.Errorf("%w: the timer was sent, but not stored", ownership.ErrUnknownOutcome)
	}
	return nil
}

// ReadChatTimer returns a chat's timer in seconds. For a group it asks WhatsApp, because the stored timer is known only after the first
// message to it. A group that the account has left has no timer.
func (s Service) ReadChatTimer(ctx context.Context, name string) (uint32, error) {
	chat, err := addr.ParseChat(name)
	if err != nil {
		return 0, err
	}
	if chat.Server == types.GroupServer {
		group, err := s.Groups.ReadGroup(ctx, name)
		if errors.Is(err, account.ErrNotInGroup) || errors.Is(err, account.ErrGroupUnknown) {
			return 0, nil
		}
		return uint32(group.Disappearing), err
	}
	addresses, err := s.Recipients.Addresses(ctx, chat)
	return s.Timers.Get(addr.Strings(addresses)...).Seconds, err
}
