package channels

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/send"
)

// maxClockSkew is how far a node's clock may be ahead of WhatsApp's without a retry overlooking its post.
const maxClockSkew = 10 * time.Minute

// Send posts a message to the channel in m.To, or reacts to one of its posts. Its errors are those of send.Sender.Send, and those of
// package account about channels.
func (s Service) Send(ctx context.Context, m account.Message) (account.Sent, error) {
	return s.Sender.Track(&m, func() (account.Sent, error) {
		channel, err := parseID(m.To)
		if err != nil {
			return account.Sent{}, err
		}
		if what := unsupported(&m); what != "" {
			return account.Sent{}, fmt.Errorf("%w: %s can't be used with a channel", account.ErrInvalidMessage, what)
		}
		if err := s.Conn.Admit(); err != nil {
			return account.Sent{}, err
		}
		defer s.Conn.Leave()
		if m.Change != nil {
			return s.react(ctx, channel, &m)
		}
		return s.post(ctx, channel, &m)
	})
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

// sendOnce runs a post or a reaction under its key, and stores or replays its result. attempt gets the message's ID and the progress of
// earlier attempts.
func (s Service) sendOnce(
	ctx context.Context, channel types.JID, m *account.Message, attempt func(*keyed.Request, types.MessageID, progress) (account.Sent, error),
) (sent account.Sent, err error) {
	err = s.Keyed.Run(ctx, m.Key, m.BodyHash, func(request *keyed.Request) error {
		p, err := progressOf(request)
		if err != nil {
			return err
		}
		id := send.MessageID(s.Conn.Hold.Cliente(), request.Key, m.BodyHash)
		if !p.SentAt.IsZero() {
			sent = account.Sent{Replayed: true, ServerID: p.ServerID, Timestamp: p.SentAt}
		} else if sent, err = attempt(request, id, p); err != nil {
			return err
		} else if err = (progress{ServerID: sent.ServerID, SentAt: sent.Timestamp}).finish(ctx, request); err != nil {
			return err
		}
		sent.MessageID, sent.Chat = id, channel.String()
		return nil
	})
	if err != nil {
		return account.Sent{}, err
	}
	return sent, nil
}

// content is a post that is ready to be sent.
type content struct {
	message *waE2E.Message
	handle  string // of its uploaded file
}

// post sends a post. It isn't known whether WhatsApp recognizes a repeated message ID in a channel, so a retry first looks for that ID
// among the latest posts.
func (s Service) post(ctx context.Context, channel types.JID, m *account.Message) (account.Sent, error) {
	build := sync.OnceValues(func() (content, error) { return s.build(ctx, m) })
	isRetry, err := s.Sender.IsRetry(ctx, m)
	if err == nil && !isRetry { // upload before other keyed requests have to wait; a retry probably needs no upload
		if err = s.Sender.CheckPace(m); err == nil {
			_, err = build()
		}
	}
	if err != nil {
		return account.Sent{}, err
	}
	return s.sendOnce(ctx, channel, m, func(request *keyed.Request, id types.MessageID, p progress) (sent account.Sent, err error) {
		if request.Duplicate {
			if sent, err = s.findPost(ctx, channel, id, p.StartedAt); err != nil || sent.Replayed {
				return sent, err
			}
		}
		c, err := build()
		if err != nil {
			return sent, err
		}
		err = s.Sender.InTurn(ctx, m, func() (err error) {
			if err = (progress{StartedAt: time.Now()}).begin(ctx, request); err == nil {
				sent, err = s.transmit(ctx, channel, id, c)
			}
			return err
		})
		return sent, err
	})
}

// build returns the content of a post, and uploads its file.
func (s Service) build(ctx context.Context, m *account.Message) (c content, err error) {
	client, err := s.Conn.CurrentClient()
	if err != nil {
		return c, s.Conn.CheckError(err)
	}
	if m.File != nil {
		c.message, c.handle, err = s.Media.BuildPost(ctx, client, m.File, m.Text)
		return c, s.Conn.CheckError(err)
	}
	if p := m.LinkPreview; p != nil && (!p.IfEnabled || s.Conn.Settings().LinkPreviews) {
		text := &waE2E.ExtendedTextMessage{Text: &m.Text}
		if s.Media.AddPostPreview(ctx, client, p, text); text.Title != nil {
			return content{message: &waE2E.Message{ExtendedTextMessage: text}}, nil
		}
	}
	return content{message: &waE2E.Message{Conversation: &m.Text}}, nil
}

// transmit sends a post once, and waits for WhatsApp's acknowledgement.
func (s Service) transmit(ctx context.Context, channel types.JID, id types.MessageID, c content) (account.Sent, error) {
	var ack whatsmeow.SendResponse
	err := s.change(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		ack, err = client.SendMessage(ctx, channel, c.message, whatsmeow.SendRequestExtra{
			ID: id, MediaHandle: c.handle, Timeout: s.Conn.Node.AckTimeout.Or(conn.AckTimeout),
		})
		return err
	})
	if code := rejectionCode(err); code == codeUnauthorized || code == codeForbidden {
		if current, readErr := s.Read(ctx, channel.String()); readErr == nil &&
			(current.Role == account.ChannelFollower || current.Role == account.ChannelGuest) {
			err = account.ErrNotChannelAdmin
		}
	}
	return account.Sent{ServerID: ack.ServerID, Timestamp: ack.Timestamp.UTC()}, err
}

// findPost looks for a post with an ID among those since the first attempt. Replayed is set if it exists.
func (s Service) findPost(ctx context.Context, channel types.JID, id types.MessageID, since time.Time) (sent account.Sent, err error) {
	const expected = 10 // posts between an attempt and its retry
	err = s.scanPosts(ctx, channel, 0, expected, func(m *types.NewsletterMessage) bool {
		if m.MessageID == id {
			sent = account.Sent{Replayed: true, ServerID: m.MessageServerID, Timestamp: m.Timestamp.UTC()}
		}
		return !sent.Replayed && m.Timestamp.After(since.Add(-maxClockSkew))
	})
	if errors.Is(err, account.ErrChannelUnknown) {
		return sent, err
	}
	return sent, asUnknownOutcome(err)
}
