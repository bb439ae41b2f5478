package admin

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"

	"encoding/json"

	"session-manager/node/account"
	"session-manager/node/lib/parse"
	"session-manager/node/ownership"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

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

	Groups          *string         `json:"groups"`
	UnlessBotPaused *bool           `json:"unless_bot_paused"`
	RawBurst        json.RawMessage `json:"burst"` // null removes it, so it differs from an absent field
	burst           *account.Burst  // RawBurst, decoded

	RawHistory json.RawMessage `json:"history"` // null restores the default
	history    *bool           // RawHistory, decoded

	RawChatwoot json.RawMessage `json:"chatwoot"`
	chatwoot    *chatwootParams // RawChatwoot, decoded

	RawS3 json.RawMessage `json:"s3"`
	s3    s3Params        // RawS3, decoded

	grant *keys.Grant // the caller's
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

	var fields struct {
		Quiet *int `json:"quiet_seconds"`
		Max   *int `json:"max_seconds"`
	}
	if err := jsonbody.Decode(raw, &fields); err != nil {
		return nil, rest.InvalidError(`burst must be null or an object such as {"quiet_seconds":3,"max_seconds":20}: ` + err.Error())
	}

	quiet := *cmp.Or(fields.Quiet, new(defaultQuietSeconds))
	longest := *cmp.Or(fields.Max, new(max(quiet, defaultMaxSeconds)))
	if quiet == 0 { // the webhook's validation would take two zeros for no bursts
		return nil, fmt.Errorf("%w: burst.quiet_seconds must be at least 1", account.ErrInvalidWebhook)
	}
	return &account.Burst{QuietSeconds: quiet, MaxSeconds: longest}, nil
}

// apply copies the fields that are set to w.
func (p *webhookParams) apply(w *account.Webhook) {
	p.applyS3(w)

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
	if p.RawHistory != nil {
		w.History = p.history
	}
	if p.Groups != nil {
		w.Groups = *p.Groups
	}
	if w.Groups == "all" { // the default isn't stored, so it needs no version check
		w.Groups = ""
	}
	if p.UnlessBotPaused != nil {
		w.UnlessBotPaused = *p.UnlessBotPaused
	}
	p.applyChatwoot(w, oldURL)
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
	p := &webhookParams{grant: q.Grant}
	if len(bytes.TrimSpace(q.Body)) == 0 {
		return p, nil
	}
	if err := jsonbody.Decode(q.Body, p); err != nil { // a misspelled field would create a webhook that does something else
		return nil, rest.InvalidError(err.Error())
	}
	if p.Cliente != nil && *p.Cliente != q.Cliente {
		return nil, rest.InvalidError(fmt.Sprintf("cliente_id is %s, which does not match X-Cliente-Id", p.Cliente))
	}

	if p.RawHistory != nil && !jsonbody.Unmarshal(p.RawHistory, &p.history) {
		return nil, rest.InvalidError("history must be true, false or null")
	}

	var err error
	if p.burst, err = parseBurst(p.RawBurst); err != nil {
		return nil, err
	}
	if p.chatwoot, err = parseChatwoot(p.RawChatwoot); err != nil {
		return nil, err
	}
	if p.s3, err = parseS3(p.RawS3); err != nil {
		return nil, err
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
