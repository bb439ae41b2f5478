package send

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/ownership"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/resolve"
)

// ReadStore records how far the account has read its chats.
type ReadStore interface {
	// UnreadMessages returns the messages of a chat that need a read receipt, oldest first. A person's chat may have two JIDs.
	UnreadMessages(ctx context.Context, chat address.Chat) ([]account.UnreadMessage, error)
	// MarkRead marks the incoming messages of a chat as read, up to the newest one that the mark covers.
	MarkRead(ctx context.Context, mark account.ReadMark) error
	// SetRejected records whether WhatsApp has rejected the latest attempt at a send. A rejected reply doesn't mark its chat as read.
	SetRejected(ctx context.Context, id string, rejected bool) error
}

// AnyAge is older than any message.
const AnyAge = 50 * 365 * 24 * time.Hour

// maxReceiptIDs limits the messages in one receipt, so that the stanza stays small.
const maxReceiptIDs = 256

// MarkRead tells the senders of messages that they were read, and stores that. Its errors are those of Send.
func (s *Sender) MarkRead(ctx context.Context, m *account.MarkRead) error {
	if addresstext.IsService(m.Chat) {
		return s.markWithoutReceipts(ctx, m, nil)
	}

	var mark account.ReadMark
	err := s.inChat(ctx, m.Chat, func(client *whatsmeow.Client, chat types.JID) (err error) {
		mark.Chat = addr.OfChat(addr.People(ctx, client), chat, types.EmptyJID)
		if len(m.IDs) == 0 {
			mark.CallsUntil = account.AllCalls
			mark.IDs, err = s.readChat(ctx, client, chat, mark.Chat)
		} else {
			mark.IDs, err = s.readMessages(ctx, client, chat, *m)
		}
		return err
	})
	if errors.Is(err, account.ErrNotOnWhatsApp) || errors.Is(err, account.ErrLIDUnknown) {
		return s.markWithoutReceipts(ctx, m, err)
	}
	if err != nil {
		return err
	}
	// The mark is stored last, because a retry for the whole chat finds the messages only while they are unread.
	if err = s.reads.MarkRead(ctx, mark); errors.Is(err, account.ErrStoreUnavailable) {
		return fmt.Errorf("%w: the receipts were sent, but the chat may still count as unread: %v", ownership.ErrUnknownOutcome, err)
	}
	return err
}

// markWithoutReceipts stores a mark for a chat in which no one can get a receipt. It returns notFound if the chat has no messages.
func (s *Sender) markWithoutReceipts(ctx context.Context, m *account.MarkRead, notFound error) error {
	chat, err := addr.ParseChat(m.Chat)
	if err != nil {
		return err
	}
	others, err := s.recipients.Addresses(ctx, chat)
	if err != nil {
		return err
	}

	mark := account.ReadMark{Chat: address.Of(addr.Strings(append(others, chat))...), IDs: m.IDs}
	if stored, err := s.store.RecentMessages(ctx, AnyAge, mark.Chat...); err != nil || len(stored) == 0 {
		return cmp.Or(err, notFound)
	}

	if len(m.IDs) == 0 {
		mark.Until = time.Now()
	}
	return s.reads.MarkRead(ctx, mark)
}

// readChat sends the receipts that are due in a chat, which has these addresses. It returns the ID of the last message, if any.
func (s *Sender) readChat(ctx context.Context, client *whatsmeow.Client, chat types.JID, addresses []string) (last []string, err error) {
	unread, err := s.reads.UnreadMessages(ctx, addresses)
	if err != nil || len(unread) == 0 {
		return nil, err
	}
	last = []string{unread[len(unread)-1].ID}
	switch err := s.prepareReceipts(ctx, client, chat); {
	case errors.Is(err, account.ErrNotInGroup), errors.Is(err, account.ErrGroupUnknown): // nobody can be told, but the count must be reset
		return last, nil
	case err != nil:
		return nil, err
	}
	byAuthor := make(map[types.JID][]types.MessageID)
	for _, m := range unread {
		if author, err := types.ParseJID(m.From); err == nil {
			byAuthor[author] = append(byAuthor[author], m.ID)
		}
	}
	return last, sendReceipts(ctx, client, chat, byAuthor)
}

// readMessages sends receipts for the messages that m names, and returns their IDs.
func (s *Sender) readMessages(ctx context.Context, client *whatsmeow.Client, chat types.JID, m account.MarkRead) ([]string, error) {
	if err := s.prepareReceipts(ctx, client, chat); err != nil {
		return nil, err
	}
	if err := s.recipients.CorrectForms(ctx, client, chat, &m.Sender); err != nil {
		return nil, err
	}
	byAuthor, err := s.builder.readByAuthor(ctx, addr.People(ctx, client), chat, &m)
	if err != nil {
		return nil, err
	}
	return m.IDs, sendReceipts(ctx, client, chat, byAuthor)
}

// prepareReceipts finds out how a group addresses its members. A member may read a group in which only admins may write.
func (s *Sender) prepareReceipts(ctx context.Context, client *whatsmeow.Client, chat types.JID) error {
	if err := s.rosters.Prepare(ctx, client, chat); !errors.Is(err, account.ErrAdminsOnly) {
		return err
	}
	return nil
}

// sendReceipts sends read receipts for messages of a chat.
func sendReceipts(ctx context.Context, client *whatsmeow.Client, chat types.JID, byAuthor map[types.JID][]types.MessageID) error {
	byNumber := resolve.UsesPhoneNumbers(client, chat)
	if chat.Server != types.GroupServer {
		chat = addr.Convert(addr.People(ctx, client), chat, byNumber)
	}
	for author, all := range byAuthor {
		author = addr.Convert(addr.People(ctx, client), author, byNumber) // a group may have more authors than one People looks up
		for ids := range slices.Chunk(all, maxReceiptIDs) {
			if err := client.MarkRead(ctx, ids, time.Now(), chat, author); err != nil {
				return err
			}
		}
	}
	return nil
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
	toSelf := isDirect && people.Same(people.Own, chat)
	byAuthor := make(map[types.JID][]types.MessageID)
	for _, id := range m.IDs {
		target, err := b.find(ctx, people, chat, account.Reference{ID: id, Sender: sender}, types.EmptyJID)
		if err != nil {
			return nil, err
		}
		if !toSelf && (target.mine || !target.otherAuthor.IsEmpty() && people.Same(people.Own, target.otherAuthor)) {
			continue
		}
		if err := target.mismatchError(); err != nil {
			return nil, err
		}
		byAuthor[target.author] = append(byAuthor[target.author], id)
	}
	if len(byAuthor) == 0 {
		return nil, fmt.Errorf("%w: the account's own messages can't be marked as read", account.ErrInvalidMessage)
	}
	return byAuthor, nil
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
