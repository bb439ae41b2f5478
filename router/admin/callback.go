package admin

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// newCallback returns a webhook with the defaults of format cloud. Much software takes a group's message for a private one, and answers it
// in private, so groups are left out.
func newCallback(c ownership.Cliente) account.Webhook {
	w := newWebhook(c)
	w.Format, w.Signature, w.Ignore = account.FormatCloud, "github", []string{"@g.us"}
	w.Events = []string{account.EventMessage, account.EventReaction, account.EventAck}
	return w
}

// callbackID names the one webhook of an account that the routes of the Cloud API set, so that there are never two.
func callbackID(c ownership.Cliente) string { return "wh_cloud_" + c.String() }

// SetCallback makes or replaces the webhook that the routes of the Cloud API set for an account, and answers 204. An empty url removes it.
// With a verifyToken the endpoint must echo a challenge first, else the answer is codes.WebhookUnverified. A new webhook without a secret
// gets one.
func (d *Desk) SetCallback(ctx context.Context, q *call.Call, url, verifyToken, secret string) call.Answer {
	webhooks, _ := d.cfg.Webhooks()
	if webhooks == nil {
		return d.refuse(q, rest.ErrStarting)
	}
	set := func(w *account.Webhook) {
		w.URL, w.VerifyToken, w.Enabled, w.Paused, w.Reason = url, verifyToken, true, false, ""
		if secret != "" {
			w.Secret = secret
		}
	}
	err := error(nil)
	if url != "" {
		err = putCallback(ctx, webhooks, q.Cliente, set)
	} else if err = webhooks.Delete(ctx, q.Cliente, callbackID(q.Cliente)); errors.Is(err, account.ErrNoWebhook) {
		err = nil
	}
	if err != nil {
		return d.refuse(q, err)
	}
	return call.NoContent
}

// putCallback changes the callback of an account, or makes it.
func putCallback(ctx context.Context, webhooks Webhooks, c ownership.Cliente, set func(*account.Webhook)) error {
	_, err := webhooks.Change(ctx, c, callbackID(c), set)
	if !errors.Is(err, account.ErrNoWebhook) {
		return err
	}
	w := newCallback(c)
	w.ID = callbackID(c)
	set(&w)
	if _, err = webhooks.Create(ctx, w, account.From{}); err == nil || errors.Is(err, account.ErrInvalidWebhook) ||
		errors.Is(err, account.ErrUnverified) {
		return err
	}
	if _, changed := webhooks.Change(ctx, c, callbackID(c), set); changed == nil { // another request has made it meanwhile
		return nil
	}
	return err
}

// Callback returns the URL that SetCallback has set, "" if there is none.
func (d *Desk) Callback(ctx context.Context, q *call.Call) (url string, err error) {
	webhooks, _ := d.cfg.Webhooks()
	if webhooks == nil {
		return "", rest.ErrStarting
	}
	w, err := webhooks.Get(ctx, q.Cliente, callbackID(q.Cliente))
	if errors.Is(err, account.ErrNoWebhook) {
		return "", nil
	}
	return w.URL, err
}
