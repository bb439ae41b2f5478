package contacts

import (
	"context"
	"encoding/json"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// DataStore holds what accounts have stored about people.
type DataStore interface {
	// PersonData returns a page of what the erasure of a person would delete. next is the cursor of the next page, or "" at the end.
	PersonData(
		ctx context.Context, c ownership.Cliente, jids address.Chat, cursor string, limit int,
	) (page []json.RawMessage, next string, err error)
}

// HiddenChats knows the chats in which people hide their number.
type HiddenChats interface {
	// MayBeHidden reports whether such a chat may be with one of these people.
	MayBeHidden(ctx context.Context, c ownership.Cliente, people []address.Chat) (bool, error)
}

// PersonData handles GET /contacts/{number}/data. It needs no session.
func (h *handler) PersonData(ctx context.Context, req *call.Request) call.Response {
	if !req.HasScope(keys.Read) {
		return req.RejectScope(keys.Read, "API key lacks the scope read, which is required for a person's data")
	}
	jids, err := h.api.Chat(req.Arg("number"))
	if err != nil || !address.IsPhone(jids.JID()) && !address.IsLID(jids.JID()) {
		return req.Reject(codes.InvalidRecipient, "The path must have a phone number with its country code, or a person's JID")
	}
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}

	var unresolved bool
	resp := h.readStores(ctx, req, func(stores Stores) (any, error) {
		records, next, err := stores.Data.PersonData(ctx, req.Cliente, jids, req.Arg("cursor"), limit)
		if err != nil {
			return nil, err
		}

		unresolved, err = stores.Hidden.MayBeHidden(ctx, req.Cliente, []address.Chat{jids})
		return struct {
			Records []json.RawMessage `json:"records"`
			Next    *string           `json:"next_cursor"`
		}{records, rest.OrNull(next)}, err
	})
	return api.WarnIfUnresolved(resp, unresolved)
}
