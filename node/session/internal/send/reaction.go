package send

import (
	"context"
	"errors"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// In a community's announcement group, a reaction is encrypted with the secret of the announcement. It stays readable until the attempt,
// because its event is made from it.

// prepareGroup fetches a group unless it is cached, and checks that the account may send a message to it. Every member may react, even
// where only admins may write.
func (s *Sender) prepareGroup(ctx context.Context, client *whatsmeow.Client, to types.JID, isReaction bool) error {
	err := s.rosters.Prepare(ctx, client, to)
	if isReaction && errors.Is(err, account.ErrAdminsOnly) {
		return nil
	}
	return err
}

// checkReactionSecret checks that the account has the secret that a reaction to a message needs.
func (b *builder) checkReactionSecret(ctx context.Context, client *whatsmeow.Client, chat types.JID, target *targetMessage) error {
	isDerived := target.stored != nil && target.stored.Source == payload.SourceAPI
	if isDerived || !b.rosters.IsAnnouncementGroup(chat) {
		return nil
	}

	_, err := secretAuthor(ctx, client, chat, target)
	return err
}

// encryptReaction replaces a reaction in an announcement group with its encrypted form. It leaves other messages alone.
func (s *Sender) encryptReaction(ctx context.Context, client *whatsmeow.Client, chat types.JID, m *waE2E.Message) (err error) {
	reaction := m.ReactionMessage
	if reaction == nil || !s.rosters.IsAnnouncementGroup(chat) {
		return nil
	}

	author := client.Store.GetJID().ToNonAD() // a derived secret comes with the other address, the LID, which phones expect
	if key := reaction.GetKey(); !key.GetFromMe() {
		author, err = types.ParseJID(key.GetParticipant())
		if err != nil {
			return err
		}
	}

	target := types.MessageInfo{ID: reaction.GetKey().GetID(), MessageSource: types.MessageSource{Chat: chat, Sender: author}}
	m.ReactionMessage = nil
	m.EncReactionMessage, err = client.EncryptReaction(ctx, &target, reaction)
	return err
}
