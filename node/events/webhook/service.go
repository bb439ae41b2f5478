package webhook

import (
	"cmp"
	"context"
	"time"

	"github.com/oklog/ulid/v2"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
)

// Service implements the webhook API, on any node. Its methods take the account whose webhooks the caller may access,
// or 0 for all. For any other webhook they return account.ErrNoWebhook.
type Service struct {
	Registry        *Registry
	DeadLetterStore DeadLetterStore
	TraceStore      TraceStore
	Dispatcher      *Dispatcher
	Guard           netguard.Guard
}

// List returns a page of the webhooks of an account, or with 0 of the webhooks that receive the events of every account. more reports
// whether others follow.
func (s *Service) List(ctx context.Context, c ownership.Cliente, offset int64, limit int) (page []account.Webhook, more bool, err error) {
	if page, err = s.Registry.store.ListWebhooks(ctx, c, offset, limit+1); err != nil {
		return nil, false, err
	}
	if more = len(page) > limit; more {
		page = page[:limit]
	}
	return page, more, s.Registry.store.CountWebhooks(ctx, page)
}

// find returns one webhook without its counts, which may take long to read.
func (s *Service) find(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error) {
	w, err := s.Registry.store.Webhook(ctx, id)
	if err == nil {
		err = checkOwner(c, &w)
	}
	return w, err
}

// Get returns one webhook.
func (s *Service) Get(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error) {
	w, err := s.find(ctx, c, id)
	if err != nil {
		return w, err
	}
	one := []account.Webhook{w}
	err = s.Registry.store.CountWebhooks(ctx, one)
	return one[0], err
}

// checkOwner returns account.ErrNoWebhook unless the webhook belongs to the account or c is 0.
func checkOwner(c ownership.Cliente, w *account.Webhook) error {
	if c != 0 && w.Cliente != int64(c) {
		return account.ErrNoWebhook
	}
	return nil
}

// Create stores a new webhook, and generates its ID and secret if they are empty. If a setting is invalid or the account
// has too many webhooks, the error wraps account.ErrInvalidWebhook.
func (s *Service) Create(ctx context.Context, w account.Webhook, from account.StartPoint) (account.Webhook, error) {
	if err := s.validate(&w, new(account.Webhook)); err != nil {
		return w, err
	}
	w.ID, w.CreatedAt = cmp.Or(w.ID, "wh_"+ulid.Make().String()), time.Now().UTC().Truncate(time.Millisecond)
	w.Secret = cmp.Or(w.Secret, newSecret())
	if err := s.verify(ctx, &w, new(account.Webhook)); err != nil {
		return w, err
	}
	if err := s.connect(ctx, &w, new(account.Webhook)); err != nil {
		return w, err
	}
	return w, s.Registry.Put(ctx, w, from)
}

// Change updates a webhook. It checks the URL's destination only if the URL changes. If the secret changes, calls are
// also signed with the previous one for a while, as after Rotate.
func (s *Service) Change(
	ctx context.Context, c ownership.Cliente, id string, change func(*account.Webhook),
) (account.Webhook, error) {
	w, err := s.Get(ctx, c, id)
	if err != nil {
		return w, err
	}
	if w.Damaged {
		return w, account.ErrDamagedWebhook
	}
	old := w
	change(&w)
	if err := s.validate(&w, &old); err != nil { // validate before Registry.Change, which locks the stored webhook
		return w, err
	}
	if err := s.verify(ctx, &w, &old); err != nil {
		return w, err
	}
	if err := s.connect(ctx, &w, &old); err != nil {
		return w, err
	}
	verified := w
	changed, err := s.Registry.Change(ctx, id, func(w *account.Webhook) error {
		if err := checkOwner(c, w); err != nil {
			return err
		}
		previous := *w
		change(w)
		if verified.Chatwoot.Setup != nil {
			w.Chatwoot = verified.Chatwoot
		}
		if w.URL == verified.URL {
			w.S3.Region = verified.S3.Region
		}
		if w.Secret != previous.Secret {
			retireSecret(w, previous.Secret)
		}
		if len(w.Held.Accounts) > 0 { // their owners retry them even if nothing else has changed
			w.RedrivenAt = time.Now().UTC().Truncate(time.Microsecond)
		}
		return validateSize(w, &previous) // a concurrent change may have enlarged another field
	})
	changed.Waiting = w.Waiting
	changed.Undelivered = w.Undelivered
	return changed, err
}

// Delete deletes a webhook and drops its undelivered events.
func (s *Service) Delete(ctx context.Context, c ownership.Cliente, id string) error {
	w, err := s.find(ctx, c, id)
	if err != nil {
		return err
	}
	return s.Registry.Delete(ctx, w)
}

// Rotate gives a webhook a new secret. Calls are signed with both secrets for secretOverlap.
func (s *Service) Rotate(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error) {
	old, err := s.Get(ctx, c, id)
	if err != nil {
		return old, err
	}
	if !old.HasSigningSecret() {
		return old, invalid("format %s has no signing secret", old.Format)
	}
	secret := newSecret()
	w, err := s.Registry.Change(ctx, id, func(w *account.Webhook) error {
		retireSecret(w, w.Secret)
		w.Secret = secret
		return nil
	})
	w.Waiting = old.Waiting
	w.Undelivered = old.Undelivered
	return w, err
}

// DeadLetters returns the dead letters of a webhook, latest first. before is the Number of the last one on the previous page, or 0
// to start with the latest.
func (s *Service) DeadLetters(ctx context.Context, c ownership.Cliente, id string, before int64, limit int) ([]account.Delivery, error) {
	if _, err := s.find(ctx, c, id); err != nil {
		return nil, err
	}
	return s.DeadLetterStore.DeadLetters(ctx, id, int64(c), before, limit)
}

// Test posts a webhook.test event once, from this node. phone is the account's number, or ""; some receivers use it to
// select an inbox.
func (s *Service) Test(ctx context.Context, c ownership.Cliente, id, phone string) (*account.WebhookAttempt, error) {
	w, err := s.find(ctx, c, id)
	if err != nil {
		return nil, err
	}
	if w.Damaged {
		return nil, account.ErrDamagedWebhook
	}
	if w.Suspended {
		return nil, account.ErrAccountSuspended
	}

	h := &hook{Webhook: w}
	release, err := s.Dispatcher.acquireTestSlot(ctx, h)
	if err != nil {
		return nil, err
	}
	defer release()

	e := &account.Event{ID: "evt_" + ulid.Make().String(), Name: "webhook.test", At: time.Now(), Payload: []byte(`{}`)}
	res := h.target().test(ctx, s.Dispatcher, request{hook: h, cliente: ownership.Cliente(w.Cliente), event: e}, phone)
	res.node = s.Dispatcher.node
	return res.describe(e, e.At, 0), nil
}
