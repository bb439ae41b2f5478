package admin

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/events/chats"
	"session-manager/node/events/webhook"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) webhookRoutes() []call.Action {
	row := func(route, query string, flags call.Flags, serve handlerFunc) call.Action {
		return call.Action{Name: "webhooks", Route: route, Scope: keys.Webhooks, Account: call.ByHeaderOrAll, Query: query, Flags: flags,
			Local: serve}
	}
	return []call.Action{
		row("GET /webhooks", "limit cursor", 0, h.Webhook((*WebhookRequest).List)),
		row("POST /webhooks", "", call.HasBody|call.Slow|call.Audited|call.NoRetry, h.Webhook((*WebhookRequest).Create)),
		row("GET /webhooks/{id}", "", 0, h.Webhook((*WebhookRequest).Get)),
		row("PATCH /webhooks/{id}", "", call.HasBody|call.Slow|call.Audited|call.Repeatable, h.Webhook((*WebhookRequest).Change)),
		row("DELETE /webhooks/{id}", "", call.Audited|call.Repeatable, h.Webhook((*WebhookRequest).Remove)),
		row("POST /webhooks/{id}/test", "", call.Slow|call.Audited|call.NoRetry, h.Webhook((*WebhookRequest).Test)),
		row("POST /webhooks/{id}/rotate-secret", "", call.Audited|call.NoRetry, h.Webhook((*WebhookRequest).Rotate)),
		row("POST /webhooks/{id}/redrive", "event_id", call.Audited|call.Sweeping|call.Repeatable, h.Webhook((*WebhookRequest).Redrive)),
		row("POST /webhooks/{id}/pause", "", call.HasBody|call.Audited|call.Repeatable, h.Webhook((*WebhookRequest).Pause)),
		row("GET /webhooks/{id}/deliveries", "limit cursor state", 0, h.Webhook((*WebhookRequest).Deliveries)),
		{Name: "webhooks", Route: "GET /webhooks/{id}/attempts", Scope: keys.Webhooks, Query: "event_id", Number: 99,
			Flags: call.Sessionless, Local: h.forwardAttempts, Owner: h.listAttempts},
		{Name: "webhooks", Route: "GET /chats/{chat}/deliveries", Scope: keys.Read | keys.Webhooks, Query: "message_id",
			Flags: call.Expensive, Local: h.Webhook((*WebhookRequest).ChatDeliveries)},
	}
}

// Webhooks manages webhook definitions for the whole cluster. Each method takes the account whose webhooks the caller
// may access, or 0 for all, and returns account.ErrNoWebhook for any other webhook.
type Webhooks interface {
	// List returns a page of an account's webhooks or, for 0, of the webhooks that cover all accounts. more reports whether others follow.
	List(ctx context.Context, c ownership.Cliente, offset int64, limit int) (page []account.Webhook, more bool, err error)
	Get(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error)
	// Create and Change return an error that wraps account.ErrInvalidWebhook for invalid input.
	Create(ctx context.Context, w account.Webhook, from account.StartPoint) (account.Webhook, error)
	Change(ctx context.Context, c ownership.Cliente, id string, change func(*account.Webhook)) (account.Webhook, error)
	Delete(ctx context.Context, c ownership.Cliente, id string) error
}

// Deliveries manages the delivery of a webhook's events. Its methods treat accounts and errors like those of Webhooks.
type Deliveries interface {
	Rotate(ctx context.Context, c ownership.Cliente, id string) (account.Webhook, error)
	// Test posts one test event. phone is the account's number as digits, or "" if it isn't known.
	Test(ctx context.Context, c ownership.Cliente, id, phone string) (*account.WebhookAttempt, error)
	// Redrive queues one dead letter again, or all of them if eventID is empty.
	Redrive(ctx context.Context, c ownership.Cliente, id, eventID string) (int, error)
	// DeadLetters returns up to limit dead letters, newest first. If before is not 0, it returns only those with lower
	// numbers.
	DeadLetters(ctx context.Context, c ownership.Cliente, id string, before int64, limit int) ([]account.Delivery, error)
	// Attempts returns the recent calls for account c, newest first. With mayBeGlobal, the webhook may also be one for all accounts.
	Attempts(ctx context.Context, c ownership.Cliente, id string, mayBeGlobal bool) ([]account.WebhookAttempt, error)
	// Trace returns an event's state at each of its account's webhooks and, if withGlobal is set, at those for all accounts.
	Trace(ctx context.Context, c ownership.Cliente, withGlobal bool, e account.Event) ([]webhook.Trace, error)
	// Failures is like Trace for many events, but returns only the deliveries that are being retried or dead.
	Failures(ctx context.Context, c ownership.Cliente, withGlobal bool, sequences []int64) ([]webhook.Trace, error)
}

// WebhookRequest is a request to a webhook route, with the services that it needs.
type WebhookRequest struct {
	*call.Request
	id         string
	webhooks   Webhooks
	deliveries Deliveries
	log        chats.Log // nil while this node is starting
	chat       func(text string) (address.Chat, error)
	phone      func(context.Context, ownership.Cliente) (string, error)
	exists     func(context.Context, ownership.Cliente) (bool, error)
	keyProblem func(context.Context, *account.Webhook) (string, error)
}

// Webhook adapts a method of WebhookRequest to a route handler.
func (h *Handler) Webhook(serve func(*WebhookRequest, context.Context) (call.Response, error)) func(context.Context,
	*call.Request) call.Response {
	return func(ctx context.Context, req *call.Request) call.Response {
		w := &WebhookRequest{
			Request: req, id: req.Arg("id"), log: h.cfg.Events(), chat: h.cfg.Chat, phone: h.cfg.Phone, keyProblem: h.cfg.KeyProblem,
			exists: h.cfg.Exists,
		}
		if w.webhooks, w.deliveries = h.cfg.Webhooks(); w.webhooks == nil {
			return h.reject(req, rest.ErrStarting)
		}
		resp, err := serve(w, ctx)
		if err != nil {
			return h.reject(req, err)
		}
		return resp
	}
}
