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
	isRetry    func(context.Context, *account.Message) (bool, error) // Sender.IsRetry
}

// build builds a message before its turn, so that no other message waits for what has to be looked up.
func (b *builder) build(ctx context.Context, client *whatsmeow.Client, to types.JID, m *account.Message) (*waE2E.Message, error) {
	if m.IsPlain() {
		return &waE2E.Message{Conversation: &m.Text}, nil // as nearly always
	}
	if client == nil {
		return nil, whatsmeow.ErrNotConnected
	}
	if err := b.correctReferences(ctx, client, to, m); err != nil {
		return nil, err
	}
	who := addr.People(ctx, client)
	if m.Change != nil {
		return b.buildChange(ctx, client, who, to, m)
	}
	b.showTypingFor(ctx, client, to, m.Typing)
	about, text, err := b.refer(ctx, client, who, to, m)
	if err != nil {
		return nil, err
	}
	switch {
	case m.File != nil:
		return b.media.BuildMessage(ctx, client, m.File, text, about)
	case m.Location != nil:
		return &waE2E.Message{LocationMessage: &waE2E.LocationMessage{
			DegreesLatitude: &m.Location.Latitude, DegreesLongitude: &m.Location.Longitude,
			Name: stringOrNil(m.Location.Name), Address: stringOrNil(m.Location.Address), ContextInfo: about,
		}}, nil
	case m.Contacts != nil:
		return b.buildCards(ctx, client, to, m.Contacts, about)
	case m.Poll != nil:
		poll := &waE2E.PollCreationMessage{
			Name: &m.Poll.Name, SelectableOptionsCount: proto.Uint32(uint32(m.Poll.Selectable)), ContextInfo: about,
		}
		for _, option := range m.Poll.Options {
			poll.Options = append(poll.Options, &waE2E.PollCreationMessage_Option{OptionName: &option})
		}
		return &waE2E.Message{PollCreationMessage: poll}, nil
	case m.Invitation != nil:
		return &waE2E.Message{GroupInviteMessage: &waE2E.GroupInviteMessage{
			GroupJID: &m.Invitation.Group, GroupName: &m.Invitation.Subject,
			InviteCode: &m.Invitation.Code, InviteExpiration: proto.Int64(m.Invitation.Expires.Unix()), ContextInfo: about,
		}}, nil
	}
	return &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: &text, ContextInfo: about}}, nil
}

// refer returns the context of a message, nil if it needs none, and its text, in which people are mentioned as the chat knows them.
func (b *builder) refer(
	ctx context.Context, client *whatsmeow.Client, who payload.People, to types.JID, m *account.Message,
) (about *waE2E.ContextInfo, text string, err error) {
	text = m.Text
	if m.Expires != nil {
		about = &waE2E.ContextInfo{
			Expiration: proto.Uint32(uint32(m.Expires.Seconds())), EphemeralSettingTimestamp: proto.Int64(time.Now().Unix()),
		}
	}
	if m.ReplyTo == nil && len(m.Mentions) == 0 {
		return about, text, nil
	}
	if about == nil {
		about = new(waE2E.ContextInfo)
	}
	if m.ReplyTo != nil {
		if err := b.quote(ctx, who, to, resolve.UsesPhoneNumbers(client, to), *m.ReplyTo, about); err != nil {
			return nil, "", err
		}
	}
	text, err = b.mention(ctx, client, to, m, about)
	return about, text, err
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
