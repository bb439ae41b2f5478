package channels

import (
	"context"
	"errors"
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

// post is the send.Carrier of a post.
type post struct {
	*outgoing
	content *waE2E.Message
	handle  string // of its uploaded file
}

// Recall also looks for an interrupted attempt among the latest posts, because it isn't known whether WhatsApp recognizes a repeated
// message ID in a channel.
func (p *post) Recall(ctx context.Context, request *keyed.Request) (send.Progress, error) {
	if stored, err := p.outgoing.Recall(ctx, request); err != nil || stored == send.Complete {
		return stored, err
	}

	found, err := p.findPost(ctx, p.channel, p.id(request), p.earlier.StartedAt)
	switch {
	case errors.Is(err, account.ErrChannelUnknown):
		return send.NotSent, err
	case err != nil || !found.Replayed:
		return send.MaybeSent, conn.UnknownOutcome(err)
	}
	return send.Complete, p.complete(ctx, request, found)
}

// Resolve does nothing, because WhatsApp's response to the post shows whether the channel exists.
func (p *post) Resolve(context.Context) error { return nil }

func (p *post) Build(ctx context.Context, _ *keyed.Request) error {
	client, err := p.Conn.CurrentClient()
	if err != nil {
		return p.Conn.CheckError(err)
	}

	m := p.message
	if m.File != nil {
		p.content, p.handle, err = p.Media.BuildPost(ctx, client, m.File, m.Text)
		return p.Conn.CheckError(err)
	}

	p.content = &waE2E.Message{Conversation: &m.Text}
	if preview := m.LinkPreview; preview != nil && (!preview.IfEnabled || p.Conn.Settings().LinkPreviews) {
		text := &waE2E.ExtendedTextMessage{Text: &m.Text}
		if p.Media.AddPostPreview(ctx, client, preview, text); text.Title != nil {
			p.content = &waE2E.Message{ExtendedTextMessage: text}
		}
	}
	return nil
}

func (p *post) Transmit(ctx context.Context, request *keyed.Request) (send.Transmission, error) {
	var ack whatsmeow.SendResponse
	err := p.change(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		ack, err = client.SendMessage(ctx, p.channel, p.content, whatsmeow.SendRequestExtra{
			ID: p.id(request), MediaHandle: p.handle, Timeout: p.Conn.Node.AckTimeout.Or(conn.AckTimeout),
		})
		return err
	})
	if err == nil {
		err = p.complete(ctx, request, account.Sent{ServerID: ack.ServerID, Timestamp: ack.Timestamp.UTC()})
	}
	return send.Transmission{MaybeArrived: rejectionCode(err) == 0}, err
}

// Explain returns ErrNotChannelAdmin if that is why WhatsApp has rejected the post.
func (p *post) Explain(ctx context.Context, err error) error {
	if code := rejectionCode(err); code != codeUnauthorized && code != codeForbidden {
		return err
	}

	current, readErr := p.Read(ctx, p.channel.String())
	if readErr == nil && (current.Role == account.ChannelFollower || current.Role == account.ChannelGuest) {
		return account.ErrNotChannelAdmin
	}
	return err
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
	return sent, err
}
