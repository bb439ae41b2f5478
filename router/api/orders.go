package api

import (
	"context"
	"encoding/json"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// readOrderNumber is the wire number of an action that only nodes request.
const readOrderNumber = 100

func (h *Handler) orderRoutes() []call.Action {
	return []call.Action{
		{Name: "order", Route: "GET /messages/{id}/order", Scope: keys.Read, Query: "chat", Flags: call.Slow, Local: h.Order},
		{Name: "order", Number: readOrderNumber, Flags: call.Slow | call.MustExist, Owner: h.readOrder},
	}
}

// Order handles GET /messages/{id}/order. It finds the message as GET /messages/{id} does, which keeps to the caller's chats, and then has
// the account's owner ask WhatsApp.
func (h *Handler) Order(ctx context.Context, req *call.Request) call.Response {
	found := h.Message(ctx, req)
	if found.Status != http.StatusOK {
		return found
	}

	var message struct {
		account.ReadOrder
		Type    string `json:"type"`
		Revoked any    `json:"revoked"`
	}
	switch err := json.Unmarshal(found.Body, &message); {
	case err != nil:
		return req.Reject(codes.InternalError, err.Error())
	case message.Revoked != nil:
		return req.Reject(codes.MessageDeleted)
	case message.Type != "order":
		return req.Reject(codes.NotAnOrder)
	}

	forwarded := *req
	forwarded.Action = h.ActionByNumber(readOrderNumber)
	forwarded.Args = nil
	forwarded.Body, _ = json.Marshal(message.ReadOrder) // strings always encode
	return h.Forward(&forwarded)
}

// readOrder runs on the owner and asks WhatsApp for the items of a cart.
func (h *Handler) readOrder(ctx context.Context, req *call.Request, s account.Session) call.Response {
	var c account.ReadOrder
	if err := json.Unmarshal(req.Body, &c); err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}

	if resp, ok := h.Do(ctx, req, s, &c); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, c.Order)
}
