package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"runtime/debug"
	"runtime/pprof"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

const (
	// ackTimeout is how long a send waits for the server's acknowledgement. Callers give up after 30 s.
	ackTimeout = 15 * time.Second
	// minAttempt is the least time that must be left for an attempt to begin. WhatsApp answers within a second or two,
	// and an attempt that is cut off has an unknown outcome.
	minAttempt = 2 * time.Second
	// cheapFile is the size in bytes up to which it costs less to upload a file again than to ask for each whether it was sent.
	cheapFile = 1 << 20
	// answerTime is the part of a request's time that is kept for the answer's way back to the caller.
	answerTime = 500 * time.Millisecond
	// maxSends is how many messages of one cliente may wait, as whatsmeow sends one at a time.
	maxSends = 128
)

// Send sends a message, and returns when WhatsApp's server has acknowledged it. If it was acknowledged under the same
// key before, Send returns that.
//
// After most errors of package account nothing was sent, and a Refusal was not delivered. After ErrReachedNobody the
// server may have taken the message, but for no device. After ownership.ErrUnknownOutcome it may have been sent, and
// it is safe to ask again under the same key. After any other error of ownership that holds too, but the next owner
// is to be asked.
func (s *Session) Send(ctx context.Context, m account.Message) (account.Sent, error) {
	sent, err := s.send(ctx, m)
	s.engine.metrics.sends.WithLabelValues(outcome(err)).Inc()
	return sent, err
}

func (s *Session) send(ctx context.Context, m account.Message) (sent account.Sent, err error) {
	to, err := ParseRecipient(m.To)
	if err != nil {
		return account.Sent{}, err
	}
	if err := s.admit(); err != nil {
		return account.Sent{}, err
	}
	defer s.leave()
	d := delivery{Session: s}
	defer func() { err = d.reportFailure(ctx, err) }() // after the turn, because it may query WhatsApp
	if m.Named {
		defer func() {
			if err == nil {
				s.addressee(ctx, to, &sent)
			}
		}()
	}
	asked := to
	if to, err = s.recipient(ctx, asked); err != nil {
		return s.sentBefore(ctx, &m, err)
	}
	defer func() {
		if errors.Is(err, account.ErrReachedNobody) {
			s.doubt(asked, to)
		}
	}()
	s.mu.Lock()
	client := s.sender
	s.mu.Unlock()
	// Before the turn, so that other messages need not wait for the answer.
	if err := s.prepareGroup(ctx, client, to); err != nil && !dropped(err) {
		return s.sentBefore(ctx, &m, s.sendError(err))
	}
	if m.File != nil {
		if err := s.checkPace(&m); err != nil {
			if again, lookErr := s.isRepeated(ctx, &m); lookErr != nil || !again {
				return account.Sent{}, cmp.Or(lookErr, err)
			}
		}
	}
	if m.File != nil && (m.File.URL != "" || m.File.Size > cheapFile) { // a repeat need not fetch and upload it again
		if sent, err := s.sentBefore(ctx, &m, nil); err != nil || sent.Replayed {
			return sent, err
		}
	}
	says, err := s.compose(ctx, client, to, &m)
	switch err = s.checkError(err); {
	case errors.Is(err, account.ErrNotReady):
		return account.Sent{}, err
	case err != nil:
		return s.replayOrReject(ctx, &m, err)
	}
	if err := s.takeTurn(ctx, &m); err != nil {
		return account.Sent{}, err
	}
	defer func() { <-s.sending }()
	d.to, d.says = to, says
	if autokey.Is(m.Key) {
		body, busy := s.bodies.begin(ctx, m.Key, m.BodyHash)
		if busy != nil {
			return account.Sent{}, busy
		}
		m.Key = body.keys[0]
		defer func() { s.bodies.end(body, d.stored, err) }() // err is what this function returns
	}
	d.send = account.Send{Key: m.Key, MessageID: messageID(s.hold.Cliente(), m.Key, m.BodyHash), BodyHash: m.BodyHash, Remarks: m.Remarks}
	if !m.Remarks.IsEmpty() {
		d.send.MessageID = account.MarkedID(d.send.MessageID)
	}
	if err := d.continueNumbering(ctx); err != nil {
		return account.Sent{}, err
	}
	if m.File != nil {
		if err := s.keepSentFile(ctx, to, d.send.MessageID, says); err != nil {
			return account.Sent{}, err
		}
	}
	return d.run(ctx)
}

// addressee sets the addresses of the chat of a message.
func (s *Session) addressee(ctx context.Context, chat types.JID, sent *account.Sent) {
	client, err := s.present()
	if err != nil {
		return
	}
	name, other := people(ctx, client).Chat(chat, types.EmptyJID)
	sent.Chat = name
	if other.Phone != nil {
		sent.Phone = *other.Phone
	}
	if other.LID != nil {
		sent.LID = *other.LID
	}
}

// delivery is a message that is being sent, by one attempt after the other.
type delivery struct {
	*Session
	to   types.JID
	says *waE2E.Message

	send   account.Send // as it is to be stored, or as it stands under its key
	stored bool         // it is in the store
	tried  bool         // a frame may have left

	failure *transmission // the last attempt, if its frame left and it failed
}

// run makes attempts until the outcome is known, or nothing is gained by another one.
func (d *delivery) run(ctx context.Context) (account.Sent, error) {
	for attempt := 1; ; attempt++ {
		limit, ok := attemptLimit(ctx)
		if !ok && d.tried {
			return account.Sent{}, fmt.Errorf("%w: no time is left to try again", ownership.ErrUnknownOutcome)
		} else if !ok {
			return account.Sent{}, account.ErrBusy
		}
		t := d.transmit(d.to, d.says, d.send, !d.stored, limit)
		d.stored = d.stored || t.stored || t.stands
		switch {
		case t.err == nil:
			d.stores.Sends.Finish(d.send.Key, t.sent.Timestamp)
			d.settled(t, d.send.MessageID, nil)
			return t.sent, nil
		case t.stands:
			if sent, again, err := d.lookUp(); !again {
				return sent, err
			}
		case attempt == 1 && refusedWith(t.err) == codeStaleGroup && d.askGroup(ctx, t.client, d.to) == nil: // nobody has got it
		case !dropped(t.err) || d.ctx.Err() != nil:
			return account.Sent{}, d.refusedByGroup(ctx, d.failed(t))
		default: // the connection broke: the same ID may go out again, whatever became of this attempt
			d.tried = d.tried || t.stored
			if attempt > 1 { // the session learns of it a moment later than the send did
				select {
				case <-ctx.Done():
				case <-time.After(retryPause):
				}
			}
			if !d.waitReady(ctx, d.tried) {
				return account.Sent{}, d.cutShort(t.err)
			}
		}
	}
}

// transmission says how one attempt at a message ended.
type transmission struct {
	client *whatsmeow.Client
	to     types.JID // as WhatsApp knows the recipient
	who    payload.People
	sent   account.Sent
	stored bool // its ratchets and the send are in the store, so that a frame may have left
	stands bool // another send was stored under the key already, so this one did not leave
	err    error
}

// transmit hands the message to whatsmeow once. It returns before the limit.
func (s *Session) transmit(to types.JID, says *waE2E.Message, send account.Send, reserve bool, limit time.Time) transmission {
	s.mu.Lock()
	client, own, link := s.sender, s.own, s.link
	s.mu.Unlock()
	if client == nil {
		return transmission{err: whatsmeow.ErrNotConnected}
	}
	if err := s.hold.Check(time.Now()); err != nil {
		return transmission{err: err}
	}
	begun := time.Now()
	ctx, cancel := context.WithDeadline(s.ctx, limit)
	defer cancel()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	ctx = s.stores.Fence.OnFailure(ctx, fail)
	t := transmission{client: client, to: to, who: people(ctx, client)}
	t.who.Site = s.engine.cfg.PublicURL
	var response whatsmeow.SendResponse
	var addresses []string
	err := s.onBehalf(func() (err error) {
		if err = s.prepareGroup(ctx, client, to); err != nil { // another client than before the turn
			return err
		}
		message := onceMore(says)
		copy(send.Chat[:], addressesOf(t.who, t.to, types.EmptyJID))
		disappear(message, s.stores.Timers.Timer(send.Chat[:]...))
		name, event := payload.Sent(send.MessageID, t.to, message, begun, t.who, send.Remarks)
		send.EventName, send.Event = name, string(event)
		sending, ended := s.stores.Ratchets.Sending(ctx, send, reserve)
		defer func() { addresses, t.stands = ended() }()
		sending = keepSecret(sending, client, message, send.MessageID)
		response, err = client.SendMessage(sending, t.to, message,
			whatsmeow.SendRequestExtra{ID: send.MessageID, Timeout: min(ackTimeout, time.Until(limit))})
		return err
	})
	t.stored, t.err = len(addresses) > 0, err
	unsent := !t.stored && !t.stands && ctx.Err() == nil // no frame left, though there was time, and the store answered
	switch away := context.Cause(ctx); {
	case err == nil && !reachedSomeone(t.to, own, addresses) && !s.alone(ctx, client, t.to, own):
		t.err = account.ErrReachedNobody
	case err == nil:
		t.sent = account.Sent{MessageID: response.ID, Timestamp: response.Timestamp.UTC()}
	case errors.Is(err, whatsmeow.ErrMessageTimedOut):
		s.suspect(silent(begun))
	case errors.Is(away, account.ErrStoreUnavailable) && s.ctx.Err() == nil && t.stored:
		t.err = fmt.Errorf("%w: %v: %w", ownership.ErrUnknownOutcome, away, err)
	case errors.Is(away, account.ErrStoreUnavailable) && s.ctx.Err() == nil:
		t.err = fmt.Errorf("%w: %w", away, err)
	case isBroken(err), errors.Is(err, context.Canceled) && (link.Err() != nil || t.stored && ctx.Err() == nil):
		s.suspect(severed(begun)) // its connection has ended, and whatsmeow does not say so yet
		t.err = fmt.Errorf("%w: %w", whatsmeow.ErrNotConnected, err)
	case unsent && !s.sameConnection(client, begun):
		t.err = fmt.Errorf("%w: %w", whatsmeow.ErrNotConnected, err) // the question that came before the message was lost
	case unsent && errors.Is(err, context.Canceled):
		t.err = account.ErrReachedNobody // found out before the frame left
	}
	return t
}

// retryPause is before a message goes out once more, if its second attempt or a later one met a connection that had ended.
const retryPause = 100 * time.Millisecond

// suspect tells the session that a send has found its connection to be of no use: silent or severed.
func (s *Session) suspect(found any) {
	select {
	case s.events <- found:
	default: // the queue is full, so others have reported it
	}
}

// isBroken says whether an error is one of WhatsApp's socket.
func isBroken(err error) bool {
	_, ok := errors.AsType[*net.OpError](err)
	return (ok || errors.Is(err, net.ErrClosed)) && !errors.Is(err, account.ErrStoreUnavailable)
}

// outcomes are the labels under which sends are counted. An error may wrap its cause, so what stands for more than its
// cause comes first.
var outcomes = []struct {
	err   error
	label string
}{
	{nil, "sent"},
	{ownership.ErrUnknownOutcome, "unknown"}, {ownership.ErrFenced, "fenced"}, {ownership.ErrLeaseLost, "lease_lost"},
	{ownership.ErrReleased, "moved"}, {ownership.ErrHandedOver, "moved"}, {ownership.ErrDraining, "moved"}, {ownership.ErrNotOwner, "moved"},
	{account.ErrNotReady, "not_ready"}, {account.ErrStopped, "not_ready"}, {account.ErrDeleted, "not_ready"},
	{account.ErrInvalidRecipient, "invalid"}, {account.ErrInvalidMessage, "invalid"},
	{account.ErrFileTooLarge, "file"}, {account.ErrFileUnsupported, "file"}, {account.ErrNoFile, "file"}, {account.ErrFileGone, "file"},
	{account.ErrReceivedFile, "file"},
	{account.ErrFetchFailed, "fetch_failed"}, {account.ErrUploadFailed, "upload_failed"}, {account.ErrMediaBusy, "busy"},
	{account.ErrDeleteClosed, "invalid"}, {account.ErrMessageDeleted, "invalid"},
	{account.ErrEditClosed, "edit_closed"}, {account.ErrNotAdmin, "not_admin"}, {account.ErrReachedNobody, "reached_nobody"},
	{account.ErrNotOnWhatsApp, "not_on_whatsapp"}, {account.ErrLIDUnknown, "not_on_whatsapp"},
	{account.ErrGroupUnknown, "group_unknown"}, {account.ErrNotInGroup, "not_in_group"}, {account.ErrAdminsOnly, "admins_only"},
	{account.ErrNoAnswer, "no_answer"}, {account.ErrKeyReused, "key_reused"},
	{account.ErrStoreFailed, "store_failed"}, {account.ErrStoreUnavailable, "store_unavailable"}, {account.ErrBusy, "busy"},
}

// Outcomes of sends that no row of outcomes has.
const (
	outcomeRefused   = "refused"
	outcomeThrottled = "throttled"
	outcomePaced     = "paced"
	outcomeFailed    = "failed"
)

// outcome returns the label under which a send is counted.
func outcome(err error) string {
	var refusal *account.Refusal
	var throttled *account.ThrottledError
	var paced *account.PacedError
	switch {
	case errors.As(err, &refusal):
		return outcomeRefused
	case errors.As(err, &throttled):
		return outcomeThrottled
	case errors.As(err, &paced):
		return outcomePaced
	}
	for _, o := range outcomes {
		if errors.Is(err, o.err) {
			return o.label
		}
	}
	return outcomeFailed
}

// settled hands on what WhatsApp's server has said of a message whose frame has left. It says nothing where that is not known.
func (s *Session) settled(t transmission, id types.MessageID, err error) {
	r := account.Receipt{MessageIDs: []string{id}, Ack: account.AckServer, At: t.sent.Timestamp, Group: t.to.Server == types.GroupServer}
	var refusal *account.Refusal
	switch {
	case err == nil:
	case errors.As(err, &refusal):
		r.Ack, r.Code, r.Until, r.At = account.AckError, refusal.Code, refusal.Until, time.Now()
	case errors.Is(err, account.ErrReachedNobody):
		r.Ack, r.At = account.AckError, time.Now()
	default:
		return
	}
	s.acknowledged(t.who, t.to, types.EmptyJID, r)
}

// acknowledged hands a receipt of a chat to the store, which gathers them.
func (s *Session) acknowledged(who payload.People, chat, alt types.JID, r account.Receipt) {
	name, other := who.Chat(chat, alt)
	r.Own, r.Chat = who.Own.User, name
	if other.Phone != nil {
		r.Phone = *other.Phone
	}
	if other.LID != nil {
		r.LID = *other.LID
	}
	s.stores.Sends.Receipt(r)
}

// onBehalf runs a call of whatsmeow on a caller's goroutine, under the session's labels, which the goroutines that
// whatsmeow starts inherit. If the call panics, onBehalf returns an error, and the session starts again with another
// client, since this one may still hold a lock.
func (s *Session) onBehalf(call func() error) (err error) {
	pprof.SetGoroutineLabels(s.labels)
	defer func() {
		pprof.SetGoroutineLabels(context.Background())
		if r := recover(); r != nil {
			s.engine.metrics.panics.Inc()
			s.news.Log(s.log, slog.LevelError, "panic in a call of whatsmeow, it is kept within this cliente",
				fmt.Errorf("%v", r), "stack", string(debug.Stack()))
			err = fmt.Errorf("panic: %v", r)
			select {
			case s.events <- panicked{r}:
			default: // the queue is full: the session will find that its client does not answer
			}
		}
	}()
	return call()
}

// panicked is the event after a call of whatsmeow has panicked.
type panicked struct{ value any }
