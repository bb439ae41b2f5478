// Package chatstate reads and changes how the account's phone organizes its chats: archived, pinned, muted and unread chats, cleared and
// deleted chats, stars, labels and saved contacts. All of that is app state, which package appsync fetches and writes.
//
// App state names a direct chat by phone number or by LID, depending on the device that wrote the entry and on when it did. This package
// treats both as one chat. When it reads, the newest entry wins. When it writes, it uses the LID if that is known, and also updates an
// entry under the other address that would contradict the new one.
package chatstate

import (
	"context"
	"errors"
	"slices"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/appsync"
	"session-manager/node/session/internal/botpause"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/contacts"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/send"
)

// Service runs one account's commands about the state of its chats. It has no state of its own, and is safe for concurrent use. All fields
// must be set.
type Service struct {
	Conn     *conn.Conn
	Sync     *appsync.Syncer
	Contacts *contacts.Service
	Keyed    *keyed.Requests
	Sender   *send.Sender
	Messages MessageStore
	Reads    send.ReadStore
	Pauses   *botpause.List
}

// chat is a resolved chat.
type chat struct {
	account.ChatID
	jid       types.JID // the address to write
	addresses []string  // the addresses to read, starting with jid
	people    payload.People
}

// resolveChat resolves the chat that a caller has named. It doesn't verify a group's JID or a LID, because the phone keeps the chats of
// groups and people that no longer exist. For the same reason, it accepts a number that has left WhatsApp if it has stored messages.
func (s *Service) resolveChat(ctx context.Context, name string) (chat, error) {
	jid, err := addr.ParseChat(name)
	if err != nil {
		return chat{}, err
	}
	client, err := s.Conn.CurrentClient()
	if err != nil {
		return chat{}, s.Conn.CheckError(err)
	}
	c := chat{ChatID: account.ChatID{JID: jid.String()}, jid: jid, addresses: []string{jid.String()}, people: addr.People(ctx, client)}
	if jid.Server == types.GroupServer || addresstext.IsService(name) {
		return c, nil
	}
	pn, lid, err := s.Contacts.AddressesOf(ctx, name)
	if errors.Is(err, account.ErrNotOnWhatsApp) {
		if stored, err := s.latestMessages(ctx, c); err != nil || len(stored) > 0 {
			c.Person = address.PersonAt(c.JID)
			return c, err
		}
	}
	if err != nil {
		return chat{}, err
	}
	known := slices.DeleteFunc([]types.JID{lid, pn}, types.JID.IsEmpty)
	c.jid, c.addresses = known[0], addr.Strings(known)
	c.ChatID = account.ChatID{JID: c.addresses[len(known)-1], Person: address.Person{Phone: pn.User, LID: lid.String()}}
	return c, nil
}

// entriesOf returns the entries whose index starts with kind, one of the chat's addresses, and rest.
func (s *Service) entriesOf(ctx context.Context, c chat, name appstate.WAPatchName, kind string, rest ...string) ([]appsync.Entry, error) {
	var all []appsync.Entry
	for _, address := range c.addresses {
		entries, err := s.Sync.Read(ctx, name, append([]string{kind, address}, rest...)...)
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	return all, nil
}

// newest returns the value that was written last, or nil if there are no entries.
func newest(entries []appsync.Entry) (value *waSyncAction.SyncActionValue) {
	for _, e := range entries {
		if value == nil || e.Value.GetTimestamp() > value.GetTimestamp() {
			value = e.Value
		}
	}
	return value
}

// flag reads a setting that is on or off from a value, which may be nil.
type flag func(*waSyncAction.SyncActionValue) bool

func isArchived(v *waSyncAction.SyncActionValue) bool { return v.GetArchiveChatAction().GetArchived() }
func isPinned(v *waSyncAction.SyncActionValue) bool   { return v.GetPinAction().GetPinned() }
func isMuted(v *waSyncAction.SyncActionValue) bool    { return v.GetMuteAction().GetMuted() }
func isStarred(v *waSyncAction.SyncActionValue) bool  { return v.GetStarAction().GetStarred() }
func isLabeled(v *waSyncAction.SyncActionValue) bool {
	return v.GetLabelAssociationAction().GetLabeled()
}

func isUnread(v *waSyncAction.SyncActionValue) bool {
	return v.GetMarkChatAsReadAction() != nil && !v.GetMarkChatAsReadAction().GetRead()
}

// overwrite returns m, and a copy of it for each entry with another index whose setting differs from m's. Without the copies, a device that
// keeps a chat's addresses apart would show the old setting.
func overwrite[T comparable](
	m appstate.MutationInfo, entries []appsync.Entry, setting func(*waSyncAction.SyncActionValue) T,
) []appstate.MutationInfo {
	mutations := []appstate.MutationInfo{m}
	for _, e := range entries {
		if !slices.Equal(e.Index, m.Index) && setting(e.Value) != setting(m.Value) {
			mutations = append(mutations, appstate.MutationInfo{Index: e.Index, Version: m.Version, Value: m.Value})
		}
	}
	return mutations
}

// update is like overwrite, but returns no mutations if m is known to change nothing. A chat without entries may still have the setting on
// the phone, because deleting a person's data deletes their entries from the stored copy.
func update[T comparable](
	m appstate.MutationInfo, entries []appsync.Entry, setting func(*waSyncAction.SyncActionValue) T,
) []appstate.MutationInfo {
	if len(entries) > 0 && setting(newest(entries)) == setting(m.Value) {
		return nil
	}
	return overwrite(m, entries, setting)
}

// write fetches a collection and sends the mutations that build returns, if any. It calls build again if another device writes first.
func (s *Service) write(
	ctx context.Context, name appstate.WAPatchName, build func(ctx context.Context) ([]appstate.MutationInfo, error),
) error {
	return s.Sync.Write(ctx, name, func(ctx context.Context) (appstate.PatchInfo, error) {
		mutations, err := build(ctx)
		return appstate.PatchInfo{Type: name, Mutations: mutations}, err
	})
}

// chatAt parses the element of an index that names a chat. ok is false unless that is a person or a group.
func chatAt(index []string, i int) (jid types.JID, ok bool) {
	if i >= len(index) {
		return jid, false
	}
	jid, err := addr.ParseChat(index[i])
	return jid, err == nil
}

// groupByChat groups entries by the chat that element i of their index names. It omits channels and other kinds of chats.
func (s *Service) groupByChat(ctx context.Context, entries []appsync.Entry, i int) (map[account.ChatID][]appsync.Entry, error) {
	client, err := s.Conn.CurrentClient()
	if err != nil {
		return nil, s.Conn.CheckError(err)
	}
	var lids, pns []types.JID
	for _, e := range entries {
		switch jid, _ := chatAt(e.Index, i); jid.Server {
		case types.HiddenUserServer:
			lids = append(lids, jid)
		case types.DefaultUserServer:
			pns = append(pns, jid)
		}
	}
	people, err := addr.ManyPeople(ctx, client, lids, pns)
	if err != nil {
		return nil, s.Conn.CheckError(err)
	}
	byChat := make(map[account.ChatID][]appsync.Entry)
	for _, e := range entries {
		if jid, ok := chatAt(e.Index, i); ok {
			id := account.ChatID{Person: people.Identify(jid, types.EmptyJID)}
			id.JID, _ = people.Chat(jid, types.EmptyJID)
			byChat[id] = append(byChat[id], e)
		}
	}
	return byChat, nil
}
