package send

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strings"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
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

// attemptResult describes how one attempt to send a message ended.
type attemptResult struct {
	client    *whatsmeow.Client
	to        types.JID // the recipient's resolved address
	people    payload.People
	sent      account.Sent
	stored    bool // the send and its ratchets were stored, so a frame may have been transmitted
	duplicate bool // the key already had a stored send, so nothing was transmitted
	err       error

	chat     string           // the chat's first address
	question account.Question // the open question that the message closes
}

// attempt hands the message to whatsmeow once, and returns by the deadline. If reserve is set, the send is stored under
// its key before the frame is transmitted.
func (s *Sender) attempt(to types.JID, content *waE2E.Message, send account.Send, reserve bool, deadline time.Time) attemptResult {
	current := s.conn.Current()
	client, own, connCtx := current.Client, current.Own, current.ConnCtx
	if client == nil {
		return attemptResult{err: whatsmeow.ErrNotConnected}
	}
	if err := s.conn.Hold.Check(time.Now()); err != nil {
		return attemptResult{err: err}
	}
	start := time.Now()
	ctx, cancel := context.WithDeadline(s.conn.Context(), deadline)
	defer cancel()
	ctx, fail := context.WithCancelCause(ctx)
	defer fail(nil)
	ctx = s.fence.OnFailure(ctx, fail)
	res := attemptResult{client: client, to: to, people: addr.People(ctx, client)}
	res.people.BaseURL = s.conn.Node.PublicURL
	var response whatsmeow.SendResponse
	var addresses []string
	watched, endWatch := s.conn.WatchQueries(ctx, to)
	err := s.conn.SafeCall(func() (err error) {
		// The client may have changed while the message was queued.
		if err = s.prepareGroup(ctx, client, to, content.ReactionMessage != nil); err != nil {
			return err
		}
		message := copyForAttempt(content)
		copy(send.Chat[:], addr.OfChat(res.people, res.to, types.EmptyJID))
		resolve.SetExpiration(message, s.timers.Get(send.Chat[:]...))
		name, event := payload.Sent(send.MessageID, res.to, message, start, res.people, send.Annotations)
		send.EventName, send.Event = name, string(event)
		if name == account.EventSent {
			s.indicators.endInChat(errReplaced, send.Chat[:])
			res.chat = send.Chat[0]
			res.question = s.store.Question(send.Chat[:]...)
		}
		if err = s.encryptReaction(ctx, client, res.to, message); err != nil {
			return err
		}

		sending, finish := s.ratchets.BeginSend(watched, send, reserve)
		defer func() { addresses, res.duplicate = finish() }()
		sending = conn.SetMessageSecret(sending, client, message, send.MessageID)
		response, err = client.SendMessage(sending, res.to, message, whatsmeow.SendRequestExtra{
			ID: send.MessageID, AdditionalNodes: additionalNodes(res.to, message),
			Timeout: min(s.conn.Node.AckTimeout.Or(conn.AckTimeout), time.Until(deadline)),
		})
		return err
	})
	if failure := endWatch(); failure != nil && len(addresses) == 0 {
		err = failure
	}

	res.stored, res.err = len(addresses) > 0, err
	unsent := !res.stored && !res.duplicate && ctx.Err() == nil // nothing was transmitted, and neither a timeout nor the store is the cause
	switch cause := context.Cause(ctx); {
	case err == nil && !reachedSomeone(res.to, own, addresses):
		res.err = account.ErrNoRecipientDevice
	case err == nil:
		res.sent = account.Sent{MessageID: response.ID, Timestamp: response.Timestamp.UTC()}
	case errors.Is(err, whatsmeow.ErrMessageTimedOut):
		s.conn.TryPost(conn.AckTimedOut(start))
	case errors.Is(cause, account.ErrStoreUnavailable) && s.conn.Context().Err() == nil && res.stored:
		res.err = fmt.Errorf("%w: %v: %w", ownership.ErrUnknownOutcome, cause, err)
	case errors.Is(cause, account.ErrStoreUnavailable) && s.conn.Context().Err() == nil:
		res.err = fmt.Errorf("%w: %w", cause, err)
	case isSocketError(err), errors.Is(err, context.Canceled) && (connCtx.Err() != nil || res.stored && ctx.Err() == nil):
		s.conn.TryPost(conn.SocketBroken(start)) // the connection has ended, but whatsmeow hasn't reported it yet
		res.err = fmt.Errorf("%w: %w", whatsmeow.ErrNotConnected, err)
	case unsent && !s.conn.SameConnection(client, start):
		res.err = fmt.Errorf("%w: %w", whatsmeow.ErrNotConnected, err) // a query that precedes the message was lost with the connection
	case unsent && errors.Is(err, context.Canceled):
		res.err = account.ErrNoRecipientDevice // detected before transmission
	}
	return res
}

// additionalNodes returns the stanza nodes that a message needs and that whatsmeow doesn't add, or nil.
func additionalNodes(to types.JID, m *waE2E.Message) *[]waBinary.Node {
	switch {
	case m.InteractiveMessage != nil:
		return new(buttonNodes(to))
	case isViewOnce(m):
		return new(viewOnceNodes())
	}
	return nil
}

// copyForAttempt returns a copy of m that one attempt may modify.
func copyForAttempt(m *waE2E.Message) *waE2E.Message {
	if m.Conversation != nil {
		return &waE2E.Message{Conversation: m.Conversation}
	}
	return proto.CloneOf(m)
}

// isSocketError reports whether err comes from the socket to WhatsApp.
func isSocketError(err error) bool {
	_, ok := errors.AsType[*net.OpError](err)
	return (ok || errors.Is(err, net.ErrClosed)) && !errors.Is(err, account.ErrStoreUnavailable)
}

// reachedSomeone reports whether a ratchet was stored for another person's device. For a message to the account itself,
// its own devices count. A group needs none: WhatsApp delivers to all members, and those without the key ask for the message again.
func reachedSomeone(to types.JID, own []types.JID, addresses []string) bool {
	if to.Server == types.GroupServer {
		return true
	}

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
