package send

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/chatlimit"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/media"
	"session-manager/node/session/internal/newchat"
	"session-manager/node/session/internal/optout"
	"session-manager/node/session/internal/resolve"
)

// maxCheapUpload is the size in bytes up to which it costs less to upload a file again than to check whether it was
// already sent.
const maxCheapUpload = 1 << 20

// Config holds the dependencies of a Sender.
type Config struct {
	Store      Store
	Ratchets   RatchetStore
	Messages   MessageStore
	Reads      ReadStore
	Fence      FailureReporter
	Storage    StorageLimit
	Recipients *resolve.Recipients
	Rosters    *resolve.Rosters
	Timers     *resolve.Timers
	Subjects   *resolve.Subjects
	Limits     *chatlimit.Tracker
	NewChats   *newchat.Gate
	OptOuts    *optout.List
	Media      *media.Service
	MinPause   time.Duration // the node's minimum pause between two messages of an account; 0 for none
}

// Sender sends the messages of one account. It is safe for concurrent use.
type Sender struct {
	// Unconfirmed recognizes retries without an idempotency key. Group requests use it too.
	Unconfirmed Unconfirmed

	conn       *conn.Conn
	store      Store
	ratchets   RatchetStore
	reads      ReadStore
	fence      FailureReporter
	storage    StorageLimit
	recipients *resolve.Recipients
	rosters    *resolve.Rosters
	timers     *resolve.Timers
	subjects   *resolve.Subjects
	limits     *chatlimit.Tracker
	newChats   *newchat.Gate
	optOuts    *optout.List
	media      *media.Service
	builder    builder
	minPause   time.Duration

	lock        chan struct{}               // the send lock; capacity 1, held by the message that is being sent
	pendingName atomic.Pointer[pendingName] // nil unless sends wait for the name of a newly linked device

	mu           sync.Mutex // guards the pace, below
	lastSend     time.Time  // when the last message was sent; zero if none was
	lastSlot     time.Time  // the latest slot that a message has reserved
	jitter       float64    // 0 to 1: the random part of the pause after that slot
	slotIsOutbox bool       // a message from the outbox took that slot
}

// New returns the Sender of an account.
func New(c *conn.Conn, cfg Config) *Sender {
	s := &Sender{
		conn: c, store: cfg.Store, ratchets: cfg.Ratchets, fence: cfg.Fence, recipients: cfg.Recipients, rosters: cfg.Rosters,
		timers: cfg.Timers, limits: cfg.Limits, newChats: cfg.NewChats, optOuts: cfg.OptOuts, media: cfg.Media, minPause: cfg.MinPause,
		storage: cfg.Storage, reads: cfg.Reads, subjects: cfg.Subjects, lock: make(chan struct{}, 1),
	}
	s.builder = builder{
		conn: c, store: cfg.Messages, recipients: cfg.Recipients, rosters: cfg.Rosters, media: cfg.Media, isRetry: s.IsRetry,
	}
	return s
}

// Send sends a message and returns when WhatsApp's server has acknowledged it. If a message was already acknowledged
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
	if m.OutboxID == "" {
		s.conn.Node.LastDirectSend.Store(new(time.Now()))
	}
	sent, err := s.send(ctx, m)
	s.count(&m, &sent, err)
	return sent, err
}

func (s *Sender) send(ctx context.Context, m account.Message) (sent account.Sent, err error) {
	to, err := addr.ParseRecipient(m.To)
	if err != nil {
		return account.Sent{}, err
	}
	if err := s.conn.Admit(); err != nil {
		return account.Sent{}, err
	}
	defer s.conn.Leave()
	if m.LinkPreview != nil && m.LinkPreview.IfEnabled && !s.conn.Settings().LinkPreviews {
		m.LinkPreview = nil
	}
	d := delivery{sender: s}
	defer func() { err = d.reportFailure(ctx, err) }() // runs after the send lock is released, because it may query WhatsApp
	if m.IncludeChat {
		defer func() {
			if err == nil {
				s.setChatAddresses(ctx, to, &sent)
			}
		}()
	}
	if err := s.checkStorage(ctx, &m); err != nil {
		return s.replayOrReject(ctx, &m, err)
	}
	requested := to
	rules := ruleCheck{sender: s, message: &m, to: requested}
	if err := rules.beforeLookup(ctx); err != nil {
		return s.replayOrReject(ctx, &m, err)
	}
	if to, err = s.recipients.Resolve(ctx, requested); err != nil {
		return s.replayStored(ctx, &m, err)
	}
	defer func() {
		if errors.Is(err, account.ErrNoRecipientDevice) {
			s.recipients.Invalidate(requested, to)
		}
	}()
	if err := rules.checkOptOut(ctx); err != nil { // the lookup may have revealed a listed LID
		return s.replayOrReject(ctx, &m, err)
	}
	client := s.conn.Current().Client
	// Fetch a group's members before taking the send lock, so that other messages don't wait for the query.
	if err := s.rosters.Prepare(ctx, client, to); err != nil && !conn.IsDisconnect(err) {
		return s.replayStored(ctx, &m, s.conn.SendError(err))
	}
	if m.File != nil || m.Album != nil || m.LinkPreview != nil || m.OutboxID != "" {
		if err := s.checkPace(&m); err != nil && m.OutboxID != "" {
			return s.replayStored(ctx, &m, err)
		} else if err != nil {
			if retry, retryErr := s.IsRetry(ctx, &m); retryErr != nil || !retry {
				return account.Sent{}, cmp.Or(retryErr, err)
			}
		}
	}
	if isCostlyToBuild(&m) { // a retry need not fetch, convert and upload its files again
		if sent, err := s.replayStored(ctx, &m, nil); err != nil || sent.Replayed {
			return sent, err
		}
	}
	content, items, err := s.builder.buildAll(ctx, client, to, &m)
	switch err = s.conn.CheckError(err); {
	case errors.Is(err, account.ErrNotReady):
		return account.Sent{}, err
	case err != nil:
		return s.replayOrReject(ctx, &m, err)
	}
	if err := s.waitInQueue(ctx, &m); m.OutboxID != "" && errors.As(err, new(*account.PacedError)) {
		return s.replayStored(ctx, &m, err)
	} else if err != nil {
		return account.Sent{}, err
	}
	defer s.Unlock()
	d.to, d.content = to, content
	if autokey.Is(m.Key) {
		body, beginErr := s.Unconfirmed.Begin(ctx, m.Key, m.BodyHash)
		if beginErr != nil {
			return account.Sent{}, beginErr
		}
		m.Key = body.keys[0]
		defer func() { s.Unconfirmed.End(body, d.stored, err) }() // err is the named result
	}
	return d.deliver(ctx, &m, &rules, items)
}

// deliver sends a message that has been built, followed by its items if it is an album. The caller holds the send lock.
func (d *delivery) deliver(ctx context.Context, m *account.Message, rules *ruleCheck, items []*waE2E.Message) (account.Sent, error) {
	s := d.sender
	counted, err := rules.beforeAttempt(ctx)
	if err != nil {
		return s.replayStored(ctx, m, err)
	}
	defer func() {
		if counted != nil && !d.maybeArrived {
			s.newChats.Release(counted)
		}
	}()
	d.send = s.newSend(m.Key, m)
	if err := d.continueNumbering(ctx); err != nil {
		return account.Sent{}, err
	}
	if m.File != nil || m.Forward != nil {
		if err := d.recordFile(ctx); err != nil {
			return account.Sent{}, err
		}
	}
	sent, err := d.run(ctx)
	if d.stored {
		s.subjects.MessageStored(d.to)
	}
	if err != nil || m.Album == nil {
		return sent, err
	}
	return s.sendItems(ctx, d.to, m, sent, items)
}

// isCostlyToBuild reports whether building a message may take longer than checking whether it was already sent.
func isCostlyToBuild(m *account.Message) bool {
	if f := m.File; f != nil {
		return f.URL != "" || f.Size > maxCheapUpload || f.Type != "image" && f.Type != "document" // the other types may need ffmpeg
	}
	return m.Album != nil || m.LinkPreview != nil
}

// newSend returns the record under which a message, or a part of it, is stored.
func (s *Sender) newSend(key string, m *account.Message) account.Send {
	id := MessageID(s.conn.Hold.Cliente(), key, m.BodyHash)
	if !m.Annotations.IsEmpty() {
		id = account.MarkedID(id)
	}
	return account.Send{Key: key, MessageID: id, BodyHash: m.BodyHash, Annotations: m.Annotations}
}

// Build returns the WhatsApp message for a request to a resolved recipient, without sending it. It uploads the request's file, if any.
func (s *Sender) Build(ctx context.Context, client *whatsmeow.Client, to types.JID, m *account.Message) (*waE2E.Message, error) {
	return s.builder.build(ctx, client, to, m)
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
