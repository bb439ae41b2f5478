package phone

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/reflect/protoreflect"
)

// maxPinnedChats is the number of chats that WhatsApp lets a user pin.
const maxPinnedChats = 3

var errNoRange = errors.New("want a message range")

// display is the result of the mutations that a phone has applied. Its maps are nil until first use.
type display struct {
	name     string
	chats    map[string]*ChatView
	labels   map[string]LabelView
	starred  map[StarView]bool
	contacts map[string]string
	problems []string
}

// action describes the mutations of one index type.
type action struct {
	version int32             // schema version
	length  int               // number of index elements, including the type
	chatAt  int               // position of the chat's JID in the index, or 0
	field   protoreflect.Name // the field of SyncActionValue that must be set
}

// actions lists the index types that a phone displays. It stores the others without reading them. The collection isn't checked, because
// clients disagree: Baileys writes stars to regular_low, and whatsmeow to regular_high.
var actions = map[string]action{
	appstate.IndexArchive:              {3, 2, 1, "archiveChatAction"},
	appstate.IndexPin:                  {5, 2, 1, "pinAction"},
	appstate.IndexMute:                 {2, 2, 1, "muteAction"},
	appstate.IndexMarkChatAsRead:       {3, 2, 1, "markChatAsReadAction"},
	appstate.IndexClearChat:            {6, 4, 1, "clearChatAction"},
	appstate.IndexDeleteChat:           {6, 3, 1, "deleteChatAction"},
	appstate.IndexStar:                 {2, 5, 1, "starAction"},
	appstate.IndexLabelEdit:            {3, 2, 0, "labelEditAction"},
	appstate.IndexLabelAssociationChat: {3, 3, 2, "labelAssociationAction"},
	appstate.IndexContact:              {2, 2, 1, "contactAction"},
	appstate.IndexSettingPushName:      {1, 1, 0, "pushNameSetting"},
}

// chatName returns the key of AppStateView.Chats for a JID in an index.
func (p *Phone) chatName(text string) (string, error) {
	jid, err := types.ParseJID(text)
	switch {
	case err != nil || jid.User == "" || jid.Device != 0:
		return "", fmt.Errorf("%q is not the JID of a chat", text)
	case jid.Server == types.DefaultUserServer:
		return jid.User, nil
	}
	if person, ok := p.server.Owner(jid); ok {
		return person.Number, nil
	}
	return text, nil
}

// apply displays a mutation. It returns the reason if it ignores a mutation of a known type.
func (d *display) apply(m *mutation, chatName func(jid string) (string, error)) (err error) {
	kind, value := m.index[0], m.data.GetValue()
	a, known := actions[kind]
	switch fields := value.ProtoReflect(); {
	case !known, !m.isSet() && kind != appstate.IndexContact: // other removals only make way for a record under a newer key
		return nil
	case len(m.index) != a.length || m.data.GetVersion() != a.version:
		return fmt.Errorf("want an index of %d elements and version %d", a.length, a.version)
	case m.isSet() && (!fields.Has(fields.Descriptor().Fields().ByName(a.field)) || value.GetTimestamp() == 0):
		return fmt.Errorf("want %s and a timestamp", a.field)
	}
	var chat string
	if a.chatAt > 0 {
		if chat, err = chatName(m.index[a.chatAt]); err != nil {
			return err
		}
	}
	switch kind {
	case appstate.IndexSettingPushName:
		d.name = value.PushNameSetting.GetName()
	case appstate.IndexContact:
		setOrDelete(&d.contacts, chat, value.GetContactAction().GetFullName(), m.isSet())
	case appstate.IndexLabelEdit:
		d.editLabel(m.index[1], value.LabelEditAction)
	case appstate.IndexStar:
		star := StarView{Chat: chat, ID: m.index[2], FromMe: m.index[3] == "1"}
		if m.index[4] != "0" {
			if star.Sender, err = chatName(m.index[4]); err != nil {
				return err
			}
		}
		setOrDelete(&d.starred, star, true, value.StarAction.GetStarred())
	default:
		return d.changeChat(chat, m.index, value)
	}
	return nil
}

func (d *display) changeChat(name string, index []string, value *waSyncAction.SyncActionValue) error {
	if d.chats[name] == nil {
		setOrDelete(&d.chats, name, &ChatView{}, true)
	}
	switch chat := d.chats[name]; index[0] {
	case appstate.IndexArchive:
		chat.Archived = value.ArchiveChatAction.GetArchived()
	case appstate.IndexPin:
		if value.PinAction.GetPinned() && !d.canPin(name) {
			return fmt.Errorf("%d chats are pinned already", maxPinnedChats)
		}
		chat.Pinned = value.PinAction.GetPinned()
	case appstate.IndexMute:
		switch mute := value.MuteAction; {
		case !mute.GetMuted():
			chat.MutedUntil = 0
		case mute.GetMuteEndTimestamp() == 0:
			return errors.New("want the end of the mute, or -1")
		default:
			chat.MutedUntil = max(mute.GetMuteEndTimestamp(), MutedForever)
		}
	case appstate.IndexMarkChatAsRead:
		chat.Unread = !value.MarkChatAsReadAction.GetRead()
	case appstate.IndexClearChat:
		messages := value.ClearChatAction.GetMessageRange()
		if messages == nil {
			return errNoRange
		}
		chat.Cleared, chat.RemovedUpTo = true, messages.GetLastMessageTimestamp()
		if includesStarred := index[2] == "1"; includesStarred {
			d.removeStars(name)
		}
	case appstate.IndexDeleteChat:
		messages := value.DeleteChatAction.GetMessageRange()
		if messages == nil {
			return errNoRange
		}
		chat.Deleted, chat.RemovedUpTo = true, messages.GetLastMessageTimestamp()
		chat.Archived, chat.Pinned, chat.Unread = false, false, false
		d.removeStars(name)
	case appstate.IndexLabelAssociationChat:
		if chat.removeLabel(index[1]); value.LabelAssociationAction.GetLabeled() {
			chat.Labels = append(chat.Labels, index[1])
		}
	}
	return nil
}

func (d *display) removeStars(chat string) {
	maps.DeleteFunc(d.starred, func(star StarView, _ bool) bool { return star.Chat == chat })
}

func (c *ChatView) removeLabel(id string) {
	c.Labels = slices.DeleteFunc(c.Labels, func(other string) bool { return other == id })
}

// canPin reports whether a chat can be pinned without exceeding the limit.
func (d *display) canPin(name string) bool {
	others := 0
	for other, chat := range d.chats {
		if chat.Pinned && other != name {
			others++
		}
	}
	return others < maxPinnedChats
}

func (d *display) editLabel(id string, edit *waSyncAction.LabelEditAction) {
	label := LabelView{Name: edit.GetName(), Color: edit.GetColor(), Order: edit.GetOrderIndex()}
	if edit.Type != nil {
		label.Type = edit.Type.String()
	}
	if setOrDelete(&d.labels, id, label, !edit.GetDeleted()); edit.GetDeleted() {
		for _, chat := range d.chats {
			chat.removeLabel(id)
		}
	}
}

// setOrDelete sets a key of a map that may be nil, or deletes the key if set is false.
func setOrDelete[K comparable, V any](m *map[K]V, key K, value V, set bool) {
	switch {
	case !set:
		delete(*m, key)
	case *m == nil:
		*m = map[K]V{key: value}
	default:
		(*m)[key] = value
	}
}
