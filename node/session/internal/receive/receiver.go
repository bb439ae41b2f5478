package receive

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/botpause"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/optout"
	"session-manager/node/session/internal/resolve"
	"session-manager/node/session/internal/send"
)

// Store stores incoming messages and receipts, and reads the messages that they refer to.
type Store interface {
	send.ChangeStore
	// PutIncoming stores an incoming event. Duplicates are ignored. It fails with ErrValueRejected or
	// ErrStoreUnavailable.
	PutIncoming(ctx context.Context, in account.Incoming) error
	// PutImported stores events from the phone's history in one commit. It skips duplicates and rejected events.
	PutImported(ctx context.Context, list []account.Incoming) error
	// IsErased reports whether an erasure makes PutImported skip the event with this time and payload.
	IsErased(ctx context.Context, at time.Time, payload []byte) (bool, error)
	// PutNames stores push names, except for those of erased people, which it returns.
	PutNames(ctx context.Context, names map[types.JID]string) (skipped map[types.JID]string, err error)
	// RecordReceipt queues a receipt for messages that the account has sent. It doesn't block.
	RecordReceipt(r account.Receipt)
	// WaitForReceipts returns nil once the queued receipts are stored.
	WaitForReceipts(ctx context.Context) error
	// Messages returns the stored messages with an ID: the account's own first, then the oldest. people are the JIDs of likely
	// senders. It fails with ErrIndexing if it finds nothing while older events are being indexed.
	Messages(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// EventsWithID returns the events of any kind whose own message ID is id, and that were sent through the API or by one of these people.
	EventsWithID(ctx context.Context, id string, people ...string) ([]account.Event, error)
	// RecentMessages returns the latest messages of a chat, which may have several addresses, that are younger than age.
	RecentMessages(ctx context.Context, age time.Duration, chat ...string) ([]account.Event, error)
	// Placeholder returns the event that stands in for an unreadable or view-once message from one of these people, and whether there is
	// one.
	Placeholder(ctx context.Context, id string, people ...string) (account.Event, bool, error)
	// Question returns the question that is the account's last message in a chat, which may have several addresses, or
	// the zero Question if there is none. It reads only from memory.
	Question(chat ...string) account.Question
	// HasAsked reports whether any chat has had an open question since the account was loaded.
	HasAsked() bool
	// EndQuestion stores that the account has written in a chat without asking anything. Its errors are those of PutIncoming.
	EndQuestion(ctx context.Context, chat ...string) error
	// Choices returns the choices that a sent message offers, or nil. It queries the database only if the ID marks the
	// message as annotated.
	Choices(ctx context.Context, messageID string) (*account.Choices, error)
}

// Config holds the dependencies of a Receiver.
type Config struct {
	Store     Store
	Reads     ReadStore
	Timers    *resolve.Timers
	Subjects  *resolve.Subjects
	Media     *media.Service
	OptOuts   *optout.List
	BotPauses *botpause.List
	Sender    *send.Sender
	Greetings *Greetings
}

// Receiver stores the incoming messages and receipts of one account. It is safe for concurrent use.
type Receiver struct {
	conn      *conn.Conn
	store     Store
	reads     ReadStore
	timers    *resolve.Timers
	subjects  *resolve.Subjects
	media     *media.Service
	optOuts   *optout.List
	botPauses *botpause.List
	sender    *send.Sender
	greetings *Greetings

	missed atomic.Pointer[Missed] // nil until the importer has looked for a gap
}

// New returns the Receiver of an account.
func New(c *conn.Conn, cfg Config) *Receiver {
	return &Receiver{
		conn: c, store: cfg.Store, reads: cfg.Reads, timers: cfg.Timers, subjects: cfg.Subjects, media: cfg.Media, optOuts: cfg.OptOuts,
		botPauses: cfg.BotPauses, sender: cfg.Sender, greetings: cfg.Greetings,
	}
}

// HandleMessage stores a message, or a change to one, before it is acknowledged. As on the phone, a message to a broadcast list goes into
// the chat of each recipient.
func (rc *Receiver) HandleMessage(connCtx context.Context, client *whatsmeow.Client, e *events.Message) bool {
	c := payload.ClassifyEvent(e)
	if len(e.Info.BroadcastRecipients) == 0 {
		return rc.storeInChat(connCtx, client, e, c)
	}

	for _, to := range e.Info.BroadcastRecipients {
		one := *e
		one.Info.Chat = cmp.Or(to.LID, to.PN).ToNonAD()
		one.Info.RecipientAlt = to.PN
		if !addr.People(connCtx, client).Same(one.Info.Chat, e.Info.Sender) && !rc.storeInChat(connCtx, client, &one, c) {
			return false
		}
	}
	return true
}

func (rc *Receiver) storeInChat(connCtx context.Context, client *whatsmeow.Client, e *events.Message, c payload.Classified) bool {
	people := addr.People(connCtx, client)
	if !rc.completeCopy(connCtx, people, e) || !rc.timers.SaveFromMessage(connCtx, people, &e.Info, e.Message) {
		return false
	}
	if !rc.storeMissedFirst(connCtx, client, e) {
		return false
	}

	a := rc.newArrival(connCtx, client, e, rc.conn.Offline.IsCatchingUp() || isLateCopy(e))
	switch ok := rc.describe(connCtx, a, e, c); {
	case !ok, a.event == "":
		return ok
	case c.Edit && a.isMessage(): // an edit without a message key
		a.event = account.EventEdited
		a.payload.MarkAsEditOf(cmp.Or(e.Info.MsgMetaInfo.TargetID, e.Info.ID))
	}

	foreign, err := rc.isForeignChange(connCtx, people, &e.Info, c.Message, a.event, &a.payload)
	if err != nil {
		return rc.conn.Persist(func() error { return err })
	}
	return foreign || rc.accept(connCtx, a)
}

// DecryptInner decrypts content that is encrypted with the secret of the message that it refers to, such as a vote. It
// returns nil for any other message, and if the secret is unknown.
func (rc *Receiver) DecryptInner(ctx context.Context, client *whatsmeow.Client, e *events.Message, p *payload.Message) *waE2E.Message {
	decrypted, err := decryptWithSecret(ctx, client, e, p)
	if err != nil && !e.Info.SenderAlt.IsEmpty() { // it may be encrypted under the sender's other address
		other := *e
		other.Info.Sender, other.Info.SenderAlt = e.Info.SenderAlt, e.Info.Sender
		decrypted, err = decryptWithSecret(ctx, client, &other, p)
	}
	if err != nil {
		rc.conn.Node.Metrics.Incoming.WithLabelValues("sealed").Inc()
		p.Reason = "the content cannot be decrypted because the message that it refers to is unknown"
		return nil
	}
	return decrypted
}

func decryptWithSecret(
	ctx context.Context, client *whatsmeow.Client, e *events.Message, p *payload.Message,
) (decrypted *waE2E.Message, err error) {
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
	case e.Message.GetPollUpdateMessage() != nil && len(e.SourceWebMsg.GetPollUpdates()) > 0: // from changesIn, and already decrypted
		p.Vote(e.SourceWebMsg.GetPollUpdates()[0].GetVote().GetSelectedOptions())
	case e.Message.GetPollUpdateMessage() != nil:
		vote, err := client.DecryptPollVote(ctx, e)
		if err == nil {
			p.Vote(vote.GetSelectedOptions())
		}
		return nil, err
	}
	return nil, nil
}

// HandleUndecryptable stores the event of a message that could not be decrypted. A high rate of these indicates a
// broken ratchet. whatsmeow has already acknowledged the message and asked the sender for another copy, which will
// replace the event. If the event can't be stored, only the copy will be.
func (rc *Receiver) HandleUndecryptable(connCtx context.Context, client *whatsmeow.Client, e *events.UndecryptableMessage) bool {
	if e.UnavailableType == events.UnavailableTypeViewOnce {
		return rc.storeViewOnce(connCtx, client, &e.Info)
	}
	rc.conn.Node.Metrics.Incoming.WithLabelValues("undecryptable").Inc()
	if e.Info.IsFromMe || e.DecryptFailMode == events.DecryptFailHide {
		return true
	}

	placeholder := &events.Message{Info: e.Info}
	a := rc.newArrival(connCtx, client, placeholder, rc.conn.Offline.IsCatchingUp())
	a.event = account.EventUndecryptable
	a.payload.Reason = optout.ReasonNotDecrypted
	if e.IsUnavailable {
		a.payload.Reason = strings.TrimSpace("the message was not sent to this device " + string(e.UnavailableType))
	}
	return rc.storeMissedFirst(connCtx, client, placeholder) && rc.put(connCtx, a)
}

// HandleReceipt records what a receipt reports. It returns false if WhatsApp must deliver the receipt again.
func (rc *Receiver) HandleReceipt(connCtx context.Context, client *whatsmeow.Client, e *events.Receipt) bool {
	switch {
	case e.Type == types.ReceiptTypeRetry:
		rc.conn.Node.Metrics.Retries.Inc()
	case addr.IsPublic(e.Chat):
	case e.IsFromMe:
		return rc.handleOwnReceipt(connCtx, client, e)
	default:
		rc.recordDelivery(connCtx, client, e)
	}
	return true
}

// WaitForReceipts returns nil once what HandleReceipt has recorded is stored.
func (rc *Receiver) WaitForReceipts(ctx context.Context) error { return rc.store.WaitForReceipts(ctx) }

// acks has the delivery state that each kind of receipt reports. It lacks inactive receipts: they come from an idle linked device, the
// phone sends its own, and apps show no check mark for them.
var acks = map[types.ReceiptType]account.Ack{
	types.ReceiptTypeDelivered: account.AckDevice,
	types.ReceiptTypeRead:      account.AckRead,
	types.ReceiptTypePlayed:    account.AckPlayed,
}

// recordDelivery records the delivery state of the account's messages.
func (rc *Receiver) recordDelivery(connCtx context.Context, client *whatsmeow.Client, e *events.Receipt) {
	ack, ok := acks[e.Type]
	if !ok {
		return
	}

	r := account.Receipt{MessageIDs: e.MessageIDs, Group: e.IsGroup, At: e.Timestamp, Ack: ack}
	people := addr.People(connCtx, client)
	r.By, _ = people.Chat(e.Sender, e.SenderAlt)
	r = addr.InReceipt(r, people, e.Chat, e.SenderAlt)
	rc.store.RecordReceipt(rc.withoutForeignIDs(connCtx, r))
}

// markRead sends a read receipt for a message, if the account's settings ask for that.
func (rc *Receiver) markRead(ctx context.Context, client *whatsmeow.Client, info *types.MessageInfo) {
	if set := rc.conn.Settings(); !set.MarkRead || set.Plan.Suspended || info.IsFromMe {
		return
	}
	if err := client.MarkRead(ctx, []types.MessageID{info.ID}, time.Now(), info.Chat, info.Sender); err != nil {
		rc.conn.Log.Warn("marking a message as read failed", "err", err)
	}
}
