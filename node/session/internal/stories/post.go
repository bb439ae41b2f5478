package stories

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waE2E"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
)

// Post posts a status, and returns when WhatsApp's server has acknowledged it. A retry with the same key returns the first result, or
// sends the status again under the same ID if the outcome was unknown. The caller has called conn.Conn.Admit.
func (s *Service) Post(ctx context.Context, c *account.PostStory) error {
	client, err := s.conn.CurrentClient()
	if err != nil {
		return s.conn.CheckError(err)
	}
	isRetry, err := s.cfg.Sender.IsRetry(ctx, &account.Message{Key: c.Key, BodyHash: c.BodyHash})
	if err != nil {
		return err
	}
	var content *waE2E.Message
	if !isRetry { // other keyed requests need not wait for the lookups and the upload
		if content, err = s.prepare(ctx, client, c); err != nil {
			return err
		}
	}
	return s.cfg.Keyed.Run(ctx, c.Key, c.BodyHash, func(request *keyed.Request) error {
		r, replayed := parseResult(request.MessageID)
		if !replayed {
			if r, err = s.postOnce(ctx, client, c, request, content); err != nil {
				return err
			}
		}
		c.Posted = s.describe(ctx, r, c.To)
		c.Posted.Replayed = replayed
		return nil
	})
}

// prepare builds a status and uploads its file, unless the request would be rejected anyway.
func (s *Service) prepare(ctx context.Context, client *whatsmeow.Client, c *account.PostStory) (*waE2E.Message, error) {
	if _, err := s.chooseAudience(ctx, client, c.To); err != nil {
		return nil, err
	}
	if c.File != nil {
		content, err := s.cfg.Media.BuildMessage(ctx, client, c.File, c.Text, nil)
		return content, s.conn.CheckError(err)
	}
	return &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{
		Text: &c.Text, BackgroundArgb: &c.Background, TextArgb: &c.TextColor, Font: waE2E.ExtendedTextMessage_FontType(c.Font).Enum(),
	}}, nil
}

// postOnce makes one attempt at a request that isn't complete. content is nil if the status hasn't been prepared.
func (s *Service) postOnce(
	ctx context.Context, client *whatsmeow.Client, c *account.PostStory, request *keyed.Request, content *waE2E.Message,
) (_ result, err error) {
	key := storyKey(client, request.MessageID)
	var earlier account.StoredStory
	if request.Duplicate {
		if earlier, err = s.cfg.Store.Story(ctx, key); err != nil {
			return result{}, unknownOutcome(err)
		}
	}
	if earlier.Found { // an earlier attempt may have been delivered, so no error may claim that nothing was sent
		defer func() { err = unknownOutcome(err) }()
	} else if err := s.cfg.Storage.CheckStorage(ctx); err != nil {
		return result{}, err
	}
	if content == nil {
		if content, err = s.prepare(ctx, client, c); err != nil {
			return result{}, err
		}
	}
	if err := s.waitTurn(ctx, earlier.Found, c.MaxPaceWait); err != nil {
		return result{}, err
	}
	defer s.cfg.Sender.Unlock()
	people, err := s.chooseAudience(ctx, client, c.To) // again, because the request may have waited
	if err != nil {
		return result{}, err
	}
	if err := request.Put(ctx); err != nil {
		return result{}, err
	}
	var sent transmission
	lids := people.lids()
	if err = s.cfg.Store.PutStory(ctx, key, addr.Strings(lids), time.Now()); err == nil {
		sent, err = s.transmit(ctx, client, outgoing{
			send: request.Send, content: content, to: lids,
			nodes: &[]waBinary.Node{{Tag: "meta", Attrs: waBinary.Attrs{"status_setting": "allowlist"}}}, // as for "Only share with"
		})
	}
	if err != nil {
		if !earlier.Found && !sent.maybeDelivered {
			s.discard(key)
		}
		return result{}, err
	}
	return s.complete(request, people, sent)
}

// complete stores the result of a status that WhatsApp has acknowledged.
func (s *Service) complete(request *keyed.Request, people audience, sent transmission) (result, error) {
	for i := range people {
		if r := &people[i]; r.leftOut == "" && !sent.reached(r.lid()) {
			r.leftOut = account.LeftOutUnreachable
		}
	}
	r := newResult(request.MessageID, sent.at, people)
	if r.recipients == 0 {
		return result{}, account.ErrNoRecipientDevice
	}
	if err := request.PutResult(s.conn.Context(), r.String()); err != nil { // a retry then sends a copy, which phones drop
		s.conn.Log.Warn("storing the result of a status failed", "err", err)
	}
	return r, nil
}

// discard stops counting the recipients of a status that certainly wasn't delivered.
func (s *Service) discard(key string) {
	if err := s.cfg.Store.DiscardStory(s.conn.Context(), key); err != nil {
		s.conn.Log.Warn("removing the recipients of an undelivered status failed", "err", err)
	}
}

// waitTurn acquires the send lock. As with messages, a retry doesn't wait for the account's pace, because its caller needs the outcome.
func (s *Service) waitTurn(ctx context.Context, isRetry bool, maxWait time.Duration) error {
	if isRetry {
		return s.cfg.Sender.Lock(ctx)
	}
	return s.cfg.Sender.WaitTurn(ctx, maxWait)
}

// unknownOutcome turns an error into ownership.ErrUnknownOutcome. It keeps ownership errors, which send the request to the next owner.
func unknownOutcome(err error) error {
	if err == nil || conn.IsOwnershipError(err) || errors.Is(err, ownership.ErrUnknownOutcome) {
		return err
	}
	return fmt.Errorf("%w: %v", ownership.ErrUnknownOutcome, err)
}
