package send

import (
	"cmp"
	"context"
	"fmt"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// buildForward builds a copy of the earlier message that m.Forward names, as its chat shows it now. The copy has only the content: what
// the original quotes or mentions, its album and its secret stay behind.
func (b *builder) buildForward(
	ctx context.Context, client *whatsmeow.Client, people payload.People, to types.JID, m *account.Message,
) (*waE2E.Message, error) {
	source, err := b.forwardSource(ctx, client, people, to, m)
	if err != nil {
		return nil, err
	}
	c, info := &source.shown, forwardContext(&source)
	original := new(waE2E.Message)
	_ = proto.Unmarshal(source.stored.Entry.Message, original) // the event has everything but the pictures of a preview
	body := payload.Classify(original).Body()
	if _, isLive := body.(*waE2E.LiveLocationMessage); isLive {
		return nil, fmt.Errorf("%w: a live location can't be forwarded", account.ErrInvalidMessage)
	}
	switch {
	case c.ViewOnce:
		return nil, fmt.Errorf("%w: a view-once message can't be forwarded", account.ErrInvalidMessage)
	case c.Type == "text" && c.Text != nil:
		text, _ := body.(*waE2E.ExtendedTextMessage)
		return forwardedText(c, text, info), nil
	case c.Media != nil && c.Media.Type == "": // the file is the whole message, not a part of a business message
		return b.media.BuildForward(ctx, client, source.id, source.senders(), *cmp.Or(c.Caption, new("")), info)
	case c.Type == "location" && c.Location != nil:
		return locationMessage(c, info), nil
	case c.Type == "contact" && len(c.Contacts) > 0:
		return contactsMessage(c.Contacts, info), nil
	}
	return nil, fmt.Errorf("%w: a message of type %s can't be forwarded", account.ErrInvalidMessage, c.Type)
}

// forwardSource returns the stored message that m forwards, or an error if its chat doesn't show it.
func (b *builder) forwardSource(
	ctx context.Context, client *whatsmeow.Client, people payload.People, to types.JID, m *account.Message,
) (source targetMessage, err error) {
	f := *m.Forward
	if err := b.recipients.CorrectForms(ctx, client, to, &f.Chat, &f.Of.Sender); err != nil {
		return source, err
	}
	chat, err := addr.ParseRecipient(f.Chat)
	if err != nil {
		return source, fmt.Errorf("%w: chat must be a phone number with a country code, or a JID", account.ErrInvalidMessage)
	}
	if source, err = b.findInLog(ctx, people, chat, f.Of); err != nil {
		return source, err
	}
	if source.stored == nil {
		return source, cmp.Or(b.checkUnlogged(ctx, people, chat, &source), source.unknownError())
	}
	source.mine = source.stored.FromMe
	err = b.checkStillShown(ctx, client, people, chat, m, &source)
	return source, err
}

// forwardContext returns the context that marks a copy as forwarded. As on phones, forwarding the account's own message doesn't count, so
// the result is nil unless that message was itself forwarded.
func forwardContext(source *targetMessage) *waE2E.ContextInfo {
	if source.mine && !source.shown.Forwarded {
		return nil
	}

	score := min(source.shown.ForwardingScore, manyForwards)
	if !source.mine {
		score++
	}
	if score >= manyForwards {
		score = manyForwardsScore
	}
	return &waE2E.ContextInfo{IsForwarded: new(true), ForwardingScore: &score}
}

// From the fifth forward on, WhatsApp's apps stop counting and send a fixed score, which shows as "Forwarded many times".
const (
	manyForwards      = 5
	manyForwardsScore = 127
)

// forwardedText returns a text with its link preview. The preview's pictures come from original, which may be nil.
func forwardedText(c *payload.Content, original *waE2E.ExtendedTextMessage, info *waE2E.ContextInfo) *waE2E.Message {
	m := &waE2E.ExtendedTextMessage{Text: c.Text, ContextInfo: info}
	if p := c.LinkPreview; p != nil {
		m.MatchedText, m.Title, m.Description = &p.URL, &p.Title, stringOrNil(p.Description)
		if original.GetMatchedText() == p.URL { // an edit may have changed the link
			m.PreviewType, m.JPEGThumbnail = original.PreviewType, original.JPEGThumbnail
			m.ThumbnailDirectPath, m.MediaKey, m.MediaKeyTimestamp = original.ThumbnailDirectPath, original.MediaKey, original.MediaKeyTimestamp
			m.ThumbnailSHA256, m.ThumbnailEncSHA256 = original.ThumbnailSHA256, original.ThumbnailEncSHA256
			m.ThumbnailWidth, m.ThumbnailHeight = original.ThumbnailWidth, original.ThumbnailHeight
		}
	}
	return &waE2E.Message{ExtendedTextMessage: m}
}
