package send

import (
	"context"
	"errors"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/resolve"
)

// AuthorOf returns who wrote a message, in the form in which its chat addresses people, and whether that is the account. It fails with
// ErrInvalidMessage if neither r nor the event log names the author, or if they disagree. Its other errors are those of Send.
func (s *Sender) AuthorOf(ctx context.Context, chat types.JID, r account.Reference) (author types.JID, mine bool, err error) {
	err = s.conn.RunQuery(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		// The account still has the messages of a group that it has left.
		err := s.prepareReceipts(ctx, client, chat)
		if err != nil && !errors.Is(err, account.ErrNotInGroup) && !errors.Is(err, account.ErrGroupUnknown) {
			return err
		}
		if err := s.recipients.CorrectForms(ctx, client, chat, &r.Sender); err != nil {
			return err
		}
		people := addr.People(ctx, client)
		target, err := s.builder.findInLog(ctx, people, chat, r)
		if err == nil {
			err = target.mismatchError()
		}
		if err == nil && target.author.IsEmpty() {
			err = target.senderRequiredError()
		}
		author = addr.Convert(people, target.author, resolve.UsesPhoneNumbers(client, chat))
		mine = people.Same(people.Own, author)
		return err
	})
	return author, mine, s.conn.CheckError(err)
}
