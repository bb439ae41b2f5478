package chatstate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waSyncAction"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/message"
	"session-manager/node/ownership"
)

// Dismiss records that the account has cleared or deleted a chat, or blocked its person, at a time. The covered messages count as read,
// and the chat no longer needs a person unless a later one has arrived.
func (s *Service) Dismiss(ctx context.Context, jids address.Chat, covered *waSyncAction.SyncActionMessageRange, at time.Time) error {
	if hasLater, err := s.MarkRangeRead(ctx, jids, covered, at); err != nil || hasLater {
		return err
	}
	return s.Pauses.EndWait(ctx, jids, at)
}

// MarkRangeRead marks the covered messages of a chat, and its missed calls up to a time, as read without receipts. A nil range covers the
// messages up to that time. hasLater reports whether an incoming message follows the range.
func (s *Service) MarkRangeRead(
	ctx context.Context, jids address.Chat, covered *waSyncAction.SyncActionMessageRange, at time.Time,
) (hasLater bool, err error) {
	events, err := s.latestMessages(ctx, chat{addresses: jids})
	if err != nil {
		return false, err
	}
	latest := message.ParseAll(events)

	end := cmp.Or(covered.GetLastMessageTimestamp(), at.Unix())
	var listed []string // a range may list its last messages, to say where in its last second it ends
	for _, m := range covered.GetMessages() {
		listed = append(listed, m.GetKey().GetID())
	}
	var lastListed int64
	for _, m := range latest {
		if slices.Contains(listed, m.ID) {
			lastListed = max(lastListed, m.Entry.Sequence)
		}
	}

	mark := account.ReadMark{Chat: jids, IDs: listed, Silent: true, CallsUntil: at}
	for _, m := range latest {
		if written := m.Entry.At.Unix(); written < end || written == end && (len(listed) == 0 || m.Entry.Sequence < lastListed) {
			mark.IDs = append(mark.IDs, m.ID)
		} else if !m.FromMe && !slices.Contains(listed, m.ID) {
			hasLater = true
		}
	}
	return hasLater, s.Reads.MarkRead(ctx, mark)
}

// Block blocks a person and dismisses their chat, or unblocks them.
func (s *Service) Block(ctx context.Context, command *account.Block) error {
	jids, err := s.Contacts.Block(ctx, command)
	if err != nil || command.Unblock {
		return err
	}
	return afterChange(s.Dismiss(ctx, jids, nil, time.Now()))
}

// afterChange translates the error of marking a chat after WhatsApp has accepted a change. The caller must not conclude that nothing was
// done.
func afterChange(err error) error {
	if errors.Is(err, account.ErrStoreUnavailable) {
		return fmt.Errorf("%w: the change was made, but the chat may still count as unread: %v", ownership.ErrUnknownOutcome, err)
	}
	return err
}
