package send

import (
	"context"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// buildVote builds the account's vote in a stored poll, and annotates m with the chosen options.
func buildVote(
	ctx context.Context, client *whatsmeow.Client, chat types.JID, poll *targetMessage, m *account.Message,
) (*waE2E.Message, error) {
	if err := checkVote(poll, m.Change.Options); err != nil {
		return nil, err
	}
	author, err := secretAuthor(ctx, client, chat, poll)
	if err != nil {
		return nil, err
	}
	m.VotedFor = m.Change.Options
	return client.BuildPollVote(ctx, &types.MessageInfo{ID: poll.id, MessageSource: types.MessageSource{
		Chat: chat, Sender: author, IsFromMe: poll.mine, IsGroup: chat.Server == types.GroupServer,
	}}, m.Change.Options)
}

// checkVote checks the chosen options against a poll. Its errors don't list the poll's options, because the caller may not be allowed to
// read messages.
func checkVote(target *targetMessage, chosen []string) error {
	poll := target.shown.Poll
	if poll == nil {
		return fmt.Errorf("%w: message %s is not a poll", account.ErrInvalidMessage, target.id)
	}
	for _, name := range chosen {
		if !slices.Contains(poll.Options, name) {
			return fmt.Errorf("%w: the poll has no option %q; names must match exactly", account.ErrInvalidMessage, name)
		}
	}
	if poll.Selectable > 0 && len(chosen) > int(poll.Selectable) {
		return fmt.Errorf("%w: the vote has %d options, and the poll allows %d", account.ErrInvalidMessage, len(chosen), poll.Selectable)
	}
	return nil
}

// secretAuthor returns the address, phone number or LID, under which a message's secret is stored. A vote or a reaction must be encrypted
// for the form in which the message came.
func secretAuthor(ctx context.Context, client *whatsmeow.Client, chat types.JID, target *targetMessage) (types.JID, error) {
	secret, author, err := client.Store.MsgSecrets.GetMessageSecret(ctx, chat, target.author, target.id)
	isStored := secret != nil
	if err == nil && isStored && target.mine {
		// For the account's own message, package conn derives a missing secret, which is wrong for a message from the phone. A derived
		// secret comes with the address that wasn't asked for.
		var again types.JID
		_, again, err = client.Store.MsgSecrets.GetMessageSecret(ctx, chat, author, target.id)
		isStored = again == author
	}

	switch {
	case err != nil:
		return types.EmptyJID, fmt.Errorf("read the message's secret: %w", err)
	case !isStored:
		return types.EmptyJID, fmt.Errorf("%w: the secret that encrypts votes and reactions for message %s has expired or never reached "+
			"this device; use the phone instead", account.ErrInvalidMessage, target.id)
	}
	return author, nil
}
