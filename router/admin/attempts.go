package admin

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"slices"
	"strconv"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// These arguments tell the owner what the caller's key allows, because the Grant isn't forwarded. The receiving node always replaces them.
const (
	allAccountsArg = "key_covers_all"
	operatorArg    = "key_is_operator"
)

// resultBody is the JSON form of the result of a call to an endpoint.
type resultBody struct {
	OK             bool    `json:"ok"`
	Status         *int    `json:"status"` // null if the endpoint didn't respond
	Message        *string `json:"message"`
	Took           int64   `json:"duration_ms"`
	Response       string  `json:"response,omitempty"`
	ResponseHidden bool    `json:"response_hidden,omitempty"`
}

func resultOf(a *account.WebhookAttempt, isOperator bool) resultBody {
	b := resultBody{OK: a.Reason == "", Message: rest.OrNull(a.Reason), Took: a.Duration.Milliseconds()}
	if a.Status != 0 {
		b.Status = &a.Status
	}

	if a.Response.IsPublic || isOperator {
		b.Response = a.Response.Text
	} else {
		b.ResponseHidden = a.Response.Text != ""
	}
	return b
}

type attemptBody struct {
	Event     string  `json:"event"`
	EventID   string  `json:"event_id"`
	Sequences []int64 `json:"sequences"`
	Try       int     `json:"try"`
	At        string  `json:"at"`
	resultBody
	Retrying bool    `json:"retrying"`
	NextTry  *string `json:"next_try_at"`
}

type attemptsBody struct {
	Attempts []attemptBody     `json:"attempts"`
	Payloads []json.RawMessage `json:"payloads,omitzero"` // only with event_id
}

// forwardAttempts handles GET /webhooks/{id}/attempts on the node that received it.
func (h *Handler) forwardAttempts(_ context.Context, req *call.Request) call.Response {
	switch {
	case req.HasArg("event_id") && req.Arg("event_id") == "":
		return req.Reject(codes.InvalidRequest, "event_id must not be empty")
	case req.HasArg("event_id") && !req.HasScope(keys.Read):
		return req.RejectScope(keys.Read, "API key lacks the scope read, which is required for event_id")
	}

	req.Set(allAccountsArg, strconv.FormatBool(req.Grant == nil || req.Grant.All))
	req.Set(operatorArg, strconv.FormatBool(req.HasScope(keys.Operator)))
	return h.cfg.Forward(req)
}

// listAttempts handles GET /webhooks/{id}/attempts on the account's owner or, if there is none, on the node that would acquire it.
func (h *Handler) listAttempts(ctx context.Context, req *call.Request, _ account.Session) call.Response {
	_, deliveries := h.cfg.Webhooks()
	if deliveries == nil {
		return h.reject(req, rest.ErrStarting)
	}
	attempts, err := deliveries.Attempts(ctx, req.Cliente, req.Arg("id"), req.Arg(allAccountsArg) == "true")
	if err != nil {
		return h.reject(req, err)
	}

	body := attemptsBody{Attempts: []attemptBody{}}
	if id := req.Arg("event_id"); id != "" {
		attempts = slices.DeleteFunc(attempts, func(a account.WebhookAttempt) bool { return a.EventID != id })
		if body.Payloads, err = h.payloads(ctx, req.Cliente, attempts); err != nil {
			return h.reject(req, err)
		}
	}

	for _, a := range attempts {
		body.Attempts = append(body.Attempts, attemptBody{
			Event: a.Event, EventID: a.EventID, Sequences: append([]int64{}, a.Events...), Try: a.Try, At: rest.Time(a.At),
			resultBody: resultOf(&a, req.Arg(operatorArg) == "true"), Retrying: a.Retrying, NextTry: rest.TimeOrNull(a.NextTry),
		})
	}
	return call.JSON(http.StatusOK, body)
}

// payloads returns the payloads of the first attempt's events that are still stored, in order.
func (h *Handler) payloads(ctx context.Context, c ownership.Cliente, attempts []account.WebhookAttempt) ([]json.RawMessage, error) {
	payloads := []json.RawMessage{}
	if len(attempts) == 0 || len(attempts[0].Events) == 0 {
		return payloads, nil
	}

	events, err := h.cfg.Events().EventsAt(ctx, c, attempts[0].Events)
	slices.SortFunc(events, func(a, b account.Event) int { return cmp.Compare(a.Sequence, b.Sequence) })
	for _, e := range events {
		payloads = append(payloads, e.Payload)
	}
	return payloads, err
}
