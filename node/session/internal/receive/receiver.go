package receive

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/resolve"
)

// Store stores incoming messages and receipts, and reads the messages that they refer to.
type Store interface {
	// PutIncoming stores an incoming event. Duplicates are ignored. It fails with ErrValueRefused or
	// ErrStoreUnavailable.
	PutIncoming(ctx context.Context, in account.Incoming) error
	// Receipt queues a receipt for messages that the account has sent. It doesn't block.
	Receipt(r account.Receipt)
	// Messages returns the stored messages with an ID: the account's own first, then the oldest. Messages that were neither sent through
	// the API nor by one of these people, each a JID, are found among the latest events only.
	Messages(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// EventsWithID returns the events of any kind whose own message ID is id, and that were sent through the API or by one of these people.
	EventsWithID(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// Question returns the question that is the account's last message in a chat, which may have several addresses; the zero Question if
	// there is none. It reads memory only.
	Question(chat ...string) account.Question
	// EndQuestion stores that the account has written in a chat without asking anything. Its errors are those of PutIncoming.
	EndQuestion(ctx context.Context, chat ...string) error
	// Choices returns the choices that a sent message offers, nil if there are none. It asks the store only if the ID says that there may be
	// some.
	Choices(ctx context.Context, messageID string) (*account.Choices, error)
}

// Receiver stores the incoming messages and receipts of one account. It is safe for concurrent use.
type Receiver struct {
	conn   *conn.Conn
	store  Store
	timers *resolve.Timers
	media  *media.Service
}

// New returns the Receiver of an account.
func New(c *conn.Conn, store Store, timers *resolve.Timers, media *media.Service) *Receiver {
	return &Receiver{conn: c, store: store, timers: timers, media: media}
}

// HandleMessage stores a message, or a change to one, before it is acknowledged.
func (rc *Receiver) HandleMessage(link context.Context, client *whatsmeow.Client, e *events.Message) bool {

	who := addr.People(link, client)
	if !rc.timers.SaveFromMessage(link, who, &e.Info, e.Message) {
		return false
	}
	who.Site = rc.conn.Node.PublicURL
	p := payload.NewMessage(&e.Info, who, rc.conn.CatchingUp.Load())
	c := payload.ClassifyEvent(e)
	event, ok := rc.describe(link, client, who, e, c, &p)
	switch {
	case !ok, event == "":
		return ok
	case c.Edit && (event == account.EventMessage || event == account.EventSent): // an edit without a message key
		event = account.EventEdited
		p.Edits(cmp.Or(e.Info.MsgMetaInfo.TargetID, e.Info.ID))
	}
	switch foreign, err := rc.isForeignChange(link, who, &e.Info, c.Message, event, &p); {
	case err != nil:
		return rc.conn.Persist(func() error { return err })
	case foreign:
		return true
	}
	if !rc.answer(link, e.Info.Timestamp, event, &p) {
		return false
	}
	message, err := proto.Marshal(e.Message)
	if err != nil { // impossible, as it was just unmarshalled; the event has the text anyway
		rc.conn.Log.Error("an incoming message cannot be written down as a whole", "err", err)
	}
	if !rc.media.RecordReceived(link, &e.Info, &p) || !rc.put(link, &e.Info, event, &p, message) {
		return false
	}
	if event == account.EventMessage {
		rc.markRead(link, client, &e.Info)
	}
	return true
}

// StoreHistorical stores the event of a message from the account's history. It returns false if the store failed.
func (rc *Receiver) StoreHistorical(ctx context.Context, client *whatsmeow.Client, m *events.Message) bool {
	who := addr.People(ctx, client)
	who.Site = rc.conn.Node.PublicURL
	p := payload.NewMessage(&m.Info, who, true)
	p.History = true
	event, ok := rc.describe(ctx, client, who, m, payload.ClassifyEvent(m), &p)
	if !ok || event == "" {
		return ok
	}
	text, _ := proto.Marshal(m.Message) // never fails, as in HandleMessage
	return rc.media.RecordReceived(ctx, &m.Info, &p) && rc.put(ctx, &m.Info, event, &p, text)
}

// ReadSealed decrypts a message that is sealed with a secret of the message it refers to. It returns nil for any other
// message, and if the secret is unknown.
func (rc *Receiver) ReadSealed(ctx context.Context, client *whatsmeow.Client, e *events.Message, p *payload.Message) *waE2E.Message {
	read, err := unseal(ctx, client, e, p)
	if err != nil && !e.Info.SenderAlt.IsEmpty() { // it may be sealed with the other address of its sender
		other := *e
		other.Info.Sender, other.Info.SenderAlt = e.Info.SenderAlt, e.Info.Sender
		read, err = unseal(ctx, client, &other, p)
	}
	if err != nil {
		rc.conn.Node.Metrics.Incoming.WithLabelValues("sealed").Inc()
		p.Reason = "its content cannot be read: the message that it refers to is not known here"
		return nil
	}
	return read
}

func unseal(ctx context.Context, client *whatsmeow.Client, e *events.Message, p *payload.Message) (read *waE2E.Message, err error) {
	defer func() {
		if r := recover(); r != nil { // whatsmeow panics on a nonce of the wrong length, which the sender controls
			err = fmt.Errorf("decrypt: %v", r)
		}
	}()
	switch {
	case e.Message.GetSecretEncryptedMessage() != nil:
		return client.DecryptSecretEncryptedMessage(ctx, e)
	case e.Message.GetEncCommentMessage() != nil:
		return client.DecryptComment(ctx, e)
	case e.Message.GetEncReactionMessage() != nil:
		reaction, err := client.DecryptReaction(ctx, e)
		return &waE2E.Message{ReactionMessage: reaction}, err
	case e.Message.GetPollUpdateMessage() != nil:
		vote, err := client.DecryptPollVote(ctx, e)
		if err == nil {
			p.Vote(vote.GetSelectedOptions())
		}
		return nil, err
	}
	return nil, nil
}

// HandleUndecryptable stores the event of a message that could not be decrypted. Many of them mean a broken ratchet. whatsmeow
// has already acknowledged the message and asked the sender for another copy, which will replace the event. If the
// event can't be stored, only the copy will be.
func (rc *Receiver) HandleUndecryptable(link context.Context, client *whatsmeow.Client, e *events.UndecryptableMessage) bool {
	if e.UnavailableType == events.UnavailableTypeViewOnce {
		return rc.viewOnce(link, client, &e.Info)
	}
	rc.conn.Node.Metrics.Incoming.WithLabelValues("undecryptable").Inc()
	if e.Info.IsFromMe || e.DecryptFailMode == events.DecryptFailHide {
		return true
	}
	p := payload.NewMessage(&e.Info, addr.People(link, client), rc.conn.CatchingUp.Load())
	p.Reason = "it cannot be decrypted"
	if e.IsUnavailable {
		p.Reason = strings.TrimSpace("it was not sent to this device " + string(e.UnavailableType))
	}
	return rc.put(link, &e.Info, account.Undecryptable, &p, nil)
}

// put stores the event of a message. It returns false if WhatsApp must deliver the message again.
func (rc *Receiver) put(link context.Context, info *types.MessageInfo, event string, p *payload.Message, message []byte) bool {
	return rc.conn.Persist(func() error { return rc.store.PutIncoming(link, incomingOf(info, event, p, message)) })
}

// incomingOf returns the event of a message in the form that the store takes.
func incomingOf(info *types.MessageInfo, event string, p *payload.Message, message []byte) account.Incoming {
	return account.Incoming{
		MessageID: info.ID, Chat: info.Chat.String(), Sender: info.Sender.String(), SenderAlt: info.SenderAlt.String(),
		Timestamp: info.Timestamp, Event: event, Kind: p.Type, JSON: p.JSON(), Payload: message,
	}
}

// HandleReceipt records how far the account's messages have got. It skips receipts of the account's own devices, which
// concern other people's messages, and inactive ones. Those come from a linked device that nobody looks at: the phone
// sends its own, and apps show no tick for them.
func (rc *Receiver) HandleReceipt(link context.Context, client *whatsmeow.Client, e *events.Receipt) {
	r := account.Receipt{MessageIDs: e.MessageIDs, Group: e.IsGroup, At: e.Timestamp}
	switch e.Type {
	case types.ReceiptTypeRetry:
		rc.conn.Node.Metrics.Retries.Inc()
		return
	case types.ReceiptTypeDelivered:
		r.Ack = account.AckDevice
	case types.ReceiptTypeRead:
		r.Ack = account.AckRead
	case types.ReceiptTypePlayed:
		r.Ack = account.AckPlayed
	default:
		return
	}
	if e.IsFromMe || addr.IsPublic(e.Chat) {
		return
	}
	who := addr.People(link, client)
	r.By, _ = who.Chat(e.Sender, e.SenderAlt)
	rc.store.Receipt(addr.InReceipt(r, who, e.Chat, e.SenderAlt))
}

// markRead tells the sender that a message was read, where the account's settings want that.
func (rc *Receiver) markRead(ctx context.Context, client *whatsmeow.Client, info *types.MessageInfo) {
	if !rc.conn.Settings().MarkRead || info.IsFromMe {
		return
	}
	if err := client.MarkRead(ctx, []types.MessageID{info.ID}, time.Now(), info.Chat, info.Sender); err != nil {
		rc.conn.Log.Warn("a message was not marked as read", "err", err)
	}
}
