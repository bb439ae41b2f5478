package chatstate

import (
	"context"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/session/internal/appsync"
)

// ReadSettings returns the settings and labels of a chat.
func (s *Service) ReadSettings(ctx context.Context, name string) (set account.ChatSettings, err error) {
	c, err := s.resolveChat(ctx, name)
	if err != nil {
		return set, err
	}
	deletions, err := s.readDeletions(ctx)
	if err != nil {
		return set, err
	}
	list, err := s.readListEntries(ctx, c, deletions)
	if err != nil {
		return set, err
	}
	mutes, err := s.entriesOf(ctx, c, appstate.WAPatchRegularHigh, appstate.IndexMute)
	if err != nil {
		return set, err
	}
	set = account.ChatSettings{
		ChatID: c.ChatID, Archived: isArchived(newest(list.archives)), Pinned: isPinned(newest(list.pins)), Unread: isUnread(newest(list.marks)),
	}
	if end := muteEnd(newest(mutes)); end.After(time.Now()) {
		set.MutedUntil = end
	}
	set.Labels, err = s.labelsOf(ctx, c)
	return set, err
}

// listEntries are the entries that determine a chat's place in the phone's list.
type listEntries struct{ archives, pins, marks []appsync.Entry }

// readDeletions reads the entries of all deleted chats.
func (s *Service) readDeletions(ctx context.Context) ([]appsync.Entry, error) {
	return s.Sync.Read(ctx, appstate.WAPatchRegularHigh, appstate.IndexDeleteChat)
}

// readListEntries reads the entries of a chat that were written since its last deletion. A deleted chat leaves the list, but its entries
// stay in app state.
func (s *Service) readListEntries(ctx context.Context, c chat, deletions []appsync.Entry) (list listEntries, err error) {
	var deleted int64
	for _, e := range deletions {
		if len(e.Index) > 1 && slices.Contains(c.addresses, e.Index[1]) {
			deleted = max(deleted, e.Value.GetTimestamp())
		}
	}
	for kind, entries := range map[string]*[]appsync.Entry{
		appstate.IndexArchive: &list.archives, appstate.IndexPin: &list.pins, appstate.IndexMarkChatAsRead: &list.marks,
	} {
		all, err := s.entriesOf(ctx, c, appstate.WAPatchRegularLow, kind)
		if err != nil {
			return list, err
		}
		*entries = slices.DeleteFunc(all, func(e appsync.Entry) bool { return e.Value.GetTimestamp() < deleted })
	}
	return list, nil
}

// muteEnd returns the end of a mute, which may have passed, or the zero time if the value isn't a mute.
func muteEnd(v *waSyncAction.SyncActionValue) time.Time {
	switch end := v.GetMuteAction().GetMuteEndTimestamp(); {
	case !isMuted(v):
		return time.Time{}
	case end < 0, end >= account.MutedForever.UnixMilli():
		return account.MutedForever
	default:
		return time.UnixMilli(end)
	}
}

// ChangeSettings changes the settings of a chat. The mute belongs to another collection than the rest, so it takes a second patch.
func (s *Service) ChangeSettings(ctx context.Context, change *account.ChangeChatSettings) error {
	c, err := s.resolveChat(ctx, change.Chat)
	if err != nil {
		return err
	}
	applied := func(name string, isSet bool) {
		if isSet && !slices.Contains(change.Applied, name) { // the caller repeats the command after a reconnect
			change.Applied = append(change.Applied, name)
		}
	}
	if change.Archived != nil || change.Pinned != nil || change.Unread != nil {
		if err := s.changeList(ctx, c, change); err != nil {
			return err
		}
		applied("archived", change.Archived != nil)
		applied("pinned", change.Pinned != nil)
		applied("unread", change.Unread != nil)
	}
	if change.MutedUntil != nil {
		err = s.mute(ctx, c, *change.MutedUntil)
		applied("muted_until", err == nil)
	}
	return err
}

// changeList archives, pins and marks a chat in one patch. As on the phone, a chat can't be both archived and pinned.
func (s *Service) changeList(ctx context.Context, c chat, change *account.ChangeChatSettings) error {
	archived, pinned := change.Archived, change.Pinned
	if archived != nil && *archived {
		pinned = new(false)
	} else if pinned != nil && *pinned {
		archived = new(false)
	}
	var messages []account.Event
	err := s.write(ctx, appstate.WAPatchRegularLow, func(ctx context.Context) (mutations []appstate.MutationInfo, err error) {
		deletions, err := s.readDeletions(ctx)
		if err != nil {
			return nil, err
		}
		list, err := s.readListEntries(ctx, c, deletions)
		if err != nil {
			return nil, err
		}
		if messages, err = s.latestMessages(ctx, c); err != nil {
			return nil, err
		}
		covered := cutoffOf(messages).messageRange(c, messages)
		if archived != nil {
			m := appstate.BuildArchive(c.jid, *archived, time.Time{}, nil).Mutations[0]
			if m.Value.ArchiveChatAction.MessageRange = covered; *archived { // a new message may have unarchived the chat without a patch
				mutations = overwrite(m, list.archives, isArchived)
			} else {
				mutations = update(m, list.archives, isArchived)
			}
		}
		if pinned != nil {
			pins := update(appstate.BuildPin(c.jid, *pinned).Mutations[0], list.pins, isPinned)
			if *pinned && len(pins) > 0 {
				err = s.checkPinLimit(ctx, deletions)
			}
			mutations = append(mutations, pins...)
		}
		if change.Unread != nil { // always written, because the mark also covers the messages since the last one
			m := appstate.BuildMarkChatAsRead(c.jid, !*change.Unread, time.Time{}, nil).Mutations[0]
			m.Value.MarkChatAsReadAction.MessageRange = covered
			mutations = append(mutations, overwrite(m, list.marks, isUnread)...)
		}
		return mutations, err
	})
	if err != nil || change.Unread == nil || *change.Unread {
		return err
	}
	return s.resetUnreadCount(ctx, c, messages)
}

// ClearUnreadMark removes a chat's "marked as unread", if it has that mark. It does nothing unless the account follows these marks, so that
// an account that only sends read receipts need not fetch and store its app state.
func (s *Service) ClearUnreadMark(ctx context.Context, name string) error {
	if follows, err := s.Sync.Follows(ctx, appstate.WAPatchRegularLow); err != nil || !follows {
		return err
	}
	if err := s.Conn.Admit(); err != nil {
		return err
	}
	defer s.Conn.Leave()

	c, err := s.resolveChat(ctx, name)
	if err != nil {
		return err
	}
	marks, err := s.entriesOf(ctx, c, appstate.WAPatchRegularLow, appstate.IndexMarkChatAsRead)
	if err != nil || !isUnread(newest(marks)) {
		return err
	}
	return s.changeList(ctx, c, &account.ChangeChatSettings{Unread: new(false)})
}

// resetUnreadCount marks these messages of a chat, and all earlier ones, as read in the chat index.
func (s *Service) resetUnreadCount(ctx context.Context, c chat, messages []account.Event) error {
	mark := account.ReadMark{Chat: c.addresses, Silent: true, CallsUntil: account.AllCalls}
	for _, m := range message.ParseAll(messages) {
		mark.IDs = append(mark.IDs, m.ID)
	}
	return afterChange(s.Reads.MarkRead(ctx, mark))
}

// checkPinLimit returns ErrPinLimit if no further chat can be pinned.
func (s *Service) checkPinLimit(ctx context.Context, deletions []appsync.Entry) error {
	entries, err := s.Sync.Read(ctx, appstate.WAPatchRegularLow, appstate.IndexPin)
	if err != nil {
		return err
	}
	byChat, err := s.groupByChat(ctx, slices.Concat(entries, deletions), 1)
	pinned := 0
	for _, history := range byChat {
		if isPinned(newest(history)) { // false if the chat was deleted since
			pinned++
		}
	}
	if pinned >= account.MaxPinnedChats {
		return account.ErrPinLimit
	}
	return err
}

// mute mutes a chat until a time, or unmutes it if that is zero.
func (s *Service) mute(ctx context.Context, c chat, until time.Time) error {
	var end *int64 // nil means forever
	if !until.IsZero() && until.Before(account.MutedForever) {
		end = new(until.UnixMilli())
	}
	return s.write(ctx, appstate.WAPatchRegularHigh, func(ctx context.Context) ([]appstate.MutationInfo, error) {
		entries, err := s.entriesOf(ctx, c, appstate.WAPatchRegularHigh, appstate.IndexMute)
		return update(appstate.BuildMuteAbs(c.jid, !until.IsZero(), end).Mutations[0], entries, muteEnd), err
	})
}
