package contacts

import (
	"context"
	"regexp"
	"strings"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *handler) lidRoutes() []call.Action {
	return []call.Action{
		{Name: "people", Route: "GET /lids", Scope: keys.Read, Query: "phone limit cursor", Local: h.LIDs},
		{Name: "people", Route: "GET /lids/{lid}", Scope: keys.Read, Local: h.LID},
	}
}

// LIDStore holds an account's mapping between phone numbers and LIDs.
type LIDStore interface {
	// Pair returns the first person with one of these JIDs, if the account knows both addresses.
	Pair(ctx context.Context, c ownership.Cliente, names address.Chat) (p address.Person, ok bool, err error)
	// Pairs returns a page of mappings. from is "" for the first page, and otherwise the previous page's next.
	Pairs(ctx context.Context, c ownership.Cliente, from string, limit int) (list []address.Person, next string, err error)
}

// pairBody is the JSON form of a mapping.
type pairBody struct {
	LID   *string `json:"lid"`
	Phone *string `json:"phone"`
}

func pairOf(p address.Person) pairBody { return pairBody{rest.OrNull(p.LID), rest.OrNull(p.Phone)} }

// isPairCursor matches the cursors of LIDStore.Pairs.
var isPairCursor = regexp.MustCompile(`^([lp][0-9]{1,20})?$`)

// LIDs handles GET /lids. With the phone parameter, it returns a single mapping.
func (h *handler) LIDs(ctx context.Context, req *call.Request) call.Response {
	if req.HasArg("phone") {
		names, err := h.api.Chat(req.Arg("phone"))
		if err != nil || !address.IsPhone(names[0]) {
			return req.Reject(codes.InvalidRecipient, "phone must be a number with its country code")
		}
		phone, _, _ := strings.Cut(names[0], "@")
		return h.pair(ctx, req, names, address.Person{Phone: phone})
	}
	limit, _, err := rest.Page(req, false)
	if err != nil {
		return rest.RejectError(h.api.Log, req, err)
	}
	if !isPairCursor.MatchString(req.Arg("cursor")) {
		return rest.RejectError(h.api.Log, req, rest.InvalidError("cursor must be the next_cursor of a previous response"))
	}
	return h.readStores(ctx, req, func(stores Stores) (any, error) {
		list, next, err := stores.LIDs.Pairs(ctx, req.Cliente, req.Arg("cursor"), limit)
		body := struct {
			LIDs []pairBody `json:"lids"`
			Next *string    `json:"next_cursor"`
		}{make([]pairBody, len(list)), rest.OrNull(next)}
		for i, p := range list {
			body.LIDs[i] = pairOf(p)
		}
		return body, err
	})
}

// LID handles GET /lids/{lid}.
func (h *handler) LID(ctx context.Context, req *call.Request) call.Response {
	lid := req.Arg("lid")
	if !strings.Contains(lid, "@") {
		lid += address.LIDSuffix
	}
	names, err := h.api.Chat(lid) // Chat ignores the case of the server part
	if err != nil || !address.IsLID(names[0]) {
		return req.Reject(codes.InvalidRecipient, "The path must end with a LID, such as /lids/123456789012345")
	}
	return h.pair(ctx, req, names, address.Person{LID: names[0]})
}

// pair responds with a person's mapping, or with fallback if the account doesn't know the other address.
func (h *handler) pair(ctx context.Context, req *call.Request, names address.Chat, fallback address.Person) call.Response {
	return h.readStores(ctx, req, func(stores Stores) (any, error) {
		p, ok, err := stores.LIDs.Pair(ctx, req.Cliente, names)
		if !ok {
			p = fallback
		}
		return pairOf(p), err
	})
}
