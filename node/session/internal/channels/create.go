package channels

import (
	"context"
	"errors"
	"slices"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/keyed"
)

// The terms of service that an account must accept before it creates a channel.
const (
	termsID    = "20601218"
	termsStage = "5"
)

// Create creates a channel. A retry with the same key returns the same channel, in its current state. If the earlier attempt stored no
// result, the retry takes a channel of the account that has the requested name and didn't exist before that attempt.
func (s Service) Create(ctx context.Context, c *account.CreateChannel) error {
	unlock, err := s.Keyed.Lock(ctx, "create channel "+c.Name) // a request must not take another's channel for its own
	if err != nil {
		return err
	}
	defer unlock()

	return s.Keyed.Run(ctx, c.Key, c.BodyHash, func(request *keyed.Request) error {
		p, err := progressOf(request)
		if err != nil {
			return err
		}
		if p.Channel != "" {
			c.Replayed = true
			if c.Channel, err = s.Read(ctx, p.Channel); errors.Is(err, account.ErrChannelUnknown) { // deleted since
				return err
			}
			return conn.UnknownOutcome(err)
		}
		namesakes, err := s.ownedWithName(ctx, c.Name)
		switch {
		case err != nil && request.Duplicate:
			return conn.UnknownOutcome(err)
		case err != nil:
			return err
		case !request.Duplicate:
			for _, existing := range namesakes {
				p.Namesakes = append(p.Namesakes, existing.ID)
			}
		}
		if c.Channel, c.Replayed = p.findCreated(namesakes); !c.Replayed {
			if c.Channel, err = s.create(ctx, c, request, p); err != nil {
				return err
			}
		}
		return progress{Channel: c.Channel.ID}.finish(ctx, request)
	})
}

// create asks WhatsApp to create the channel.
func (s Service) create(ctx context.Context, c *account.CreateChannel, request *keyed.Request, p progress) (account.Channel, error) {
	err := s.query(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		return client.AcceptTOSNotice(ctx, termsID, termsStage)
	})
	if err == nil {
		err = p.begin(ctx, request)
	}
	if err != nil {
		return account.Channel{}, err
	}
	var created *types.NewsletterMetadata
	err = s.change(ctx, func(ctx context.Context, client *whatsmeow.Client) (err error) {
		created, err = client.CreateNewsletter(ctx, whatsmeow.CreateNewsletterParams{Name: c.Name, Description: c.Description})
		return err
	})
	switch {
	case err == nil && created != nil && !created.ID.IsEmpty():
		return channelOf(created), nil
	case err == nil:
		err = errFailedAtWhatsApp
	case !hasResponded(err):
		return account.Channel{}, err
	}
	// whatsmeow discards the channel if the response has an error as well.
	namesakes, _ := s.ownedWithName(ctx, c.Name) // if this fails too, the first error stands
	if channel, ok := p.findCreated(namesakes); ok {
		return channel, nil
	}
	return account.Channel{}, err
}

// ownedWithName returns the account's own channels that have a name.
func (s Service) ownedWithName(ctx context.Context, name string) ([]account.Channel, error) {
	list, err := s.List(ctx)
	return slices.DeleteFunc(list, func(c account.Channel) bool { return c.Name != name || c.Role != string(types.NewsletterRoleOwner) }), err
}

// findCreated returns the first of namesakes that didn't exist when the request began.
func (p progress) findCreated(namesakes []account.Channel) (account.Channel, bool) {
	for _, c := range namesakes {
		if !slices.Contains(p.Namesakes, c.ID) {
			return c, true
		}
	}
	return account.Channel{}, false
}
