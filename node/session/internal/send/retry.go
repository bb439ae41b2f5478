package send

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/resolve"
)

// delivery is a message that is being sent, by one attempt after the other.
type delivery struct {
	sender *Sender
	to     types.JID
	says   *waE2E.Message

	send   account.Send // as it is to be stored, or as it stands under its key
	stored bool         // it is in the store
	tried  bool         // a frame may have left

	failure *transmission // the last attempt, if its frame left and it failed
}

// run makes attempts until the outcome is known, or nothing is gained by another one.
func (d *delivery) run(ctx context.Context) (account.Sent, error) {
	for attempt := 1; ; attempt++ {
		limit, ok := conn.AttemptDeadline(ctx)
		if !ok && d.tried {
			return account.Sent{}, fmt.Errorf("%w: no time is left to try again", ownership.ErrUnknownOutcome)
		} else if !ok {
			return account.Sent{}, account.ErrBusy
		}
		t := d.sender.transmit(d.to, d.says, d.send, !d.stored, limit)
		d.stored = d.stored || t.stored || t.stands
		switch {
		case t.err == nil:
			d.sender.store.Finish(d.send.Key, t.sent.Timestamp)
			d.sender.settled(t, d.send.MessageID, nil)
			return t.sent, nil
		case t.stands:
			if sent, again, err := d.lookUp(); !again {
				return sent, err
			}
		case attempt == 1 && conn.MessageErrorCode(t.err) == codeStaleGroup && d.sender.rosters.Refresh(ctx, t.client, d.to) == nil:
			// Nobody has received the message, so retry with the new members.
		case !conn.IsDisconnect(t.err) || d.sender.conn.Context().Err() != nil:
			return account.Sent{}, d.refusedByGroup(ctx, d.failed(t))
		default: // the connection broke: the same ID may go out again, whatever became of this attempt
			d.tried = d.tried || t.stored
			if attempt > 1 { // the session learns of it a moment later than the send did
				select {
				case <-ctx.Done():
				case <-time.After(conn.RetryPause):
				}
			}
			if !d.sender.conn.WaitReady(ctx, d.tried) {
				return account.Sent{}, d.sender.conn.InterruptedError(t.err, d.tried)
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
func (s *Sender) transmit(to types.JID, says *waE2E.Message, send account.Send, reserve bool, limit time.Time) transmission {
	now := s.conn.Current()
	client, own, link := now.Client, now.Own, now.ConnCtx
	if client == nil {
		return transmission{err: whatsmeow.ErrNotConnected}
	}
	if err := s.conn.Hold.Check(time.Now()); err != nil {
		return transmission{err: err}
	}
	begun := time.Now()
	ctx, cancel := context.WithDeadline(s.conn.Context(), limit)
	defer cancel()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	ctx = s.fence.OnFailure(ctx, fail)
	t := transmission{client: client, to: to, who: addr.People(ctx, client)}
	t.who.Site = s.conn.Node.PublicURL
	var response whatsmeow.SendResponse
	var addresses []string
	err := s.conn.SafeCall(func() (err error) {
		if err = s.rosters.Prepare(ctx, client, to); err != nil { // another client than before the turn
			return err
		}
		message := onceMore(says)
		copy(send.Chat[:], addr.OfChat(t.who, t.to, types.EmptyJID))
		resolve.SetExpiration(message, s.timers.Get(send.Chat[:]...))
		name, event := payload.Sent(send.MessageID, t.to, message, begun, t.who, send.Remarks)
		send.EventName, send.Event = name, string(event)
		sending, ended := s.ratchets.Sending(ctx, send, reserve)
		defer func() { addresses, t.stands = ended() }()
		sending = conn.SetMessageSecret(sending, client, message, send.MessageID)
		response, err = client.SendMessage(sending, t.to, message,
			whatsmeow.SendRequestExtra{ID: send.MessageID, Timeout: min(conn.AckTimeout, time.Until(limit))})
		return err
	})
	t.stored, t.err = len(addresses) > 0, err
	unsent := !t.stored && !t.stands && ctx.Err() == nil // no frame left, though there was time, and the store answered
	switch away := context.Cause(ctx); {
	case err == nil && !reachedSomeone(t.to, own, addresses) && !s.rosters.IsOnlyMember(ctx, client, t.to, own):
		t.err = account.ErrReachedNobody
	case err == nil:
		t.sent = account.Sent{MessageID: response.ID, Timestamp: response.Timestamp.UTC()}
	case errors.Is(err, whatsmeow.ErrMessageTimedOut):
		s.conn.TryPost(conn.AckTimedOut(begun))
	case errors.Is(away, account.ErrStoreUnavailable) && s.conn.Context().Err() == nil && t.stored:
		t.err = fmt.Errorf("%w: %v: %w", ownership.ErrUnknownOutcome, away, err)
	case errors.Is(away, account.ErrStoreUnavailable) && s.conn.Context().Err() == nil:
		t.err = fmt.Errorf("%w: %w", away, err)
	case isBroken(err), errors.Is(err, context.Canceled) && (link.Err() != nil || t.stored && ctx.Err() == nil):
		s.conn.TryPost(conn.SocketBroken(begun)) // its connection has ended, and whatsmeow does not say so yet
		t.err = fmt.Errorf("%w: %w", whatsmeow.ErrNotConnected, err)
	case unsent && !s.conn.SameConnection(client, begun):
		t.err = fmt.Errorf("%w: %w", whatsmeow.ErrNotConnected, err) // the question that came before the message was lost
	case unsent && errors.Is(err, context.Canceled):
		t.err = account.ErrReachedNobody // found out before the frame left
	}
	return t
}

// onceMore returns a message for one attempt, which may change it.
func onceMore(m *waE2E.Message) *waE2E.Message {
	if m.Conversation != nil {
		return &waE2E.Message{Conversation: m.Conversation}
	}
	return proto.CloneOf(m)
}

// isBroken says whether an error is one of WhatsApp's socket.
func isBroken(err error) bool {
	_, ok := errors.AsType[*net.OpError](err)
	return (ok || errors.Is(err, net.ErrClosed)) && !errors.Is(err, account.ErrStoreUnavailable)
}

// reachedSomeone reports whether a ratchet was stored for another person's device. In a message to oneself the
// account's own devices count.
func reachedSomeone(to types.JID, own []types.JID, addresses []string) bool {
	mine := make(map[string]bool)
	for _, jid := range own {
		mine[jid.SignalAddressUser()] = true
		if jid.User == to.User {
			return len(addresses) > 0
		}
	}
	for _, address := range addresses {
		if user, _, ok := strings.Cut(address, ":"); ok && !mine[user] {
			return true
		}
	}
	return false
}

// lookUp reads the send that is already stored under the key. again is true if its outcome is unknown, so that it must
// go out again.
func (d *delivery) lookUp() (sent account.Sent, again bool, err error) {
	standing, ok, err := d.sender.store.StoredSend(d.sender.conn.Context(), d.send.Key)
	switch {
	case errors.Is(err, account.ErrStoreUnavailable): // an earlier attempt may have been sent
		return account.Sent{}, false, fmt.Errorf("%w: look up the key: %v", ownership.ErrUnknownOutcome, err)
	case err != nil:
		return account.Sent{}, false, fmt.Errorf("look up the key: %w", err)
	case !ok: // it has expired and was deleted
		d.stored = false
		return account.Sent{}, true, nil
	case standing.BodyHash != d.send.BodyHash:
		return account.Sent{}, false, account.ErrKeyReused
	case standing.Done:
		return account.Sent{MessageID: standing.MessageID, Timestamp: standing.Timestamp, Replayed: true}, false, nil
	}
	standing.Remarks = d.send.Remarks // without its choices, the retry would close the question that it asks
	d.send, d.tried = standing, true  // send again under its ID
	return account.Sent{}, true, nil
}

// failed returns the error of the last attempt.
func (d *delivery) failed(t transmission) error {
	switch {
	case d.sender.conn.Context().Err() != nil:
	case d.tried && errors.Is(t.err, account.ErrStoreUnavailable): // an earlier attempt may have been sent
		return fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, t.err)
	case !d.tried && !t.stored && errors.Is(t.err, context.DeadlineExceeded): // no ratchet was stored, so no frame left
		return fmt.Errorf("%w: %v", account.ErrNoAnswer, t.err)
	}
	err := d.sender.conn.SendError(t.err)
	if t.stored { // else an earlier attempt may still have been sent
		t.err = err
		d.failure = &t
	}
	return err
}

// reportFailure adds the end of a limit on new chats to the error of a send, and reports a failed attempt in a message.ack event.
func (d *delivery) reportFailure(ctx context.Context, err error) error {
	err = d.sender.limits.Explain(ctx, err)
	if t := d.failure; t != nil {
		if refusal, ok := errors.AsType[*account.Refusal](err); ok {
			t.err = refusal
		}
		d.sender.settled(*t, d.send.MessageID, t.err)
	}
	return err
}

// codeStaleGroup refuses a message that addresses members in a way that the group no longer uses. The client must ask
// for the group again.
const codeStaleGroup = 421

// refusedByGroup replaces the error of a refused message with the group's reason, if the group still gives one.
// whatsmeow's list of members may be stale: the account may have been removed, or only admins may write now.
func (d *delivery) refusedByGroup(ctx context.Context, err error) error {
	var refusal *account.Refusal
	if d.to.Server != types.GroupServer || !errors.As(err, &refusal) || !slices.Contains([]int{401, 403, 404, 405, 410}, refusal.Code) {
		return err
	}
	d.sender.rosters.Invalidate(d.to)
	client := d.sender.conn.Current().Client
	if client == nil {
		return err
	}
	why := d.sender.rosters.Refresh(ctx, client, d.to)
	for _, reason := range []error{account.ErrNotInGroup, account.ErrGroupUnknown, account.ErrAdminsOnly} {
		if errors.Is(why, reason) {
			return fmt.Errorf("%w: %w", reason, errors.New(err.Error())) // hides the Refusal, whose code would take precedence
		}
	}
	return err
}
