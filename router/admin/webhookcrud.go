package admin

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"strconv"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// webhookBody is the JSON form of a webhook.
type webhookBody struct {
	ID           string            `json:"id"`
	Cliente      *int64            `json:"cliente_id"` // null means all accounts
	URL          string            `json:"url"`
	Events       []string          `json:"events"`
	Headers      map[string]string `json:"headers"`
	Metadata     map[string]string `json:"metadata"`
	Ignore       []string          `json:"ignore"`
	Signature    string            `json:"signature"`
	Format       string            `json:"format"`
	Media        string            `json:"media"`
	Timeout      int               `json:"timeout_seconds"` // 0 means the node's default
	Enabled      bool              `json:"enabled"`
	Paused       bool              `json:"paused"`
	Reason       *string           `json:"reason"` // why it was disabled automatically
	CreatedAt    string            `json:"created_at"`
	MaxAttempts  int               `json:"max_attempts,omitempty"`
	UserIDInFrom bool              `json:"user_id_in_from,omitempty"`

	Burst           account.Burst `json:"burst,omitzero"`
	Groups          string        `json:"groups,omitempty"`
	UnlessBotPaused bool          `json:"unless_bot_paused,omitempty"`
	History         *bool         `json:"history,omitempty"`
	Chatwoot        chatwootBody  `json:"chatwoot,omitzero"`
	S3              account.S3    `json:"s3,omitzero"` // without the secret
	webhookHealth
	Secret  string `json:"secret,omitempty"` // only on creation and rotation
	Warning string `json:"warning,omitempty"`
}

func webhookBodyOf(w *account.Webhook) webhookBody {
	b := webhookBody{
		ID: w.ID, URL: w.URL, Events: w.Events, Headers: w.Headers, Metadata: w.Metadata, Ignore: w.Ignore, Signature: w.Signature,
		Format: w.Format, Media: w.Media, Enabled: w.Enabled, Paused: w.Paused, CreatedAt: rest.Time(w.CreatedAt),
		Timeout: w.Timeout, MaxAttempts: w.MaxAttempts, UserIDInFrom: w.UserIDInFrom, webhookHealth: healthOf(w),
		Burst: w.Burst, UnlessBotPaused: w.UnlessBotPaused, Chatwoot: chatwootBodyOf(&w.Chatwoot),
		History: w.History, Groups: w.Groups,
	}
	b.S3 = account.S3{KeyID: w.S3.KeyID, Region: w.S3.Region}
	if w.Cliente != 0 {
		b.Cliente = &w.Cliente
	}
	if w.Reason != "" {
		b.Reason = &w.Reason
	}
	return b
}

// newWebhook returns a webhook with the defaults.
func newWebhook(c ownership.Cliente) account.Webhook {
	return account.Webhook{
		Cliente: int64(c), Events: []string{"*"}, Headers: map[string]string{}, Metadata: map[string]string{}, Ignore: []string{},
		Signature: "standard", Format: account.FormatEvent, Media: "link", Enabled: true,
	}
}

// Create handles POST /webhooks.
func (q *WebhookRequest) Create(ctx context.Context) (resp call.Response, err error) {
	p, err := q.params()
	if err != nil {
		return resp, err
	}
	if err := q.checkMisspelledAccount(ctx); err != nil {
		return resp, err
	}
	from, err := parseFrom(p.From)
	if err != nil {
		return resp, err
	}

	w := newWebhook(q.Cliente)
	if p.Format != nil && *p.Format == account.FormatCloud {
		w = newCallback(q.Cliente)
	}
	p.apply(&w)
	if err := q.checkFormatScopes(&w); err != nil {
		return resp, err
	}
	if w.Format == account.FormatChatwoot && p.Ignore == nil {
		w.Ignore = []string{address.GroupSuffix}
	}

	if w, err = q.webhooks.Create(ctx, w, from); err != nil {
		return resp, err
	}
	b := webhookBodyOf(&w)
	b.Warning = q.duplicateWarning(ctx, &w)
	if w.HasSigningSecret() {
		b.Secret = w.Secret
	}
	resp = call.JSON(http.StatusCreated, b)
	resp.Location = "/webhooks/" + w.ID
	return resp, nil
}

// List handles GET /webhooks.
func (q *WebhookRequest) List(ctx context.Context) (resp call.Response, err error) {
	limit, offset, err := q.page()
	if err != nil {
		return resp, err
	}
	webhooks, more, err := q.webhooks.List(ctx, q.Cliente, offset, limit)
	if err != nil {
		return resp, err
	}
	page, next := make([]webhookBody, len(webhooks)), (*string)(nil)
	for i := range webhooks {
		if page[i], err = q.describe(ctx, &webhooks[i]); err != nil {
			return resp, err
		}
	}
	if more {
		cursor := strconv.FormatInt(offset+int64(limit), 10)
		next = &cursor
	}
	return call.JSON(http.StatusOK, struct {
		Webhooks []webhookBody `json:"webhooks"`
		Next     *string       `json:"next_cursor"`
	}{page, next}), nil
}

// page parses the limit and cursor parameters.
func (q *WebhookRequest) page() (limit int, cursor int64, err error) {
	if limit, cursor, err = rest.Page(q.Request, true); err != nil {
		err = fmt.Errorf("%w: %w", account.ErrInvalidWebhook, err)
	}
	return limit, cursor, err
}

// describe returns the JSON form of a stored webhook. For a bridge that can't send, reason says why.
func (q *WebhookRequest) describe(ctx context.Context, w *account.Webhook) (webhookBody, error) {
	b := webhookBodyOf(w)
	if w.Format != account.FormatChatwoot {
		return b, nil
	}

	problem, err := q.keyProblem(ctx, w)
	if problem == "" && w.Chatwoot.BadSignature {
		problem = badSignature
	}
	b.Reason = rest.OrNull(problem)
	return b, err
}

// Get handles GET /webhooks/{id}.
func (q *WebhookRequest) Get(ctx context.Context) (resp call.Response, err error) {
	w, err := q.webhooks.Get(ctx, q.Cliente, q.id)
	if err != nil {
		return resp, err
	}
	b, err := q.describe(ctx, &w)
	return call.JSON(http.StatusOK, b), err
}

// change applies p to the webhook, and responds with the result.
func (q *WebhookRequest) change(ctx context.Context, p *webhookParams) (resp call.Response, err error) {
	if !q.HasScope(keys.Send) || !q.HasScope(keys.Read) {
		w, err := q.webhooks.Get(ctx, q.Cliente, q.id)
		if err == nil {
			p.applyChatwoot(&w, w.URL)
			err = q.checkFormatScopes(&w)
		}
		if err != nil {
			return resp, err
		}
	}

	w, err := q.webhooks.Change(ctx, q.Cliente, q.id, p.apply)
	return call.JSON(http.StatusOK, webhookBodyOf(&w)), err
}

// Change handles PATCH /webhooks/{id}.
func (q *WebhookRequest) Change(ctx context.Context) (resp call.Response, err error) {
	p, err := q.params()
	if err != nil {
		return resp, err
	}
	if !jsonbody.IsNull(p.From) {
		return resp, fmt.Errorf("%w: from can be set only when a webhook is created", account.ErrInvalidWebhook)
	}
	if !q.HasScope(keys.Control | keys.Read) {
		w, err := q.webhooks.Get(ctx, q.Cliente, q.id)
		if err == nil {
			err = q.checkEventScopes(w.Events) // changing the URL would give the caller these events
		}
		if err != nil {
			return resp, err
		}
	}
	return q.change(ctx, p)
}

// Pause handles POST /webhooks/{id}/pause. It holds back events, or resumes delivery for {"paused":false}.
func (q *WebhookRequest) Pause(ctx context.Context) (resp call.Response, err error) {
	p, err := q.params()
	if err != nil {
		return resp, err
	}
	return q.change(ctx, &webhookParams{Paused: cmp.Or(p.Paused, new(true)), grant: q.Grant})
}

// Remove handles DELETE /webhooks/{id}.
func (q *WebhookRequest) Remove(ctx context.Context) (call.Response, error) {
	return call.NoContent, q.webhooks.Delete(ctx, q.Cliente, q.id)
}
