package api

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// Sends reports the delivery state of sent messages.
type Sends interface {
	// DeliveryState returns a message's delivery state and when it was reached. ok is false if the message is not in the log.
	DeliveryState(ctx context.Context, c ownership.Cliente, messageID string) (ack account.Ack, at time.Time, ok bool, err error)
	// DeliveryTimes returns when a message reached each state that is in the log.
	DeliveryTimes(ctx context.Context, c ownership.Cliente, messageID string) (map[account.Ack]time.Time, error)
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
	wantsTimes, err := rest.BoolArg(req, "times")
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}

	id := req.Arg("id")
	ack, at, known, err := log.DeliveryState(ctx, req.Cliente, id)
	if known && err == nil && req.Chats != nil {
		known, err = h.isSentToAllowedChat(ctx, req, id)
	}
	var times map[account.Ack]time.Time
	if known && err == nil && wantsTimes {
		times, err = log.DeliveryTimes(ctx, req.Cliente, id)
	}
	var rejection *account.Rejection
	if known && err == nil && ack == account.AckError {
		rejection, err = h.ChatLog().Rejection(ctx, req.Cliente, id)
	}
	if err != nil {
		return rest.RejectError(h.Log, req, err)
	}

	body := struct {
		MessageID string  `json:"message_id"`
		State     string  `json:"state"`
		At        *string `json:"at"` // when the state was reached; null if unknown

		Error *account.Rejection `json:"error,omitempty"`
		Times map[string]string  `json:"times,omitempty"`
	}{MessageID: id, State: "unknown", Error: rejection, Times: make(map[string]string)}
	for level, at := range times {
		body.Times[sentStates[level]] = rest.Time(at)
	}
	if known {
		body.State, body.At = sentStates[ack], new(rest.Time(at))
	}
	return call.JSON(http.StatusOK, body)
}

// isSentToAllowedChat reports whether the account has sent a message with this ID to one of the caller's chats. A received message doesn't
// count, because its sender chose the ID.
func (h *Handler) isSentToAllowedChat(ctx context.Context, req *call.Request, id string) (bool, error) {
	log, err := h.currentChatLog(ctx, req)
	if err != nil {
		return false, err
	}
	text, err := chats.Reader{Log: log}.Message(ctx, req.Cliente, id, nil) // the account's own message comes first
	var m struct {
		Chat   string `json:"chat"`
		FromMe bool   `json:"from_me"`
	}
	return json.Unmarshal(text, &m) == nil && m.FromMe && req.AllowsChat(m.Chat), err
}
