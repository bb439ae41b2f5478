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
	Dead         int     `json:"dead"`          // dead letters
}

func healthOf(w *account.Webhook) webhookHealth {
	h := webhookHealth{Waiting: w.Waiting, Dead: w.Dead}
	if !w.FailingSince.IsZero() {
		since := rest.Time(w.FailingSince)
		h.FailingSince, h.LastAnswer = &since, &w.LastError
	}
	return h
}
