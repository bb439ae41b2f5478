package send

import (
	"context"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/resolve"
)

// MarkRead tells the sender of messages that they were read. Its errors are those of Send.
func (s *Sender) MarkRead(ctx context.Context, m *account.MarkRead) error {
	return s.inChat(ctx, m.Chat, func(client *whatsmeow.Client, chat types.JID) error {
		if err := s.rosters.Prepare(ctx, client, chat); err != nil {
			return err
		}
		mark := *m
		if err := s.recipients.CorrectForms(ctx, client, chat, &mark.Sender); err != nil {
			return err
		}
		people, byNumber := addr.People(ctx, client), resolve.UsesPhoneNumbers(client, chat)
		byAuthor, err := s.builder.readByAuthor(ctx, people, chat, &mark)
		if err != nil {
			return err
		}
		if chat.Server != types.GroupServer {
			chat = addr.Convert(people, chat, byNumber)
		}
		for author, ids := range byAuthor {
			if err := client.MarkRead(ctx, ids, time.Now(), chat, addr.Convert(people, author, byNumber)); err != nil {
				return err
			}
		}
		return nil
	})
}

// readByAuthor groups the messages of a read mark by author, because a receipt names only one. It skips the account's own messages, so
// that a caller can pass a whole page of a chat, and fails if there is nothing else.
func (b *builder) readByAuthor(
	ctx context.Context, people payload.People, chat types.JID, m *account.MarkRead,
) (map[types.JID][]types.MessageID, error) {
	sender, isDirect := m.Sender, chat.Server != types.GroupServer
	if sender == "" && isDirect {
		sender = chat.String()
	}
	toSelf := isDirect && addr.SamePerson(people, chat, people.Own)
	byAuthor := make(map[types.JID][]types.MessageID)
	for i, id := range m.IDs {
		target, err := b.find(ctx, people, chat, account.Reference{ID: id, Sender: sender}, types.EmptyJID)
		if err != nil {
			return nil, err
		}
		if !toSelf && (target.mine || !target.otherAuthor.IsEmpty() && addr.SamePerson(people, target.otherAuthor, people.Own)) {
			continue
		}
		if err := target.mismatchError(); err != nil {
			return nil, err
		}
		if target.stored == nil { // looking for an unknown ID scans recent events, so don't do it for the rest
			byAuthor[target.author] = append(byAuthor[target.author], m.IDs[i:]...)
			break
		}
		byAuthor[target.author] = append(byAuthor[target.author], id)
	}
	if len(byAuthor) == 0 {
		return nil, fmt.Errorf("%w: the account's own messages can't be marked as read", account.ErrInvalidMessage)
	}
	return byAuthor, nil
}

// ShowTyping shows the people of a chat that the account is typing, is recording, or has paused. Its errors are those of Send.
func (s *Sender) ShowTyping(ctx context.Context, chat string, state account.Typing) error {
	return s.inChat(ctx, chat, func(client *whatsmeow.Client, chat types.JID) error { return showTyping(ctx, client, chat, state) })
}

func showTyping(ctx context.Context, client *whatsmeow.Client, chat types.JID, state account.Typing) error {
	presence, media := types.ChatPresenceComposing, types.ChatPresenceMediaText
	switch state {
	case account.TypingRecording:
		media = types.ChatPresenceMediaAudio
	case account.TypingPaused:
		presence = types.ChatPresencePaused
	}
	return client.SendChatPresence(ctx, chat, presence, media)
}

// showTypingFor shows the typing indicator and waits for d. It ignores errors, because the send that follows reports a
// missing connection.
func (b *builder) showTypingFor(ctx context.Context, client *whatsmeow.Client, chat types.JID, d time.Duration) {
	if d == 0 || b.conn.SafeCall(func() error { return showTyping(ctx, client, chat, account.TypingText) }) != nil {
		return
	}
	select {
	case <-ctx.Done():
	case <-b.conn.Context().Done():
	case <-time.After(d):
	}
}

// inChat resolves the chat that a caller has named, and calls do with it through SafeCall.
func (s *Sender) inChat(ctx context.Context, name string, do func(*whatsmeow.Client, types.JID) error) error {
	chat, err := addr.ParseRecipient(name)
	if err != nil {
		return err
	}
	if err := s.conn.Hold.Check(time.Now()); err != nil {
		return err
	}
	if chat, err = s.recipients.Resolve(ctx, chat); err != nil {
		return err
	}
	client, err := s.conn.CurrentClient()
	if err == nil {
		err = s.conn.SafeCall(func() error { return do(client, chat) })
	}
	return s.conn.CheckError(err)
}
