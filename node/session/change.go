package session

import (
	"context"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// composeChange builds what changes an earlier message.
func (s *Session) composeChange(
	ctx context.Context, client *whatsmeow.Client, who payload.People, to types.JID, m *account.Message,
) (*waE2E.Message, error) {
	of, err := s.changeTarget(ctx, client, who, to, m)
	if err != nil {
		return nil, err
	}
	byNumber := knowsNumbers(client, to)
	author := addressIn(who, of.author, byNumber)
	chat, id := to, m.Change.Of.ID
	if to.Server != types.GroupServer {
		chat = addressIn(who, to, byNumber)
	}
	switch m.Change.Kind {
	case account.React:
		return client.BuildReaction(chat, author, id, m.Change.Emoji), nil
	case account.Edit, account.EditCaption:
		about, text, err := s.mentionInEdit(ctx, client, to, m, of.mentions)
		switch {
		case err != nil:
			return nil, err
		case m.Change.Kind == account.Edit && about == nil:
			return client.BuildEdit(chat, id, &waE2E.Message{Conversation: &text}), nil
		case m.Change.Kind == account.Edit:
			return client.BuildEdit(chat, id, &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: &text, ContextInfo: about}}), nil
		}
		whole, _, err := s.knownFile(ctx, id, who.Own.String()) // phones take a new caption only with the file
		if err != nil {
			return nil, err
		}
		if whole.ImageMessage == nil && whole.VideoMessage == nil && whole.DocumentMessage == nil {
			return nil, fmt.Errorf("%w: the file of message %s can't have a caption", account.ErrInvalidMessage, id)
		}
		return client.BuildEdit(chat, id, dress(whole, text, about)), nil
	}
	if !of.mine {
		if err := s.checkAdmin(ctx, client, to); err != nil {
			return nil, err
		}
	}
	return client.BuildRevoke(chat, author, id), nil
}

// checkAdmin asks WhatsApp whether the account is an admin of a group.
func (s *Session) checkAdmin(ctx context.Context, client *whatsmeow.Client, group types.JID) error {
	s.mu.Lock()
	own := s.own
	s.mu.Unlock()
	if isAdmin, err := s.hasAdmin(ctx, client, group, own); isAdmin || err != nil {
		return err
	}
	return account.ErrNotAdmin
}

// hasAdmin asks WhatsApp whether any of these people is an admin of a group.
func (s *Session) hasAdmin(ctx context.Context, client *whatsmeow.Client, group types.JID, people []types.JID) (found bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	err = s.onBehalf(func() error {
		info, err := client.GetGroupInfo(ctx, group)
		if err != nil {
			return groupError(err)
		}
		found = slices.ContainsFunc(info.Participants, func(p types.GroupParticipant) bool {
			return (p.IsAdmin || p.IsSuperAdmin) && isOneOf(p, people)
		})
		return nil
	})
	return found, err
}
