package chatstate

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/api/contacts"
	"session-manager/router/call"
)

// maxContactName limits a saved name, in characters.
const maxContactName = 100

// SaveContact handles PUT /contacts/{number}.
func (h *handler) SaveContact(ctx context.Context, req *call.Request, s account.Session) call.Response {
	r := api.ReadFields(req, "name")
	name := r.Name(maxContactName)
	if name == nil {
		r.Fail("name is required")
	}
	if r.Problem != "" {
		return req.Reject(codes.InvalidRequest, r.Problem)
	}
	save := account.SaveContact{Who: req.Arg("number"), Name: *name}
	if resp, ok := h.api.Do(ctx, req, s, &save); !ok {
		return resp
	}
	return call.JSON(http.StatusOK, struct {
		contacts.Person
		Name string `json:"name"`
	}{contacts.PersonOf(save.Person), save.Name})
}
