// Package contacts serves the routes about people: lookups and profiles on WhatsApp, the block list, stored contacts, the mapping
// between phone numbers and LIDs, and presence. The rows of the route table are in contacts.go, lids.go and presence.go. person.go
// holds what the group routes share with these.
package contacts

import (
	"context"
	"net/http"
	"slices"

	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// Stores are the parts of the store that this package uses. All fields are nil while the node is starting.
type Stores struct {
	Contacts ContactStore
	LIDs     LIDStore
	Data     DataStore
	Hidden   HiddenChats
}

type handler struct {
	api    *api.Handler
	stores func() Stores
}

// Routes returns the rows of the route table for people.
func Routes(base *api.Handler, stores func() Stores) []call.Action {
	h := &handler{base, stores}
	return slices.Concat(h.presenceRoutes(), h.contactRoutes(), h.lidRoutes())
}

// readStores responds with the result of read, or with 404 if the account doesn't exist.
func (h *handler) readStores(ctx context.Context, req *call.Request, read func(Stores) (any, error)) call.Response {
	stores := h.stores()
	if stores.Contacts == nil {
		return rest.RejectError(h.api.Log, req, rest.ErrStarting)
	}
	known, err := h.api.Exists(ctx, req.Cliente)
	if err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}
	if !known {
		return req.Reject(codes.SessionNotFound)
	}
	body, err := read(stores)
	if err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}
	return call.JSON(http.StatusOK, body)
}
