package admin

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (d *Desk) webhookRoutes() []call.Action {
	row := func(route, query string, is call.Traits, serve handlerFunc) call.Action {
		return call.Action{Name: "webhooks", Route: route, Scope: keys.Webhooks, Account: call.ByHeaderOrAll, Query: query, Is: is, Any: serve}
	}
	return []call.Action{
		row("GET /webhooks", "limit cursor", 0, d.Webhook((*WebhookCall).List)),
		row("POST /webhooks", "", call.Body|call.Slow|call.Audited, d.Webhook((*WebhookCall).Create)),
		row("GET /webhooks/{id}", "", 0, d.Webhook((*WebhookCall).Get)),
		row("PATCH /webhooks/{id}", "", call.Body|call.Slow|call.Audited, d.Webhook((*WebhookCall).Change)),
		row("DELETE /webhooks/{id}", "", call.Audited, d.Webhook((*WebhookCall).Remove)),
		row("POST /webhooks/{id}/test", "", call.Slow|call.Audited, d.Webhook((*WebhookCall).Test)),
		row("POST /webhooks/{id}/rotate-secret", "", call.Audited, d.Webhook((*WebhookCall).Rotate)),
		row("POST /webhooks/{id}/redrive", "", call.Audited, d.Webhook((*WebhookCall).Redrive)),
		row("POST /webhooks/{id}/pause", "", call.Body|call.Audited, d.Webhook((*WebhookCall).Pause)),
		row("GET /webhooks/{id}/deliveries", "limit cursor state", 0, d.Webhook((*WebhookCall).Deliveries)),
	}
}

// Webhooks are where events are posted to, whichever nodes deliver them. Methods take the cliente whose webhooks the caller may
// see, 0 for all, and return account.ErrNoWebhook for any other.
type Webhooks interface {
	// List returns a cliente's own, or with 0 those that are for every cliente.
	List(ctx context.Context, c ownership.Cliente) ([]account.Webhook, error)
	Get(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error)
	// Create and Change return an error that wraps account.ErrInvalidWebhook where the caller has to give something else.
	Create(ctx context.Context, w account.Webhook, from account.From) (account.Webhook, error)
	Change(ctx context.Context, c ownership.Cliente, id string, change func(*account.Webhook)) (account.Webhook, error)
	Delete(ctx context.Context, c ownership.Cliente, id string) error
}

// Deliveries are what becomes of a webhook's events. The methods take and return what those of Webhooks do.
type Deliveries interface {
	Rotate(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error)
	// Test posts an event once. phone is the account's number, digits, "" if it isn't known.
	Test(ctx context.Context, c ownership.Cliente, id, phone string) (status int, reason string, err error)
	Redrive(ctx context.Context, c ownership.Cliente, id string) (int, error)
	// DeadLetters returns at most limit, latest first, those below the number before where that is not 0.
	DeadLetters(ctx context.Context, c ownership.Cliente, id string, before int64, limit int) ([]account.DeadLetter, error)
}

// WebhookCall is a request for webhooks.
type WebhookCall struct {
	*call.Call
	id    string
	books Webhooks
	fates Deliveries
	phone func(context.Context, ownership.Cliente) (string, error)
}

// Webhook returns what answers a request for webhooks.
func (d *Desk) Webhook(answer func(*WebhookCall, context.Context) (call.Answer, error)) func(context.Context, *call.Call) call.Answer {
	return func(ctx context.Context, q *call.Call) call.Answer {
		w := &WebhookCall{Call: q, id: q.Arg("id"), phone: d.cfg.Phone}
		if w.books, w.fates = d.cfg.Webhooks(); w.books == nil {
			return d.refuse(q, rest.ErrStarting)
		}
		a, err := answer(w, ctx)
		if err != nil {
			return d.refuse(q, err)
		}
		return a
	}
}
