package admin

import (
	"session-manager/node/account"
	"session-manager/router/internal/rest"
)

// webhookHealth shows how the deliveries of a webhook are going.
type webhookHealth struct {
	FailingSince *string `json:"failing_since"` // null if the endpoint accepted the last event
	LastAnswer   *string `json:"last_answer"`   // description of the last failure
	Waiting      int     `json:"waiting"`       // undelivered events
	Suspended    bool    `json:"suspended,omitempty"`
	undeliveredBody
}

// undeliveredBody is the JSON form of account.Undelivered.
type undeliveredBody struct {
	Dead        int         `json:"dead"`
	Retrying    int         `json:"retrying"`
	Expired     int64       `json:"expired"`
	ExpiredAt   *string     `json:"last_expired_at,omitempty"`
	LastFailure failureBody `json:"last_failure,omitzero"`
	Held        []int64     `json:"held_clientes,omitempty"`
}

type failureBody struct {
	Cliente int64  `json:"cliente_id"`
	Event   string `json:"event"`
	Reason  string `json:"reason"`
}

func undeliveredOf(u account.Undelivered) undeliveredBody {
	return undeliveredBody{u.Dead, u.Retrying, u.Expired, rest.TimeOrNull(u.ExpiredAt), failureBody(u.LastFailure), u.Held.Accounts}
}

func healthOf(w *account.Webhook) webhookHealth {
	h := webhookHealth{Waiting: w.Waiting, Suspended: w.Suspended, undeliveredBody: undeliveredOf(w.Undelivered)}
	if !w.FailingSince.IsZero() {
		since := rest.Time(w.FailingSince)
		h.FailingSince, h.LastAnswer = &since, &w.LastError
	}
	return h
}
