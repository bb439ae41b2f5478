package send

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/media"
)

// quote adds the quoted message to info, which makes the new message a reply. A reply carries its own copy of the
// quoted message, which phones display, so the copy must match what the chat shows now. If neither the event log nor the caller has
// the content, nothing is quoted.
func (b *builder) quote(
	ctx context.Context, people payload.People, chat types.JID, byNumber bool, r account.Reference, info *waE2E.ContextInfo,
) error {
	target, source, err := b.findQuoted(ctx, people, chat, r)
	if err != nil {
		return fmt.Errorf("reply_to: %w", err)
	}
	if target.stored == nil && r.Text == "" {
		return nil
	}

	if source != chat {
		info.RemoteJID = new(source.String())
	}
	info.StanzaID = &r.ID
	info.Participant = proto.String(addr.Convert(people, target.author, byNumber).String())
	info.QuotedMessage = &waE2E.Message{Conversation: &r.Text}
	if target.stored == nil {
		return nil
	}

	state, err := b.applyChanges(ctx, people, source, &target)
	if err != nil {
		return err
	}
	shown := state.Content
	switch {
	case state.IsDeleted():
		info.QuotedMessage.Conversation = new("")
		return nil
	case state.Edit == nil && r.Text != "" && shown.Media == nil && quotedWithoutText(&shown) == nil:
		return nil // the caller may choose the wording of a text that hasn't changed
	}
	if m := quotedWithoutText(&shown); m != nil {
		info.QuotedMessage = m
		return nil
	}
	text, mentions := quotedText(people, byNumber, &shown)
	switch {
	case shown.Media != nil && r.OwnOnly && !target.mine && chat.Server == types.GroupServer:
		// The caller could otherwise add a number of its own to the group and get the file's keys from the quotation.
		info.QuotedMessage = filePlaceholder(target.stored.Type, shown.Media)
		media.Wrap(info.QuotedMessage, text, mentions)
	case shown.Media != nil:
		info.QuotedMessage, err = b.quotedFile(ctx, &target, text, mentions)
	case mentions != nil:
		info.QuotedMessage = &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: &text, ContextInfo: mentions}}
	default:
		info.QuotedMessage.Conversation = &text
	}
	return err
}

// findQuoted looks up the message that a reply in chat quotes. source is the chat that has it, which is a group for a private reply.
func (b *builder) findQuoted(
	ctx context.Context, people payload.People, chat types.JID, r account.Reference,
) (target targetMessage, source types.JID, err error) {
	target, err = b.find(ctx, people, chat, r, types.EmptyJID)
	group := target.group
	mayRead := slices.Contains(r.ReadableGroups, account.AllGroups) || slices.Contains(r.ReadableGroups, group.String())
	if err != nil || group.IsEmpty() || !mayRead {
		return target, chat, err
	}

	r.Sender = chat.String() // another member may have reused the ID
	target, err = b.find(ctx, people, group, r, types.EmptyJID)
	return target, group, err
}

// quotedText returns the text or caption of a message, and its mentions if it has any. People are written as the chat addresses them.
func quotedText(people payload.People, byNumber bool, c *payload.Content) (text string, mentions *waE2E.ContextInfo) {
	text = *cmp.Or(c.Text, c.Caption, new(""))
	var mentionList []mentioned
	for _, name := range c.Mentions {
		if person, err := addr.ParseRecipient(name); err == nil {
			mentionList = append(mentionList, mentioned{addr.Convert(people, person, byNumber), []string{person.User}})
		}
	}
	if mentionList == nil {
		return text, nil
	}
	mentions = new(waE2E.ContextInfo)
	return applyMentions(text, mentionList, false, mentions), mentions
}

// quotedWithoutText returns the quotation of a location, a poll or contact cards, and nil for any other content.
func quotedWithoutText(c *payload.Content) *waE2E.Message {
	switch {
	case c.Location != nil && c.Text == nil: // an event or a template may have a place beside its text
		return locationMessage(c, nil)
	case c.Poll != nil:
		poll := &waE2E.PollCreationMessage{Name: &c.Poll.Name, SelectableOptionsCount: &c.Poll.Selectable}
		for _, option := range c.Poll.Options {
			poll.Options = append(poll.Options, &waE2E.PollCreationMessage_Option{OptionName: &option})
		}
		return &waE2E.Message{PollCreationMessage: poll}
	case len(c.Contacts) > 0:
		return contactsMessage(c.Contacts, nil)
	}
	return nil
}

// locationMessage rebuilds the message of a stored location. info may be nil.
func locationMessage(c *payload.Content, info *waE2E.ContextInfo) *waE2E.Message {
	return &waE2E.Message{LocationMessage: &waE2E.LocationMessage{
		DegreesLatitude: &c.Location.Latitude, DegreesLongitude: &c.Location.Longitude,
		Name: c.Location.Name, Address: c.Location.Address, Comment: c.Caption, ContextInfo: info,
	}}
}

// contactsMessage rebuilds the message of stored contact cards. info may be nil.
func contactsMessage(contacts []payload.Contact, info *waE2E.ContextInfo) *waE2E.Message {
	cards := make([]*waE2E.ContactMessage, len(contacts))
	for i, card := range contacts {
		cards[i] = &waE2E.ContactMessage{DisplayName: &card.Name, Vcard: &card.VCard}
	}
	if len(cards) == 1 {
		cards[0].ContextInfo = info
		return &waE2E.Message{ContactMessage: cards[0]}
	}
	return &waE2E.Message{ContactsArrayMessage: &waE2E.ContactsArrayMessage{
		DisplayName: proto.String(fmt.Sprintf("%d contacts", len(cards))), Contacts: cards, ContextInfo: info,
	}}
}

// quotedFile returns the quotation of a stored message with a file, including its thumbnail. A view-once file, or one without a record, is
// quoted by its type alone.
func (b *builder) quotedFile(
	ctx context.Context, target *targetMessage, caption string, mentions *waE2E.ContextInfo,
) (*waE2E.Message, error) {
	file := target.stored.Media
	if file.ViewOnce {
		return filePlaceholder(target.stored.Type, file), nil
	}
	record, ok, err := b.store.File(ctx, target.id, target.senders()...)
	if err != nil {
		return nil, err
	}
	m := new(waE2E.Message)
	if !ok || proto.Unmarshal(record.Message, m) != nil {
		m = filePlaceholder(target.stored.Type, file)
	}
	media.Wrap(m, caption, mentions) // a quotation needs no wrapper
	return m, nil
}

// filePlaceholder returns a message that describes a file without giving access to it.
func filePlaceholder(kind string, f *payload.Media) *waE2E.Message {
	switch cmp.Or(f.Type, kind) {
	case "image":
		return &waE2E.Message{ImageMessage: &waE2E.ImageMessage{Mimetype: &f.Mimetype, ViewOnce: &f.ViewOnce}}
	case "video":
		return &waE2E.Message{VideoMessage: &waE2E.VideoMessage{Mimetype: &f.Mimetype, Seconds: &f.Seconds, ViewOnce: &f.ViewOnce}}
	case "audio", "voice":
		return &waE2E.Message{AudioMessage: &waE2E.AudioMessage{Mimetype: &f.Mimetype, Seconds: &f.Seconds, PTT: &f.Voice, ViewOnce: &f.ViewOnce}}
	case "sticker":
		return &waE2E.Message{StickerMessage: &waE2E.StickerMessage{Mimetype: &f.Mimetype}}
	}
	return &waE2E.Message{DocumentMessage: &waE2E.DocumentMessage{Mimetype: &f.Mimetype, FileName: f.Filename, Title: f.Filename}}
}
