package channels

import (
	"context"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/send"
)

// Send posts a message to the channel in m.To, or reacts to one of its posts. Its errors are those of send.Sender.Send, and those of
// package account about channels.
func (s Service) Send(ctx context.Context, m account.Message) (account.Sent, error) {
	channel, invalid := parseID(m.To)
	if what := unsupported(&m); invalid == nil && what != "" {
		invalid = fmt.Errorf("%w: %s can't be used with a channel", account.ErrInvalidMessage, what)
	}

	out := &outgoing{Service: s, channel: channel, message: &m}
	var carrier send.Carrier = &post{outgoing: out}
	if m.Change != nil {
		carrier = &reaction{outgoing: out}
	}

	err := s.Sender.Run(ctx, send.Job{
		Kind: sendrules.ChannelPost, Carrier: carrier, Key: m.Key, BodyHash: m.BodyHash, MaxPaceWait: m.MaxPaceWait, Invalid: invalid,
	})
	if err != nil {
		return account.Sent{}, err
	}
	return out.sent, nil
}

// unsupported names the first part of a message that can't be sent to a channel, or returns "".
func unsupported(m *account.Message) string {
	f := m.File
	switch {
	case m.Change != nil && m.Change.Kind != account.React:
		return "editing, deleting, pinning and voting"
	case m.Change != nil && m.Change.Of.Sender != "":
		return "sender"
	case m.Forward != nil:
		return "forwarding"
	case m.Album != nil:
		return "the type album"
	case m.Location != nil:
		return "the type location"
	case m.Contacts != nil:
		return "the type contact"
	case m.Poll != nil:
		return "the type poll"
	case f != nil && f.Type == "video_note":
		return "the type video_note"
	case f != nil && f.ViewOnce:
		return "view_once"
	case f != nil && (f.Of != nil || f.MediaID != ""): // those files are encrypted
		return "the file of an earlier message or upload"
	case m.ReplyTo != nil:
		return "reply_to"
	case len(m.Mentions) > 0:
		return "mentions"
	case m.Typing != 0:
		return "typing_ms"
	case m.Expires != nil && *m.Expires != 0:
		return "expires_in_seconds"
	case m.Choices != nil:
		return "choices"
	case m.CallbackData != "":
		return "callback_data"
	}
	return ""
}

// outgoing has what the carriers of posts and reactions share.
type outgoing struct {
	Service
	channel types.JID
	message *account.Message

	earlier progress
	sent    account.Sent
}

// id returns the message's ID. The request's own field holds its progress instead.
func (o *outgoing) id(request *keyed.Request) types.MessageID {
	return keyed.MessageID(o.Conn.Hold.Cliente(), request.Key, request.BodyHash)
}

func (o *outgoing) Recall(_ context.Context, request *keyed.Request) (_ send.Progress, err error) {
	if o.earlier, err = progressOf(request); err != nil || o.earlier.SentAt.IsZero() {
		return send.MaybeSent, err
	}
	o.setResult(request, account.Sent{Replayed: true, ServerID: o.earlier.ServerID, Timestamp: o.earlier.SentAt})
	return send.Complete, nil
}

func (o *outgoing) Commit(ctx context.Context, request *keyed.Request) error {
	return progress{StartedAt: time.Now()}.begin(ctx, request)
}

// complete stores the result of a message that WhatsApp has accepted.
func (o *outgoing) complete(ctx context.Context, request *keyed.Request, sent account.Sent) error {
	o.setResult(request, sent)
	return progress{ServerID: sent.ServerID, SentAt: sent.Timestamp}.finish(ctx, request)
}

func (o *outgoing) setResult(request *keyed.Request, sent account.Sent) {
	o.sent = sent
	o.sent.MessageID = o.id(request)
	o.sent.Chat = o.channel.String()
}
