package stories

import (
	"context"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
	"session-manager/node/session/internal/send"
)

// Post posts a status, and returns when WhatsApp's server has acknowledged it. A retry with the same key returns the first result, or
// sends the status again under the same ID if the outcome was unknown.
func (s *Service) Post(ctx context.Context, c *account.PostStory) error {
	return s.cfg.Sender.Run(ctx, send.Job{
		Kind: sendrules.Status, Carrier: &post{outgoing: outgoing{Service: s}, command: c},
		Key: c.Key, BodyHash: c.BodyHash, MaxPaceWait: c.MaxPaceWait,
	})
}

// post is the send.Carrier of a status.
type post struct {
	outgoing
	command *account.PostStory

	people      audience
	isRepeating bool // an earlier attempt may have been delivered
}

func (p *post) Recall(ctx context.Context, request *keyed.Request) (send.Progress, error) {
	if r, ok := parseResult(request.MessageID); ok {
		p.command.Posted = p.describe(ctx, r, p.command.To)
		p.command.Posted.Replayed = true
		return send.Complete, nil
	}
	if err := p.connect(); err != nil {
		return send.MaybeSent, err
	}

	earlier, err := p.cfg.Store.Story(ctx, storyKey(p.client, request.MessageID))
	if err == nil && !earlier.Found {
		return send.NotSent, nil
	}
	p.isRepeating = true
	return send.MaybeSent, conn.UnknownOutcome(err)
}

func (p *post) Resolve(ctx context.Context) (err error) {
	if err := p.connect(); err != nil {
		return err
	}
	p.people, err = p.chooseAudience(ctx, p.client, p.command.To)
	return err
}

func (p *post) Build(ctx context.Context, _ *keyed.Request) (err error) {
	c := p.command
	p.nodes = &[]waBinary.Node{{Tag: "meta", Attrs: waBinary.Attrs{"status_setting": "allowlist"}}} // as for "Only share with"
	if c.File != nil {
		p.content, err = p.cfg.Media.BuildMessage(ctx, p.client, c.File, c.Text, nil)
		return p.conn.CheckError(err)
	}

	p.content = &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{
		Text: &c.Text, BackgroundArgb: &c.Background, TextArgb: &c.TextColor, Font: waE2E.ExtendedTextMessage_FontType(c.Font).Enum(),
	}}
	return nil
}

func (p *post) Commit(ctx context.Context, request *keyed.Request) error {
	if err := p.Resolve(ctx); err != nil { // again, because the request may have waited
		return err
	}
	if err := request.Put(ctx); err != nil {
		return err
	}

	p.to = p.people.numbers()
	err := p.cfg.Store.PutStory(ctx, storyKey(p.client, request.MessageID), addr.Strings(p.people.lids()), time.Now())
	if err != nil {
		p.discard(request)
	}
	return err
}

func (p *post) Transmit(ctx context.Context, request *keyed.Request) (send.Transmission, error) {
	sent, err := p.transmit(ctx, request.Send)
	if err == nil {
		err = p.complete(ctx, request, sent)
	} else if !sent.maybeDelivered {
		p.discard(request)
	}
	return send.Transmission{MaybeArrived: sent.maybeDelivered}, err
}

func (p *post) Explain(ctx context.Context, err error) error {
	err = p.outgoing.Explain(ctx, err)
	if p.isRepeating {
		return conn.UnknownOutcome(err)
	}
	return err
}

// complete stores the result of a status that WhatsApp has acknowledged.
func (p *post) complete(ctx context.Context, request *keyed.Request, sent transmission) error {
	for i := range p.people {
		if r := &p.people[i]; r.leftOut == "" && !sent.reached(r.lid()) {
			r.leftOut = account.LeftOutUnreachable
		}
	}
	r := newResult(request.MessageID, sent.at, p.people)
	if r.recipients == 0 {
		return account.ErrNoRecipientDevice
	}

	if err := request.PutResult(p.conn.Context(), r.String()); err != nil { // a retry then sends a copy, which phones drop
		p.conn.Log.Warn("storing the result of a status failed", "err", err)
	}
	p.command.Posted = p.describe(ctx, r, p.command.To)
	return nil
}

// discard stops counting the recipients of a status that this attempt didn't deliver, unless an earlier attempt may have.
func (p *post) discard(request *keyed.Request) {
	if p.isRepeating {
		return
	}
	if err := p.cfg.Store.DiscardStory(p.conn.Context(), storyKey(p.client, request.MessageID)); err != nil {
		p.conn.Log.Warn("removing the recipients of an undelivered status failed", "err", err)
	}
}
