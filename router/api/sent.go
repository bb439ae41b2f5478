package api

import (
	"context"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// Sends know how far messages have got.
type Sends interface {
	// Sent returns how far a message has got, and since when; ok is false where the log does not have it.
	Sent(ctx context.Context, c ownership.Cliente, messageID string) (ack account.Ack, at time.Time, ok bool, err error)
}

// sentStates are the words for how far a message has got.
var sentStates = map[account.Ack]string{
	account.AckError: "failed", account.AckPending: "pending", account.AckServer: "sent", account.AckDevice: "delivered",
	account.AckRead: "read", account.AckPlayed: "played",
}

// Sent answers GET /sends/{id}: how far a message has got.
func (h *Handler) Sent(ctx context.Context, q *call.Call) call.Answer {
	log := h.Sends()
	if log == nil {
		return rest.RefuseError(h.Log, q, rest.ErrStarting)
	}
	id := q.Arg("id")
	ack, at, known, err := log.Sent(ctx, q.Cliente, id)
	if err != nil {
		return rest.RefuseError(h.Log, q, err)
	}
	body := struct {
		MessageID string  `json:"message_id"`
		State     string  `json:"state"`
		At        *string `json:"at"` // since when; null where it is unknown
	}{MessageID: id, State: "unknown"}
	if known {
		body.State, body.At = sentStates[ack], new(rest.Time(at))
	}
	return call.JSON(http.StatusOK, body)
}
