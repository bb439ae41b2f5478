package admin

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"time"

	"session-manager/node/account"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

func (q *WebhookCall) Rotate(ctx context.Context) (a call.Answer, err error) {
	w, err := q.fates.Rotate(ctx, q.Cliente, q.id)
	if err != nil {
		return a, err
	}
	b := showWebhook(&w)
	b.Secret = w.Secret
	return call.JSON(http.StatusOK, struct {
		webhookBody
		FormerEnds string `json:"former_secret_ends"` // until then, calls are signed with both
	}{b, rest.Time(w.FormerEnds)}), nil
}

func (q *WebhookCall) Test(ctx context.Context) (a call.Answer, err error) {
	phone := ""
	if q.Cliente != 0 {
		if phone, err = q.phone(ctx, q.Cliente); err != nil {
			return a, err
		}
	}
	begun := time.Now()
	status, reason, err := q.fates.Test(ctx, q.Cliente, q.id, phone)
	if err != nil {
		return a, err
	}
	body := struct {
		OK      bool    `json:"ok"`
		Status  *int    `json:"status"` // of the answer; null: none came
		Message *string `json:"message"`
		Took    int64   `json:"duration_ms"`
	}{OK: reason == "", Took: time.Since(begun).Milliseconds()}
	if status != 0 {
		body.Status = &status
	}
	if reason != "" {
		body.Message = &reason
	}
	return call.JSON(http.StatusOK, body), nil
}

func (q *WebhookCall) Redrive(ctx context.Context) (a call.Answer, err error) {
	n, err := q.fates.Redrive(ctx, q.Cliente, q.id)
	return call.JSON(http.StatusOK, struct {
		Redriven int `json:"redriven"`
	}{n}), err
}

// deliveryBody is a dead letter as callers see it.
type deliveryBody struct {
	EventID  string `json:"event_id"`
	Cliente  int64  `json:"cliente_id"`
	Sequence int64  `json:"sequence"`
	State    string `json:"state"`
	Tries    int    `json:"tries"`
	Status   *int   `json:"status"` // of the last answer; null: none came
	Reason   string `json:"reason"`
	At       string `json:"at"`
}

func (q *WebhookCall) Deliveries(ctx context.Context) (a call.Answer, err error) {
	if state := q.Arg("state"); state != "" && state != "dead" {
		return a, fmt.Errorf("%w: state must be dead", account.ErrInvalidWebhook)
	}
	limit, before, err := q.page()
	if err != nil {
		return a, err
	}
	letters, err := q.fates.DeadLetters(ctx, q.Cliente, q.id, before, limit)
	if err != nil {
		return a, err
	}
	shown, next := make([]deliveryBody, len(letters)), (*string)(nil)
	for i, l := range letters {
		shown[i] = deliveryBody{l.EventID, l.Cliente, l.Sequence, "dead", l.Tries, nil, l.Reason, rest.Time(l.At)}
		if l.Status != 0 {
			shown[i].Status = &l.Status
		}
	}
	if len(letters) == limit {
		cursor := strconv.FormatInt(letters[limit-1].Number, 10)
		next = &cursor
	}
	return call.JSON(http.StatusOK, struct {
		Deliveries []deliveryBody `json:"deliveries"`
		Next       *string        `json:"next_cursor"`
	}{shown, next}), nil
}
