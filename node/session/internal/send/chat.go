package send

import (
	"context"
	"errors"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/optout"
)

// Send sends a message to a chat, and returns when WhatsApp's server has acknowledged it. If a message was already acknowledged
// under the same key, Send returns that result.
//
// After most errors of package account, nothing was sent; after an *account.RejectedError, nothing was delivered. After
// ErrNoRecipientDevice, the server may have accepted the message, but no device receives it. After
// ownership.ErrUnknownOutcome, the message may have been sent, and it is safe to retry with the same key. The same is
// true of the other ownership errors, but the retry must go to the next owner.
//
// For a message from the outbox, ErrOptedOut, *account.NewChatError and *account.PacedError say nothing about earlier requests with
// the same key, except that none is known to be complete. ErrOutboxItemGone means that its item was withdrawn, and nothing was sent.
func (s *Sender) Send(ctx context.Context, m account.Message) (account.Sent, error) {
	if m.LinkPreview != nil && m.LinkPreview.IfEnabled && !s.conn.Settings().LinkPreviews {
		m.LinkPreview = nil
	}
	to, invalid := addr.ParseRecipient(m.To)
	kind := kindOf(&m, to)
	recipient := &Recipient{sender: s, kind: kind, person: to, message: &m}
	c := &chatMessage{delivery: delivery{sender: s, to: to, admitNewAccount: recipient.admitNewAccount}, message: &m, requested: to}

	err := s.Run(ctx, Job{
		Kind: kind, Carrier: c, Key: m.Key, BodyHash: m.BodyHash, MaxPaceWait: m.MaxPaceWait, Invalid: invalid,
		recipient:  recipient,
		fromOutbox: m.OutboxID != "",
		isLight:    m.File == nil && m.Album == nil && m.LinkPreview == nil,
	})
	if isRuleError(err) || errors.Is(err, account.ErrKeyReused) || c.sent.Replayed { // no message has replaced it
		s.ClearTyping(addr.Named(to)...)
	}
	if err != nil {
		return account.Sent{}, err
	}

	if m.IncludeChat {
		s.setChatAddresses(ctx, c.to, &c.sent)
	}
	return c.sent, nil
}

// kindOf returns the row of the table of rules that a message belongs to.
func kindOf(m *account.Message, to types.JID) *sendrules.Kind {
	switch {
	case m.Change != nil && m.Change.Kind == account.Revoke:
		return sendrules.Deletion
	case optout.IsReplyKey(m.Key):
		return sendrules.OptOutReply
	case to.Server == types.GroupServer:
		return sendrules.GroupMessage
	}
	return sendrules.PrivateMessage
}

// chatMessage is the Carrier of a message to a person or a group.
type chatMessage struct {
	delivery
	message   *account.Message
	requested types.JID        // the recipient as the caller wrote it
	items     []*waE2E.Message // of an album
	sent      account.Sent
}

func (c *chatMessage) Recall(ctx context.Context, request *keyed.Request) (Progress, error) {
	if !request.Acked {
		return MaybeSent, nil
	}

	// The response names the chat as the first one did: by the form of the number that WhatsApp knows.
	if c.message.IncludeChat && c.to.Server == types.DefaultUserServer {
		if known, err := c.sender.recipients.Addresses(ctx, c.to); err == nil {
			c.to = known[0]
		}
	}

	c.sent = account.Sent{MessageID: request.MessageID, Timestamp: request.Timestamp, Replayed: true}
	if c.message.Album != nil {
		return c.sender.recallAlbum(ctx, c.message, &c.sent)
	}
	return Complete, nil
}

func (c *chatMessage) Resolve(ctx context.Context) error {
	s := c.sender
	to, err := s.recipients.Resolve(ctx, c.requested)
	if err != nil {
		return err
	}
	c.to = to

	// A group's members are fetched now, so that other messages don't wait for the query.
	isReaction := c.message.Change != nil && c.message.Change.Kind == account.React
	if err := s.prepareGroup(ctx, s.conn.Current().Client, to, isReaction); err != nil && !conn.IsDisconnect(err) {
		return s.conn.SendError(err)
	}
	return nil
}

func (c *chatMessage) Build(ctx context.Context, request *keyed.Request) (err error) {
	s := c.sender
	c.message.Key = request.Key // a retry without a key continues under that of its first attempt
	c.content, c.items, err = s.builder.buildAll(ctx, s.conn.Current().Client, c.to, c.message)
	return s.conn.CheckError(err)
}

// Commit prepares the send's record. Transmit stores it, in one transaction with the ratchets that the message advances.
func (c *chatMessage) Commit(ctx context.Context, request *keyed.Request) error {
	c.send = c.sender.newSend(request.Key, c.message)
	c.send.Annotations.Choices = withShownNumbers(c.message.Choices, c.message.Text)
	if err := c.continueNumbering(ctx); err != nil {
		return err
	}
	if c.message.File != nil || c.message.Forward != nil {
		return c.recordFile(ctx)
	}
	return nil
}

func (c *chatMessage) Transmit(ctx context.Context, request *keyed.Request) (_ Transmission, err error) {
	c.sent, err = c.run(ctx)
	request.Acked = err == nil // run has stored the time of WhatsApp's acknowledgement
	if c.stored {
		request.Stored = true
		c.sender.subjects.MessageStored(c.to)
	}

	if err == nil && c.message.Album != nil {
		c.sent, err = c.sender.sendItems(ctx, c.to, c.message, c.sent, c.items)
	}
	return Transmission{MaybeArrived: c.maybeArrived, Replayed: c.sent.Replayed}, err
}

// Explain adds the expiry of a limit on new chats to an error, and reports a failed attempt in a message.ack event.
func (c *chatMessage) Explain(ctx context.Context, err error) error {
	if errors.Is(err, account.ErrNoRecipientDevice) {
		c.sender.recipients.Invalidate(c.requested, c.to)
	}

	err = c.sender.limits.Explain(ctx, err)
	c.pauseNewChats()
	c.recordFailure(ctx, err)
	return err
}

// newSend returns the record under which a message, or a part of it, is stored.
func (s *Sender) newSend(key string, m *account.Message) account.Send {
	id := keyed.MessageID(s.conn.Hold.Cliente(), key, m.BodyHash)
	if !m.Annotations.IsEmpty() {
		id = account.MarkedID(id)
	}
	return account.Send{Key: key, MessageID: id, BodyHash: m.BodyHash, Annotations: m.Annotations}
}

// setChatAddresses fills in the chat, phone number and LID of a result.
func (s *Sender) setChatAddresses(ctx context.Context, chat types.JID, sent *account.Sent) {
	client, err := s.conn.CurrentClient()
	if err != nil {
		return
	}
	name, other := addr.People(ctx, client).Chat(chat, types.EmptyJID)
	sent.Chat = name
	if other.Phone != nil {
		sent.Phone = *other.Phone
	}
	if other.LID != nil {
		sent.LID = *other.LID
	}
}
