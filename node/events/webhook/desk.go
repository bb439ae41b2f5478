package webhook

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/oklog/ulid/v2"

	"session-manager/node/account"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
)

// Desk serves the API for webhooks, on any node. Its methods take the account whose webhooks the caller may access, or 0 for all.
// For any other webhook they return account.ErrNoWebhook.
type Desk struct {
	Registry *Registry
	Letters  Letters
	Courier  *Courier
	Gate     netguard.Gate
}

// List returns the webhooks of an account, or with 0 the webhooks that receive the events of every account.
func (d *Desk) List(ctx context.Context, c ownership.Cliente) ([]account.Webhook, error) {
	all, err := d.Registry.records.Webhooks(ctx)
	var own []account.Webhook
	for _, w := range all {
		if w.Cliente == int64(c) {
			own = append(own, w)
		}
	}
	if err == nil {
		err = d.Registry.records.CountWebhooks(ctx, own)
	}
	return own, err
}

// find returns one webhook without its counts, which may take long to read.
func (d *Desk) find(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error) {
	w, err := d.Registry.records.Webhook(ctx, id)
	if err == nil {
		err = checkOwner(c, &w)
	}
	return w, err
}

// Get returns one webhook.
func (d *Desk) Get(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error) {
	w, err := d.find(ctx, c, id)
	if err != nil {
		return w, err
	}
	one := []account.Webhook{w}
	err = d.Registry.records.CountWebhooks(ctx, one)
	return one[0], err
}

// checkOwner returns account.ErrNoWebhook unless the webhook belongs to the account or c is 0.
func checkOwner(c ownership.Cliente, w *account.Webhook) error {
	if c != 0 && w.Cliente != int64(c) {
		return account.ErrNoWebhook
	}
	return nil
}

// Create stores a new webhook. Without an ID or a secret it gets a new one. If a setting is invalid, the error wraps
// account.ErrInvalidWebhook.
func (d *Desk) Create(ctx context.Context, w account.Webhook, from account.From) (account.Webhook, error) {
	if err := d.check(&w, new(account.Webhook)); err != nil {
		return w, err
	}
	w.ID, w.CreatedAt = cmp.Or(w.ID, "wh_"+ulid.Make().String()), time.Now().UTC().Truncate(time.Millisecond)
	w.Secret = cmp.Or(w.Secret, newSecret())
	if err := d.verify(ctx, &w, new(account.Webhook)); err != nil {
		return w, err
	}
	return w, d.Registry.Put(ctx, w, from)
}

// Change updates a webhook. It checks where the URL leads only if the URL changes. Calls are signed with a former secret too, as after
// Rotate.
func (d *Desk) Change(
	ctx context.Context, c ownership.Cliente, id string, change func(*account.Webhook),
) (account.Webhook, error) {
	w, err := d.Get(ctx, c, id)
	if err != nil {
		return w, err
	}
	was := w
	change(&w)
	if err := d.check(&w, &was); err != nil { // check before Registry.Change, which locks the stored webhook
		return w, err
	}
	if err := d.verify(ctx, &w, &was); err != nil {
		return w, err
	}
	changed, err := d.Registry.Change(ctx, id, func(w *account.Webhook) error {
		if err := checkOwner(c, w); err != nil {
			return err
		}
		former := w.Secret
		change(w)
		if w.Secret != former {
			retire(w, former)
		}
		return nil
	})
	changed.Waiting, changed.Dead = w.Waiting, w.Dead
	return changed, err
}

// Delete deletes a webhook and drops its undelivered events.
func (d *Desk) Delete(ctx context.Context, c ownership.Cliente, id string) error {
	if _, err := d.find(ctx, c, id); err != nil {
		return err
	}
	return d.Registry.Delete(ctx, id)
}

// Rotate gives a webhook a new secret. Calls carry signatures of both secrets for the duration of overlap.
func (d *Desk) Rotate(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error) {
	was, err := d.Get(ctx, c, id)
	if err != nil {
		return was, err
	}
	secret := newSecret()
	w, err := d.Registry.Change(ctx, id, func(w *account.Webhook) error {
		retire(w, w.Secret)
		w.Secret = secret
		return nil
	})
	w.Waiting, w.Dead = was.Waiting, was.Dead
	return w, err
}

// DeadLetters returns the dead letters of a webhook, latest first. before is the Number of the last one on the previous page, or 0
// to start with the latest.
func (d *Desk) DeadLetters(ctx context.Context, c ownership.Cliente, id string, before int64, limit int) ([]account.DeadLetter, error) {
	if _, err := d.find(ctx, c, id); err != nil {
		return nil, err
	}
	return d.Letters.DeadLetters(ctx, id, int64(c), before, limit)
}

// Test posts a webhook.test event once, from this node. phone is the account's number, or "": some software finds its inbox by that. It
// returns the HTTP status, or 0 without a response, and the reason of a failure.
func (d *Desk) Test(ctx context.Context, c ownership.Cliente, id, phone string) (status int, reason string, err error) {
	w, err := d.find(ctx, c, id)
	if err != nil {
		return 0, "", err
	}
	now := time.Now()
	e := account.Event{ID: "evt_" + ulid.Make().String(), Name: "webhook.test", At: now, Payload: []byte(`{}`)}
	switch w.Format {
	case account.FormatHub:
		e.Name, e.Payload = "message", fmt.Appendf(nil, `{"type":"text","phone":"0","text":"session-manager: webhook.test"}`)
	case account.FormatCloud:
		e.Name, e.Payload = "message", cloudTest(e.ID, phone)
	}
	a := d.Courier.post(ctx, &hook{Webhook: w}, ownership.Cliente(w.Cliente), &e, 0)
	return a.status, a.reason(), nil
}
