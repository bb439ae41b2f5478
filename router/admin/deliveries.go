package admin

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// Rotate handles POST /webhooks/{id}/rotate-secret.
func (q *WebhookRequest) Rotate(ctx context.Context) (resp call.Response, err error) {
	w, err := q.deliveries.Rotate(ctx, q.Cliente, q.id)
	if err != nil {
		return resp, err
	}
	b := webhookBodyOf(&w)
	b.Secret = w.Secret
	return call.JSON(http.StatusOK, struct {
		webhookBody
		FormerEnds string `json:"former_secret_ends"` // until then, deliveries are signed with both secrets
	}{b, rest.Time(w.PreviousSecretExpires)}), nil
}

// Test handles POST /webhooks/{id}/test.
func (q *WebhookRequest) Test(ctx context.Context) (resp call.Response, err error) {
	phone := ""
	if q.Cliente != 0 {
		if phone, err = q.phone(ctx, q.Cliente); err != nil {
			return resp, err
		}
	}
	attempt, err := q.deliveries.Test(ctx, q.Cliente, q.id, phone)
	if err != nil {
		return resp, err
	}
	return call.JSON(http.StatusOK, struct {
		resultBody
		Node string `json:"node,omitempty"`
	}{resultOf(attempt, q.HasScope(keys.Operator)), attempt.Node}), nil
}

// Redrive handles POST /webhooks/{id}/redrive.
func (q *WebhookRequest) Redrive(ctx context.Context) (resp call.Response, err error) {
	if q.HasArg("event_id") && q.Arg("event_id") == "" {
		return resp, rest.InvalidError("event_id must not be empty")
	}

	n, err := q.deliveries.Redrive(ctx, q.Cliente, q.id, q.Arg("event_id"))
	return call.JSON(http.StatusOK, struct {
		Redriven int `json:"redriven"`
	}{n}), err
}

// deliveryBody is the JSON form of a dead letter.
type deliveryBody struct {
	EventID  string `json:"event_id"`
	Cliente  int64  `json:"cliente_id"`
	Sequence int64  `json:"sequence"`
	State    string `json:"state"`
	Tries    int    `json:"tries"`
	Status   *int   `json:"status"` // of the last attempt; null if there was no response
	Reason   string `json:"reason"`
	At       string `json:"at"`

	Event   string      `json:"event,omitempty"`
	Subject subjectBody `json:"subject,omitzero"`
}

// subjectBody says whom and which message an event is about.
type subjectBody struct {
	Chat      string `json:"chat"`
	Phone     string `json:"phone,omitempty"`
	Name      string `json:"name,omitempty"`
	MessageID string `json:"message_id,omitempty"`
}

// subjectOf returns the subject of a delivery's first event. It is zero if the event has no chat, or the caller may not read it.
func (q *WebhookRequest) subjectOf(ctx context.Context, d *account.Delivery) (subjectBody, error) {
	if q.log == nil || !q.HasScope(keys.Read) {
		return subjectBody{}, nil
	}
	events, err := q.log.EventsAt(ctx, ownership.Cliente(d.Cliente), d.Events[:1])
	if err != nil || len(events) == 0 {
		return subjectBody{}, err
	}

	var p struct {
		ID, Chat, Phone, Name string
		FromMe                bool                `json:"from_me"`
		RefersTo              struct{ ID string } `json:"refers_to"`
	}
	_ = json.Unmarshal(events[0].Payload, &p) // other events may use these names for other types
	if p.Chat == "" {
		return subjectBody{}, nil
	}

	s := subjectBody{Chat: p.Chat, Phone: p.Phone, MessageID: p.RefersTo.ID}
	if !p.FromMe {
		s.Name = p.Name
	}
	if s.MessageID == "" && strings.HasPrefix(events[0].Name, account.EventMessage) {
		s.MessageID = p.ID
	}
	return s, nil
}

// Deliveries handles GET /webhooks/{id}/deliveries, which lists dead letters.
func (q *WebhookRequest) Deliveries(ctx context.Context) (resp call.Response, err error) {
	if slices.ContainsFunc(rest.ListArg(q.Request, "state"), func(state string) bool { return !strings.EqualFold(state, "dead") }) {
		return resp, fmt.Errorf("%w: state must be dead", account.ErrInvalidWebhook)
	}
	limit, before, err := q.page()
	if err != nil {
		return resp, err
	}
	letters, err := q.deliveries.DeadLetters(ctx, q.Cliente, q.id, before, limit)
	if err != nil {
		return resp, err
	}
	page, next := make([]deliveryBody, len(letters)), (*string)(nil)
	for i, l := range letters {
		subject, err := q.subjectOf(ctx, &l)
		if err != nil {
			return resp, err
		}
		page[i] = deliveryBody{l.EventID, l.Cliente, l.Sequence(), "dead", l.Tries, nil, l.Reason, rest.Time(l.At), l.Event, subject}
		if l.Status != 0 {
			page[i].Status = &l.Status
		}
	}
	if len(letters) == limit {
		cursor := strconv.FormatInt(letters[limit-1].Number, 10)
		next = &cursor
	}
	return call.JSON(http.StatusOK, struct {
		Deliveries []deliveryBody `json:"deliveries"`
		Next       *string        `json:"next_cursor"`
	}{page, next}), nil
}
