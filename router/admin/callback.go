package admin

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// newCallback returns a webhook with the defaults of the cloud format. It ignores groups, because many Cloud API
// clients mistake a group message for a private one and reply in private.
func newCallback(c ownership.Cliente) account.Webhook {
	w := newWebhook(c)
	w.Format, w.Signature, w.Ignore = account.FormatCloud, "github", []string{address.GroupSuffix}
	w.Events = []string{account.EventMessage, account.EventReaction, account.EventAck}
	return w
}

// callbackID returns the fixed ID of the webhook that the Cloud API routes manage, so that an account never has two.
func callbackID(c ownership.Cliente) string { return "wh_cloud_" + c.String() }

// SetCallback creates or replaces the account's Cloud API webhook and responds with 204. An empty url deletes it. If
// verifyToken is set, the endpoint must first echo a challenge, or the response is codes.WebhookUnverified. A new
// webhook gets a generated secret if none is given.
func (h *Handler) SetCallback(ctx context.Context, req *call.Request, url, verifyToken, secret string) call.Response {
	webhooks, _ := h.cfg.Webhooks()
	if webhooks == nil {
		return h.reject(req, rest.ErrStarting)
	}
	set := func(w *account.Webhook) {
		w.URL, w.VerifyToken, w.Enabled, w.Paused, w.Reason = url, verifyToken, true, false, ""
		if secret != "" {
			w.Secret = secret
		}
	}
	err := error(nil)
	if url != "" {
		err = putCallback(ctx, webhooks, req.Cliente, set)
	} else if err = webhooks.Delete(ctx, req.Cliente, callbackID(req.Cliente)); errors.Is(err, account.ErrNoWebhook) {
		err = nil
	}
	if err != nil {
		return h.reject(req, err)
	}
	return call.NoContent
}

// putCallback updates the account's Cloud API webhook, creating it if necessary.
func putCallback(ctx context.Context, webhooks Webhooks, c ownership.Cliente, set func(*account.Webhook)) error {
	_, err := webhooks.Change(ctx, c, callbackID(c), set)
	if !errors.Is(err, account.ErrNoWebhook) {
		return err
	}
	w := newCallback(c)
	w.ID = callbackID(c)
	set(&w)
	if _, err = webhooks.Create(ctx, w, account.StartPoint{}); err == nil || errors.Is(err, account.ErrInvalidWebhook) ||
		errors.Is(err, account.ErrUnverified) {
		return err
	}
	if _, changed := webhooks.Change(ctx, c, callbackID(c), set); changed == nil { // a concurrent request created it
		return nil
	}
	return err
}

// Callback returns the URL set by SetCallback, or "" if there is none.
func (h *Handler) Callback(ctx context.Context, req *call.Request) (url string, err error) {
	webhooks, _ := h.cfg.Webhooks()
	if webhooks == nil {
		return "", rest.ErrStarting
	}
	w, err := webhooks.Get(ctx, req.Cliente, callbackID(req.Cliente))
	if errors.Is(err, account.ErrNoWebhook) {
		return "", nil
	}
	return w.URL, err
}
