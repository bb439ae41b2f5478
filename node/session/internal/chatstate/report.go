package chatstate

import (
	"cmp"
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/appsync"
)

// Report returns the event for a change of app state, if it has one. It is an appsync.Reporter.
//
// The event has the time of the change. So a patch that updates both addresses of a chat results in two identical events, of which the
// event log stores one.
func Report(ctx context.Context, client *whatsmeow.Client, change appsync.Change) []payload.Event {
	name, body := describe(addr.People(ctx, client), change)
	if name == "" {
		return nil
	}
	at := time.UnixMilli(change.Value.GetTimestamp())
	if at.Unix() <= 0 || !at.Before(account.MutedForever) { // another device chose the time
		at = time.Now()
	}
	return []payload.Event{payload.StateEvent(name, at, body)}
}

// describe returns the name and payload of the event for a change. The name is empty if there is no event.
func describe(people payload.People, change appsync.Change) (name string, body any) {
	index, value := change.Index, change.Value
	if len(index) < 2 {
		return "", nil
	}
	chatElement := 1
	switch index[0] {
	case appstate.IndexLabelEdit:
		return describeLabel(change)
	case appstate.IndexLabelAssociationChat:
		chatElement = 2
	}
	jid, ok := chatAt(index, chatElement)
	if !ok {
		return "", nil
	}
	if index[0] == appstate.IndexContact {
		return describeContact(people, jid, change)
	}
	h := people.ChatHeader(jid)
	switch kind := index[0]; {
	case kind == appstate.IndexArchive && mayDiffer(change, isArchived):
		return account.EventChatUpdate, payload.ChatUpdate{ChatHeader: h, Archived: new(isArchived(value))}
	case kind == appstate.IndexPin && mayDiffer(change, isPinned):
		return account.EventChatUpdate, payload.ChatUpdate{ChatHeader: h, Pinned: new(isPinned(value))}
	case kind == appstate.IndexMarkChatAsRead && mayDiffer(change, isUnread):
		return account.EventChatUpdate, payload.ChatUpdate{ChatHeader: h, Unread: new(isUnread(value))}
	case kind == appstate.IndexMute && mayDiffer(change, isMuted):
		return account.EventChatUpdate, payload.ChatUpdate{ChatHeader: h, MutedUntil: new(payload.MutedUntil(muteEnd(value)))}
	case kind == appstate.IndexDeleteChat && value.GetDeleteChatAction() != nil:
		return account.EventChatDeleted, payload.NewChatDeleted(h, clearedRange(value).GetLastMessageTimestamp())
	case kind == appstate.IndexClearChat && value.GetClearChatAction() != nil:
		return account.EventChatCleared, payload.ChatCleared{
			ChatDeleted:    payload.NewChatDeleted(h, clearedRange(value).GetLastMessageTimestamp()),
			IncludeStarred: len(index) > 2 && index[2] == digit(true),
		}
	case kind == appstate.IndexStar && len(index) > starMine && mayDiffer(change, isStarred):
		return account.EventStarred, payload.Starred{
			ChatHeader: h, ID: index[starID], Sender: starSender(people, jid, index), Starred: isStarred(value),
		}
	case kind == appstate.IndexLabelAssociationChat && mayDiffer(change, isLabeled):
		return account.EventChatLabel, payload.ChatLabel{ChatHeader: h, LabelID: index[1], Labeled: isLabeled(value)}
	}
	return "", nil
}

// mayDiffer reports whether a change may be visible. It is false only for a setting that was off and stays off. A first entry may override
// one under the chat's other address, and a setting that was on may have ended without a patch, as when a new message unarchives a chat.
func mayDiffer(change appsync.Change, isOn flag) bool {
	return change.Old == nil || isOn(change.Old) || isOn(change.Value)
}

// starSender returns the JID of a starred message's author, or nil if the index doesn't tell.
func starSender(people payload.People, chat types.JID, index []string) *string {
	author, ok := chatAt(index, starAuthor)
	switch {
	case index[starMine] == digit(true):
		author = people.Own
	case chat.Server != types.GroupServer:
		author = chat
	case !ok:
		return nil
	}
	return new(people.ChatHeader(author).Chat)
}

func describeLabel(change appsync.Change) (name string, body any) {
	id := change.Index[1]
	old, current := label{id, change.Old.GetLabelEditAction()}, label{id, change.Value.GetLabelEditAction()}
	switch {
	case current.isVisible() && (!old.isVisible() || old.public() != current.public()):
		l := current.public()
		return account.EventLabelUpdate, payload.LabelUpdate{ID: id, Name: l.Name, Color: l.Color}
	case old.isVisible() && !current.isVisible(): // a deletion may lack the name
		l := old.public()
		return account.EventLabelUpdate, payload.LabelUpdate{ID: id, Name: l.Name, Color: l.Color, Deleted: true}
	}
	return "", nil
}

func describeContact(people payload.People, jid types.JID, change appsync.Change) (name string, body any) {
	if jid.Server == types.GroupServer || contactName(change.Old) == contactName(change.Value) {
		return "", nil
	}
	var lid types.JID
	if named, err := addr.ParseRecipient(change.Value.GetContactAction().GetLidJID()); err == nil && named.Server == types.HiddenUserServer {
		lid = named
	}
	return account.EventContactUpdate, payload.NewContactUpdate(people, jid, lid, contactName(change.Value))
}

func contactName(v *waSyncAction.SyncActionValue) string {
	return cmp.Or(v.GetContactAction().GetFullName(), v.GetContactAction().GetFirstName())
}
