package phone

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
)

// AppStateChange is what a user changes on a phone. Unset fields change nothing. The phone sends one patch per affected collection.
type AppStateChange struct {
	// Chat is the phone number or group JID of the chat that the next fields change. The patch names a person by LID, as on a migrated
	// account, or by phone number if ByNumber is set.
	Chat     string `json:"chat,omitempty"`
	ByNumber bool   `json:"by_number,omitempty"`

	Archived     *bool       `json:"archived,omitempty"`    // archiving also unpins
	Pinned       *bool       `json:"pinned,omitempty"`      // pinning also unarchives; a fourth pin fails with server.ErrConflict
	MutedUntil   *int64      `json:"muted_until,omitempty"` // Unix milliseconds or MutedForever; 0 unmutes
	Unread       *bool       `json:"unread,omitempty"`
	Clear        bool        `json:"clear,omitempty"`
	Delete       bool        `json:"delete,omitempty"`
	Star         *StarChange `json:"star,omitempty"`
	AddLabels    []string    `json:"add_labels,omitempty"`
	RemoveLabels []string    `json:"remove_labels,omitempty"`

	Label    *LabelChange       `json:"label,omitempty"`
	Contacts []AddressBookEntry `json:"contacts,omitempty"`
	Name     string             `json:"name,omitempty"` // push name

	// NewKey makes the phone create a key and use it for this change and later ones. ShareKeys sends all keys to the linked devices, which
	// have none yet under Options.FewPrekeys. Both are subject to server.AppStateFaults.Keys.
	NewKey    bool `json:"new_key,omitempty"`
	ShareKeys bool `json:"share_keys,omitempty"`
}

// StarChange stars or unstars a message, which the phone doesn't need to have.
type StarChange struct {
	ID      string `json:"id"`
	FromMe  bool   `json:"from_me,omitempty"`
	Sender  string `json:"sender,omitempty"` // phone number of the author of someone else's group message
	Starred bool   `json:"starred"`
}

// LabelChange creates, edits or deletes a label. The phone gives it the type CUSTOM. Deleting a label sends nothing for its chats.
type LabelChange struct {
	ID      string `json:"id"`
	Name    string `json:"name,omitempty"`
	Color   int32  `json:"color,omitempty"`
	Order   int32  `json:"order,omitempty"`
	Deleted bool   `json:"deleted,omitempty"`
}

// patches holds the entries of a change by collection.
type patches map[appstate.WAPatchName][]entry

func (all patches) add(name appstate.WAPatchName, value *waSyncAction.SyncActionValue, index ...string) {
	all[name] = append(all[name], newEntry(value, index...))
}

// ChangeAppState applies a user's change on a phone and sends it to the linked devices.
func (ps *Phones) ChangeAppState(number string, change AppStateChange) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	all := make(patches)
	if err := p.addAccountChanges(all, change); err != nil {
		return err
	}
	var chat string // its JID in the index
	if change.changesChat() {
		if chat, err = p.indexJID(change.Chat, change.ByNumber); err != nil {
			return err
		}
		if err := p.addChatChanges(all, chat, change); err != nil {
			return err
		}
	}
	if chat == "" && len(all) == 0 && !change.NewKey && !change.ShareKeys {
		return fmt.Errorf("%w: nothing to change", server.ErrBadInput)
	}
	if change.NewKey || change.ShareKeys {
		if err := p.distributeKeys(change.NewKey); err != nil {
			return err
		}
	}
	return p.editState(func() error {
		if change.Pinned != nil && *change.Pinned {
			if err := p.preparePinLocked(all, chat, change); err != nil {
				return err
			}
		}
		for _, name := range slices.Sorted(maps.Keys(all)) {
			if err := p.publishLocked(name, all[name]...); err != nil {
				return err
			}
		}
		return nil
	})
}

func (c AppStateChange) changesChat() bool {
	return c.Archived != nil || c.Pinned != nil || c.MutedUntil != nil || c.Unread != nil || c.Clear || c.Delete || c.Star != nil ||
		len(c.AddLabels)+len(c.RemoveLabels) > 0
}

// indexJID returns the JID by which an index names a person or a group.
func (p *Phone) indexJID(chat string, byNumber bool) (string, error) {
	if chat == "" {
		return "", fmt.Errorf("%w: chat is missing: a number, or a group's JID", server.ErrBadInput)
	}
	if strings.HasSuffix(chat, "@"+types.GroupServer) {
		group, err := p.server.FindGroup(chat)
		return group.String(), err
	}
	person, err := p.server.Find(chat)
	if byNumber {
		return person.PN.String(), err
	}
	return person.LID.String(), err
}

// addAccountChanges adds the entries that concern no chat.
func (p *Phone) addAccountChanges(all patches, change AppStateChange) error {
	if change.Name != "" {
		all[appstate.WAPatchCriticalBlock] = []entry{pushNameEntry(change.Name)}
	}
	for _, contact := range change.Contacts {
		e, err := p.contactEntry(contact)
		if err != nil {
			return err
		}
		all[appstate.WAPatchCriticalUnblockLow] = append(all[appstate.WAPatchCriticalUnblockLow], e)
	}
	if label := change.Label; label != nil {
		if label.ID == "" || label.Name == "" && !label.Deleted {
			return fmt.Errorf("%w: a label needs an id and a name", server.ErrBadInput)
		}
		all.add(appstate.WAPatchRegular, &waSyncAction.SyncActionValue{LabelEditAction: &waSyncAction.LabelEditAction{
			Name: proto.String(label.Name), Color: proto.Int32(label.Color), OrderIndex: proto.Int32(label.Order),
			Deleted: proto.Bool(label.Deleted), IsActive: proto.Bool(true), Type: waSyncAction.LabelEditAction_CUSTOM.Enum(),
		}}, appstate.IndexLabelEdit, label.ID)
	}
	return nil
}

// addChatChanges adds the entries for the chat with the given JID.
func (p *Phone) addChatChanges(all patches, chat string, change AppStateChange) error {
	type value = waSyncAction.SyncActionValue
	const low, high = appstate.WAPatchRegularLow, appstate.WAPatchRegularHigh
	messages, pinned := p.messageRange(change.Chat), change.Pinned
	if change.Archived != nil {
		all.add(low, archiveValue(*change.Archived, messages), appstate.IndexArchive, chat)
		if *change.Archived {
			if pinned != nil && *pinned {
				return fmt.Errorf("%w: an archived chat cannot be pinned", server.ErrBadInput)
			}
			pinned = proto.Bool(false)
		}
	}
	if pinned != nil {
		all.add(low, &value{PinAction: &waSyncAction.PinAction{Pinned: proto.Bool(*pinned)}}, appstate.IndexPin, chat)
	}
	if change.Unread != nil {
		mark := &waSyncAction.MarkChatAsReadAction{Read: proto.Bool(!*change.Unread), MessageRange: messages}
		all.add(low, &value{MarkChatAsReadAction: mark}, appstate.IndexMarkChatAsRead, chat)
	}
	if until := change.MutedUntil; until != nil {
		mute := &waSyncAction.MuteAction{Muted: proto.Bool(*until != 0), MuteEndTimestamp: proto.Int64(*until)}
		all.add(high, &value{MuteAction: mute}, appstate.IndexMute, chat)
	}
	if change.Clear { // with starred messages and without files
		all.add(high, &value{ClearChatAction: &waSyncAction.ClearChatAction{MessageRange: messages}}, appstate.IndexClearChat, chat, "1", "0")
	}
	if change.Delete { // with files
		all.add(high, &value{DeleteChatAction: &waSyncAction.DeleteChatAction{MessageRange: messages}}, appstate.IndexDeleteChat, chat, "1")
	}
	for i, id := range slices.Concat(change.AddLabels, change.RemoveLabels) {
		association := &waSyncAction.LabelAssociationAction{Labeled: proto.Bool(i < len(change.AddLabels))}
		all.add(appstate.WAPatchRegular, &value{LabelAssociationAction: association}, appstate.IndexLabelAssociationChat, id, chat)
	}
	if change.Star != nil {
		return p.addStar(all, chat, *change.Star, change.ByNumber)
	}
	return nil
}

func (p *Phone) addStar(all patches, chat string, star StarChange, byNumber bool) (err error) {
	if star.ID == "" {
		return fmt.Errorf("%w: the id of the message to star is missing", server.ErrBadInput)
	}
	fromMe, sender := "0", "0"
	if star.FromMe {
		fromMe = "1"
	} else if star.Sender != "" {
		if sender, err = p.indexJID(star.Sender, byNumber); err != nil {
			return err
		}
	}
	value := &waSyncAction.SyncActionValue{StarAction: &waSyncAction.StarAction{Starred: &star.Starred}}
	all.add(appstate.WAPatchRegularHigh, value, appstate.IndexStar, chat, star.ID, fromMe, sender)
	return nil
}

// preparePinLocked checks the limit of pinned chats, and adds an entry that unarchives the chat if necessary.
func (p *Phone) preparePinLocked(all patches, chat string, change AppStateChange) error {
	p.catchUpLocked(appstate.WAPatchRegularLow)
	name, err := p.chatName(chat)
	if err != nil {
		return err
	}
	if !p.state.display.canPin(name) {
		return fmt.Errorf("%w: %d chats are pinned already", server.ErrConflict, maxPinnedChats)
	}
	if shown := p.state.display.chats[name]; shown != nil && shown.Archived && change.Archived == nil {
		all.add(appstate.WAPatchRegularLow, archiveValue(false, rangeUntilNow()), appstate.IndexArchive, chat)
	}
	return nil
}

func archiveValue(archived bool, messages *waSyncAction.SyncActionMessageRange) *waSyncAction.SyncActionValue {
	return &waSyncAction.SyncActionValue{ArchiveChatAction: &waSyncAction.ArchiveChatAction{Archived: &archived, MessageRange: messages}}
}

// messageRange returns the range that ends with the last incoming message of an existing chat, or now if there is none.
func (p *Phone) messageRange(chat string) *waSyncAction.SyncActionMessageRange {
	jid, _ := p.indexJID(chat, false)
	return cmp.Or(p.lastMessageRange(jid), rangeUntilNow())
}

func rangeUntilNow() *waSyncAction.SyncActionMessageRange {
	return &waSyncAction.SyncActionMessageRange{LastMessageTimestamp: proto.Int64(time.Now().Unix())}
}
