package send

import (
	"context"
	"fmt"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/resolve"
)

// buildChange builds a change to an earlier message, such as a reaction, an edit or a deletion.
func (b *builder) buildChange(
	ctx context.Context, client *whatsmeow.Client, people payload.People, to types.JID, m *account.Message,
) (*waE2E.Message, error) {
	target, err := b.changeTarget(ctx, client, people, to, m)
	if err != nil {
		return nil, err
	}
	byNumber := resolve.UsesPhoneNumbers(client, to)
	author := addr.Convert(people, target.author, byNumber)
	chat, id := to, m.Change.Of.ID
	if to.Server != types.GroupServer {
		chat = addr.Convert(people, to, byNumber)
	}
	switch m.Change.Kind {
	case account.React:
		return client.BuildReaction(chat, author, id, m.Change.Emoji), b.checkReactionSecret(ctx, client, to, &target)
	case account.Pin, account.Unpin:
		return b.buildPin(ctx, client, to, client.BuildMessageKey(chat, author, id), m.Change)
	case account.Vote:
		return buildVote(ctx, client, chat, &target, m)
	case account.Edit, account.EditCaption:
		info, text, err := b.mentionInEdit(ctx, client, to, m, target.shown.Mentions)
		switch {
		case err != nil:
			return nil, err
		case m.Change.Kind == account.Edit && info == nil:
			return client.BuildEdit(chat, id, &waE2E.Message{Conversation: &text}), nil
		case m.Change.Kind == account.Edit:
			return client.BuildEdit(chat, id, &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: &text, ContextInfo: info}}), nil
		}
		original, _, err := b.media.StoredMessage(ctx, id, people.Own.String()) // phones accept a new caption only together with the file
		if err != nil {
			return nil, err
		}
		if original.ImageMessage == nil && original.VideoMessage == nil && original.DocumentMessage == nil {
			return nil, fmt.Errorf("%w: the file of message %s can't have a caption", account.ErrInvalidMessage, id)
		}
		return client.BuildEdit(chat, id, media.Wrap(original, text, info)), nil
	}
	if !target.mine {
		if err := b.rosters.CheckAdmin(ctx, client, to); err != nil {
			return nil, err
		}
	}
	return client.BuildRevoke(chat, author, id), nil
}
