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

// Sends reports the delivery state of sent messages.
type Sends interface {
	// DeliveryState returns a message's delivery state and when it was reached. ok is false if the message is not in the log.
	DeliveryState(ctx context.Context, c ownership.Cliente, messageID string) (ack account.Ack, at time.Time, ok bool, err error)
}

// sentStates are the API's names for delivery states.
var sentStates = map[account.Ack]string{
	account.AckError: "failed", account.AckPending: "pending", account.AckServer: "sent", account.AckDevice: "delivered",
	account.AckRead: "read", account.AckPlayed: "played",
}

// Sent handles GET /sends/{id}, which returns a message's delivery state.
func (h *Handler) Sent(ctx context.Context, req *call.Request) call.Response {
	log := h.Sends()
	if log == nil {
		return rest.RejectError(h.Log, req, rest.ErrStarting)
	}
	id := req.Arg("id")
	ack, at, known, err := log.DeliveryState(ctx, req.Cliente, id)
	if known && err == nil && req.Chats != nil {
		var allowed []string
		allowed, err = h.AllowedChatsOf(ctx, req, id)
		known = len(allowed) > 0
	}
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	body := struct {
		MessageID string  `json:"message_id"`
		State     string  `json:"state"`
		At        *string `json:"at"` // when the state was reached; null if unknown
	}{MessageID: id, State: "unknown"}
	if known {
		body.State, body.At = sentStates[ack], new(rest.Time(at))
	}
	return call.JSON(http.StatusOK, body)
}
