package send

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/resolve"
)

// builder turns a caller's request into a WhatsApp message. It has no state of its own.
type builder struct {
	conn       *conn.Conn
	store      MessageStore
	recipients *resolve.Recipients
	rosters    *resolve.Rosters
	media      *media.Service
	sends      Store
}

// buildAll builds a message and, if it is an album, its items. It runs before the send lock is taken, so that its lookups and uploads
// don't delay other messages.
func (b *builder) buildAll(
	ctx context.Context, client *whatsmeow.Client, to types.JID, m *account.Message,
) (content *waE2E.Message, items []*waE2E.Message, err error) {
	if m.Album != nil {
		if items, err = b.buildItems(ctx, client, to, m); err != nil {
			return nil, nil, err
		}
		m = &account.Message{Album: m.Album, Expires: m.Expires, Typing: m.Typing}
	}
	content, err = b.build(ctx, client, to, m)
	return content, items, err
}

// build builds one message. For an album, that is the parent.
func (b *builder) build(ctx context.Context, client *whatsmeow.Client, to types.JID, m *account.Message) (*waE2E.Message, error) {
	if m.IsPlain() && m.LinkPreview == nil {
		return &waE2E.Message{Conversation: &m.Text}, nil // the common case
	}
	if client == nil {
		return nil, whatsmeow.ErrNotConnected
	}
	if err := b.correctReferences(ctx, client, to, m); err != nil {
		return nil, err
	}
	people := addr.People(ctx, client)
	if m.Change != nil {
		return b.buildChange(ctx, client, people, to, m)
	}
	if m.Forward != nil {
		return b.buildForward(ctx, client, people, to, m)
	}
	b.showTypingFor(ctx, client, to, m.Typing)
	info, text, err := b.buildContext(ctx, client, people, to, m)
	if err != nil {
		return nil, err
	}
	switch {
	case m.File != nil:
		file, err := b.media.BuildMessage(ctx, client, m.File, text, info)
		if err == nil && m.File.ViewOnce {
			file = asViewOnce(file)
		}
		return file, err
	case m.Album != nil:
		return albumParent(m.Album, info), nil
	case m.Location != nil:
		return &waE2E.Message{LocationMessage: &waE2E.LocationMessage{
			DegreesLatitude: &m.Location.Latitude, DegreesLongitude: &m.Location.Longitude,
			Name: stringOrNil(m.Location.Name), Address: stringOrNil(m.Location.Address), ContextInfo: info,
		}}, nil
	case m.Contacts != nil:
		return b.buildCards(ctx, client, to, m.Contacts, info)
	case m.Poll != nil:
		poll := &waE2E.PollCreationMessage{
			Name: &m.Poll.Name, SelectableOptionsCount: proto.Uint32(uint32(m.Poll.Selectable)), ContextInfo: info,
		}
		for _, option := range m.Poll.Options {
			poll.Options = append(poll.Options, &waE2E.PollCreationMessage_Option{OptionName: &option})
		}
		return &waE2E.Message{PollCreationMessage: poll}, nil
	case m.Timer != nil:
		return &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{
			Type: waE2E.ProtocolMessage_EPHEMERAL_SETTING.Enum(), EphemeralExpiration: m.Timer, EphemeralSettingTimestamp: new(time.Now().Unix()),
		}}, nil
	case m.Invitation != nil:
		return &waE2E.Message{GroupInviteMessage: &waE2E.GroupInviteMessage{
			GroupJID: &m.Invitation.Group, GroupName: &m.Invitation.Subject,
			InviteCode: &m.Invitation.Code, InviteExpiration: proto.Int64(m.Invitation.Expires.Unix()), ContextInfo: info,
		}}, nil
	case m.Choices != nil && m.Choices.Native:
		return withButtons(text, m.Choices.Options, info), nil
	}
	extended := &waE2E.ExtendedTextMessage{Text: &text, ContextInfo: info}
	if m.LinkPreview != nil {
		b.media.AddPreview(ctx, client, m.LinkPreview, extended)
	}
	if m.IsPlain() && extended.Title == nil { // the preview has failed
		return &waE2E.Message{Conversation: &m.Text}, nil
	}
	return &waE2E.Message{ExtendedTextMessage: extended}, nil
}

// buildContext returns the ContextInfo of a message, or nil if it needs none, and its text with mentions written as the
// chat addresses them.
func (b *builder) buildContext(
	ctx context.Context, client *whatsmeow.Client, people payload.People, to types.JID, m *account.Message,
) (info *waE2E.ContextInfo, text string, err error) {
	text = m.Text
	if m.Expires != nil {
		info = &waE2E.ContextInfo{
			Expiration: proto.Uint32(uint32(m.Expires.Seconds())), EphemeralSettingTimestamp: proto.Int64(time.Now().Unix()),
		}
	}
	if m.ReplyTo == nil && len(m.Mentions) == 0 {
		return info, text, nil
	}
	if info == nil {
		info = new(waE2E.ContextInfo)
	}
	if m.ReplyTo != nil {
		if err := b.quote(ctx, people, to, resolve.UsesPhoneNumbers(client, to), *m.ReplyTo, info); err != nil {
			return nil, "", err
		}
	}
	text, err = b.mention(ctx, client, to, m, info)
	return info, text, err
}

func stringOrNil(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}

// correctReferences applies CorrectForms to the senders and chats by which m names earlier messages. It replaces the parts of m that it may
// change with copies, because the caller still owns them.
func (b *builder) correctReferences(ctx context.Context, client *whatsmeow.Client, chat types.JID, m *account.Message) error {
	var fields []*string
	if m.ReplyTo != nil {
		m.ReplyTo = new(*m.ReplyTo)
		fields = append(fields, &m.ReplyTo.Sender)
	}
	if m.Change != nil {
		m.Change = new(*m.Change)
		fields = append(fields, &m.Change.Of.Sender)
	}
	if m.File != nil && m.File.Of != nil {
		m.File = new(*m.File)
		m.File.Of = new(*m.File.Of)
		fields = append(fields, &m.File.Of.Sender, &m.File.OfChat)
	}
	return b.recipients.CorrectForms(ctx, client, chat, fields...)
}
