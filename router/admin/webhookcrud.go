package admin

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strconv"

	"encoding/json"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/lib/parse"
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
	UnlessBotPaused bool          `json:"unless_bot_paused,omitempty"`
	webhookHealth
	Secret string `json:"secret,omitempty"` // only on creation and rotation
}

func webhookBodyOf(w *account.Webhook) webhookBody {
	b := webhookBody{
		ID: w.ID, URL: w.URL, Events: w.Events, Headers: w.Headers, Metadata: w.Metadata, Ignore: w.Ignore, Signature: w.Signature,
		Format: w.Format, Media: w.Media, Enabled: w.Enabled, Paused: w.Paused, CreatedAt: rest.Time(w.CreatedAt),
		Timeout: w.Timeout, MaxAttempts: w.MaxAttempts, UserIDInFrom: w.UserIDInFrom, webhookHealth: healthOf(w),
		Burst: w.Burst, UnlessBotPaused: w.UnlessBotPaused,
	}
	if w.Cliente != 0 {
		b.Cliente = &w.Cliente
	}
	if w.Reason != "" {
		b.Reason = &w.Reason
	}
	return b
}

// webhookParams is the body of a request to create or change a webhook. Nil fields are left unchanged.
type webhookParams struct {
	Cliente     *ownership.Cliente `json:"cliente_id"`
	URL         *string            `json:"url"`
	Events      []string           `json:"events"`
	Headers     map[string]string  `json:"headers"`
	Metadata    map[string]string  `json:"metadata"`
	Ignore      []string           `json:"ignore"`
	Signature   *string            `json:"signature"`
	Format      *string            `json:"format"`
	Media       *string            `json:"media"`
	Timeout     *int               `json:"timeout_seconds"`
	Enabled     *bool              `json:"enabled"`
	Paused      *bool              `json:"paused"`
	From        json.RawMessage    `json:"from"`
	MaxAttempts *int               `json:"max_attempts"`
	// UserIDInFrom, VerifyToken and Secret are for format cloud.
	UserIDInFrom *bool   `json:"user_id_in_from"`
	VerifyToken  *string `json:"verify_token"`
	Secret       *string `json:"secret"`

	UnlessBotPaused *bool           `json:"unless_bot_paused"`
	RawBurst        json.RawMessage `json:"burst"` // null removes it, so it differs from an absent field
	burst           *account.Burst  // RawBurst, decoded
}

// Defaults for the fields of burst. A person usually sends their next message within a few seconds, and expects a reply within half a
// minute.
const defaultQuietSeconds, defaultMaxSeconds = 3, 20

// parseBurst decodes the field burst. It returns nil if the field is absent.
func parseBurst(raw json.RawMessage) (*account.Burst, error) {
	if raw == nil {
		return nil, nil
	}
	if jsonbody.IsNull(raw) {
		return new(account.Burst), nil
	}

	b := account.Burst{QuietSeconds: defaultQuietSeconds}
	if err := jsonbody.Decode(raw, &b); err != nil {
		return nil, rest.InvalidError(`burst must be null or an object such as {"quiet_seconds":3,"max_seconds":20}: ` + err.Error())
	}
	b.MaxSeconds = cmp.Or(b.MaxSeconds, max(b.QuietSeconds, defaultMaxSeconds))
	return &b, nil
}

// errOlderOwner rejects a webhook that the account's node wouldn't deliver.
var errOlderOwner = codes.OwnerUnavailable.New(rest.OlderOwner)

// apply copies the fields that are set to w.
func (p *webhookParams) apply(w *account.Webhook) {
	oldURL := w.URL
	for _, text := range []struct {
		to   *string
		from *string
	}{{&w.URL, p.URL}, {&w.Signature, p.Signature}, {&w.Format, p.Format}, {&w.Media, p.Media}, {&w.VerifyToken, p.VerifyToken},
		{&w.Secret, p.Secret}} {
		if text.from != nil {
			*text.to = *text.from
		}
	}
	for _, list := range []struct {
		to   *[]string
		from []string
	}{{&w.Events, p.Events}, {&w.Ignore, p.Ignore}} {
		if list.from != nil {
			*list.to = list.from
		}
	}
	if p.Headers != nil {
		w.Headers = p.Headers
	}
	if p.Metadata != nil {
		w.Metadata = p.Metadata
	}
	if p.Timeout != nil {
		w.Timeout = *p.Timeout
	}
	if p.MaxAttempts != nil {
		w.MaxAttempts = *p.MaxAttempts
	}
	if p.UserIDInFrom != nil {
		w.UserIDInFrom = *p.UserIDInFrom
	}
	if p.burst != nil {
		w.Burst = *p.burst
	}
	if p.UnlessBotPaused != nil {
		w.UnlessBotPaused = *p.UnlessBotPaused
	}
	if w.Reason != "" && w.URL != oldURL { // a 410 disabled the webhook, and it applied to the former URL only
		w.Enabled, w.Reason = true, ""
	}
	if p.Enabled != nil {
		w.Enabled, w.Reason = *p.Enabled, ""
		w.Paused = w.Paused && !*p.Enabled // enabling also unpauses
	}
	if p.Paused != nil {
		w.Paused = *p.Paused
	}
}

// params decodes and checks the request body.
func (q *WebhookRequest) params() (*webhookParams, error) {
	p := new(webhookParams)
	if len(bytes.TrimSpace(q.Body)) == 0 {
		return p, nil
	}
	if err := jsonbody.Decode(q.Body, p); err != nil { // a misspelled field would create a webhook that does something else
		return nil, rest.InvalidError(err.Error())
	}
	if p.Cliente != nil && *p.Cliente != q.Cliente {
		return nil, rest.InvalidError(fmt.Sprintf("cliente_id is %s, which does not match X-Cliente-Id", p.Cliente))
	}

	var err error
	if p.burst, err = parseBurst(p.RawBurst); err != nil {
		return nil, err
	}
	var alone account.Webhook
	if p.apply(&alone); alone.NeedsBots() && q.Cliente != 0 && q.missing(q.Cliente)&account.Bots != 0 {
		return nil, errOlderOwner
	}
	return p, q.checkEventScopes(p.Events)
}

// scopeError means that the caller's key lacks a scope that an event needs.
type scopeError struct {
	missing keys.Scopes
	event   string
}

func (e scopeError) Error() string {
	return "API key lacks the scope " + e.missing.String() + ", which is required for " + e.event
}

// checkEventScopes returns an error if the caller's key may not subscribe to the events. Pairing events need the same
// scopes as GET /passkey and GET /qr.
func (q *WebhookRequest) checkEventScopes(events []string) error {
	for _, needs := range []scopeError{{keys.Control, account.EventPasskey}, {keys.Read, account.EventQR}} {
		if slices.Contains(events, needs.event) && !q.HasScope(needs.missing) {
			return needs
		}
	}
	return nil
}

// parseFrom parses the starting point of a new webhook: "now", a time, or an event's sequence number.
// No account has enough events for a sequence number to look like a Unix time.
func parseFrom(raw json.RawMessage) (account.StartPoint, error) {
	from := jsonbody.Literal(raw)
	if jsonbody.IsNull(raw) || from == "now" {
		return account.StartPoint{}, nil
	}
	if at, ok := parse.Time(from); ok {
		return account.StartPoint{Time: at}, nil
	}
	if n, ok := parse.Int(from); ok && n >= 1 && n <= int64(ownership.MaxCliente) { // larger numbers are not exact in JSON
		return account.StartPoint{Sequence: n}, nil
	}
	return account.StartPoint{}, fmt.Errorf(`%w: from must be "now", a time such as 2026-01-04T12:34:56Z, or an event's sequence`,
		account.ErrInvalidWebhook)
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
	from, err := parseFrom(p.From)
	if err != nil {
		return resp, err
	}
	w := newWebhook(q.Cliente)
	if p.Format != nil && *p.Format == account.FormatCloud {
		w = newCallback(q.Cliente)
	}
	p.apply(&w)
	if w, err = q.webhooks.Create(ctx, w, from); err != nil {
		return resp, err
	}
	b := webhookBodyOf(&w)
	b.Secret = w.Secret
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
		page[i] = webhookBodyOf(&webhooks[i])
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

// show responds with a webhook.
func show(w account.Webhook, err error) (call.Response, error) {
	return call.JSON(http.StatusOK, webhookBodyOf(&w)), err
}

// Get handles GET /webhooks/{id}.
func (q *WebhookRequest) Get(ctx context.Context) (call.Response, error) {
	return show(q.webhooks.Get(ctx, q.Cliente, q.id))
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
	return show(q.webhooks.Change(ctx, q.Cliente, q.id, p.apply))
}

// Pause handles POST /webhooks/{id}/pause. It holds back events, or resumes delivery for {"paused":false}.
func (q *WebhookRequest) Pause(ctx context.Context) (resp call.Response, err error) {
	p, err := q.params()
	if err != nil {
		return resp, err
	}
	paused := p.Paused == nil || *p.Paused
	return show(q.webhooks.Change(ctx, q.Cliente, q.id, func(w *account.Webhook) { w.Paused = paused }))
}

// Remove handles DELETE /webhooks/{id}.
func (q *WebhookRequest) Remove(ctx context.Context) (call.Response, error) {
	return call.NoContent, q.webhooks.Delete(ctx, q.Cliente, q.id)
}
