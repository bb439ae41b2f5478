package chatstate

import (
	"context"
	"errors"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
)

// maxMarkAge limits the work after a full fetch, because a collection keeps an entry for every chat that was ever marked or deleted.
const maxMarkAge = 30 * 24 * time.Hour

// HandleFullSync applies the deletions, clearings and read marks in a collection that whatsmeow has fetched in full. It doesn't block.
//
// whatsmeow does that for a collection's first change, after a link and for a repair, and then reports no changes. Its option
// EmitAppStateEventsOnFullSync would store the address book with one transaction for each contact.
func (s *Service) HandleFullSync(connCtx context.Context, client *whatsmeow.Client, e *events.AppStateSyncComplete) {
	if e.Version == 0 || e.Name != appstate.WAPatchRegularHigh && e.Name != appstate.WAPatchRegularLow {
		return
	}

	s.Conn.Node.Work.Go(func() {
		err := s.Conn.SafeCall(func() error { return s.applyMarks(s.Conn.Context(), client, e.Name) })
		if err != nil && connCtx.Err() == nil {
			s.Conn.Log.Warn("applying the phone's changes to chats failed; they may still count as unread", "err", err)
		}
	})
}

// applyMarks may apply an entry for the second time. That is harmless, because an entry covers no later message.
func (s *Service) applyMarks(ctx context.Context, client *whatsmeow.Client, name appstate.WAPatchName) error {
	entries, err := s.Sync.Peek(ctx, client, name)
	if err != nil {
		return err
	}

	people := addr.People(ctx, client)
	for _, e := range entries {
		jid, ok := chatAt(e.Index, 1)
		at := time.UnixMilli(e.Value.GetTimestamp())
		if !ok || time.Since(at) > maxMarkAge {
			continue
		}

		switch mark := e.Value.GetMarkChatAsReadAction(); {
		case e.Index[0] == appstate.IndexDeleteChat, e.Index[0] == appstate.IndexClearChat:
			err = s.Dismiss(ctx, addr.OfChat(people, jid, types.EmptyJID), clearedRange(e.Value), at)
		case mark.GetRead():
			_, err = s.MarkRangeRead(ctx, addr.OfChat(people, jid, types.EmptyJID), mark.GetMessageRange(), at)
		}
		if err != nil && !errors.Is(err, account.ErrValueRejected) {
			return err
		}
	}
	return nil
}
