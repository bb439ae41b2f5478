package session

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// compose builds a message before its turn, so that no other message waits for what has to be looked up.
func (s *Session) compose(ctx context.Context, client *whatsmeow.Client, to types.JID, m *account.Message) (*waE2E.Message, error) {
	if m.IsPlain() {
		return &waE2E.Message{Conversation: &m.Text}, nil // as nearly always
	}
	if client == nil {
		return nil, whatsmeow.ErrNotConnected
	}
	if err := s.correctReferences(ctx, client, to, m); err != nil {
		return nil, err
	}
	who := people(ctx, client)
	if m.Change != nil {
		return s.composeChange(ctx, client, who, to, m)
	}
	s.showTypingFor(ctx, client, to, m.Typing)
	about, text, err := s.refer(ctx, client, who, to, m)
	if err != nil {
		return nil, err
	}
	switch {
	case m.File != nil:
		return s.composeFile(ctx, client, m.File, text, about)
	case m.Location != nil:
		return &waE2E.Message{LocationMessage: &waE2E.LocationMessage{
			DegreesLatitude: &m.Location.Latitude, DegreesLongitude: &m.Location.Longitude,
			Name: stringOrNil(m.Location.Name), Address: stringOrNil(m.Location.Address), ContextInfo: about,
		}}, nil
	case m.Contacts != nil:
		return s.composeCards(ctx, client, to, m.Contacts, about)
	case m.Poll != nil:
		poll := &waE2E.PollCreationMessage{Name: &m.Poll.Name, SelectableOptionsCount: proto.Uint32(uint32(m.Poll.Selectable)), ContextInfo: about}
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

// onceMore returns a message for one attempt, which may change it.
func onceMore(m *waE2E.Message) *waE2E.Message {
	if m.Conversation != nil {
		return &waE2E.Message{Conversation: m.Conversation}
	}
	return proto.CloneOf(m)
}

// refer returns the context of a message, nil if it needs none, and its text, in which people are mentioned as the chat knows them.
func (s *Session) refer(
	ctx context.Context, client *whatsmeow.Client, who payload.People, to types.JID, m *account.Message,
) (about *waE2E.ContextInfo, text string, err error) {
	text = m.Text
	if m.Expires != nil {
		about = &waE2E.ContextInfo{Expiration: proto.Uint32(uint32(m.Expires.Seconds())), EphemeralSettingTimestamp: proto.Int64(time.Now().Unix())}
	}
	if m.ReplyTo == nil && len(m.Mentions) == 0 {
		return about, text, nil
	}
	if about == nil {
		about = new(waE2E.ContextInfo)
	}
	if m.ReplyTo != nil {
		if err := s.quote(ctx, who, to, knowsNumbers(client, to), *m.ReplyTo, about); err != nil {
			return nil, "", err
		}
	}
	text, err = s.mention(ctx, client, to, m, about)
	return about, text, err
}

// knowsNumbers reports whether a chat knows people by their phone numbers: so do groups of the older kind.
func knowsNumbers(client *whatsmeow.Client, chat types.JID) bool {
	_, byNumber := cachedGroup(client, chat)
	return byNumber
}

// cachedGroup returns the members of a group and whether it addresses them by phone number, as far as whatsmeow has them cached. The
// caller must not change members.
func cachedGroup(client *whatsmeow.Client, chat types.JID) (members []types.JID, byNumber bool) {
	if chat.Server != types.GroupServer {
		return nil, false
	}
	ended, end := context.WithCancel(context.Background())
	end()
	//lint:ignore SA1019 with an ended ctx it returns only what is cached
	group, err := client.DangerousInternals().GetCachedGroupData(ended, chat)
	if err != nil {
		return nil, false
	}
	return group.Members, group.AddressingMode != types.AddressingModeLID
}

// addressIn returns the phone number or the LID of a person, or the only address that is known.
func addressIn(who payload.People, person types.JID, byNumber bool) types.JID {
	if (person.Server != types.HiddenUserServer) == byNumber {
		return person
	}
	other := who.Other(person).ToNonAD()
	switch person.User {
	case who.Own.User:
		other = who.OwnLID
	case who.OwnLID.User:
		other = who.Own
	}
	if other.IsEmpty() {
		return person
	}
	return other
}

func stringOrNil(text string) *string {
	if text == "" {
		return nil
	}
	return &text
}
