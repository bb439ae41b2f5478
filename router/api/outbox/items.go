package outbox

import (
	"cmp"
	"context"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// isItemID matches all item IDs. It keeps text that the database can't represent out of queries.
var isItemID = regexp.MustCompile(`^out_[0-9a-z_]{1,60}$`)

const errCursor = rest.InvalidError("cursor must be the next_cursor of a previous response")

// list handles GET /outbox.
func (h *handler) list(ctx context.Context, req *call.Request, stores Stores) call.Response {
	states, statesErr := parseStates(req)
	filter := account.OutboxFilter{States: states, Tag: req.Arg("tag")}
	after := req.Arg("cursor")
	limit, _, err := rest.Page(req, false)

	switch {
	case err != nil, statesErr != nil:
		return h.reject(req, cmp.Or(err, statesErr))
	case !isTag(filter.Tag):
		return h.reject(req, rest.InvalidError(invalidTag))
	case after != "" && !isItemID.MatchString(after):
		return h.reject(req, errCursor)
	}
	items, err := stores.Outbox.Items(ctx, req.Cliente, filter, after, limit+1) // the extra item shows whether there is another page
	if err == nil && len(items) == 0 {
		err = h.checkExists(ctx, req)
	}
	if err != nil {
		return h.reject(req, err)
	}
	page := struct {
		Items []itemBody `json:"items"`
		Next  *string    `json:"next_cursor"`
	}{Items: make([]itemBody, min(limit, len(items)))}
	if len(items) > limit {
		page.Next = &items[limit-1].ID
	}
	r := h.newRenderer(req, stores)
	for i := range page.Items {
		if page.Items[i], err = r.render(ctx, &items[i]); err != nil {
			return h.reject(req, err)
		}
	}
	return call.JSON(http.StatusOK, page)
}

// parseStates parses the query parameter state.
func parseStates(req *call.Request) (states []account.OutboxState, err error) {
	for _, name := range rest.ListArg(req, "state") {
		state := account.OutboxState(strings.Replace(strings.ToLower(name), "cancelled", "canceled", 1))
		if !slices.Contains(account.OutboxStates, state) {
			return nil, rest.InvalidError("state must be queued, sending, sent, failed, expired or canceled")
		}
		states = append(states, state)
	}
	return states, nil
}

// checkExists returns account.ErrNoAccount if the request's account doesn't exist.
func (h *handler) checkExists(ctx context.Context, req *call.Request) error {
	known, err := h.api.Exists(ctx, req.Cliente)
	if err == nil && !known {
		return account.ErrNoAccount
	}
	return err
}

// show handles GET /outbox/{id}.
func (h *handler) show(ctx context.Context, req *call.Request, stores Stores) call.Response {
	if !isItemID.MatchString(req.Arg("id")) {
		return h.reject(req, account.ErrNoOutboxItem)
	}
	item, err := h.visibleItem(ctx, req, stores)
	if err != nil {
		return h.reject(req, err)
	}
	return h.respond(ctx, req, stores, &item)
}

// visibleItem returns the item in a request's path. For a key that is limited to other chats, the item doesn't exist.
func (h *handler) visibleItem(ctx context.Context, req *call.Request, stores Stores) (account.OutboxItem, error) {
	item, err := stores.Outbox.Item(ctx, req.Cliente, req.Arg("id"))
	if err != nil || req.Chats == nil {
		return item, err
	}
	if jids, err := h.api.Chat(item.To); err != nil || !req.AllowsChat(jids[0]) { // item.Chat is the same for both forms of a number
		return account.OutboxItem{}, account.ErrNoOutboxItem
	}
	return item, nil
}

// cancel handles DELETE /outbox/{id}.
func (h *handler) cancel(ctx context.Context, req *call.Request, stores Stores) call.Response {
	if !isItemID.MatchString(req.Arg("id")) {
		return h.reject(req, account.ErrNoOutboxItem)
	}
	if req.Chats != nil {
		if _, err := h.visibleItem(ctx, req, stores); err != nil {
			return h.reject(req, err)
		}
	}
	item, err := stores.Outbox.Cancel(ctx, req.Cliente, req.Arg("id"))
	if err != nil {
		return h.rejectWrite(req, err, "repeat the request")
	}
	return h.respond(ctx, req, stores, &item) // the item is finished, so rendering it reads nothing and can't fail
}

// respond responds with an item.
func (h *handler) respond(ctx context.Context, req *call.Request, stores Stores, item *account.OutboxItem) call.Response {
	body, err := h.newRenderer(req, stores).render(ctx, item)
	if err != nil {
		return h.reject(req, err)
	}
	return call.JSON(http.StatusOK, body)
}

// cancelTag handles DELETE /outbox.
func (h *handler) cancelTag(ctx context.Context, req *call.Request, stores Stores) call.Response {
	tag := req.Arg("tag")
	switch {
	case tag == "":
		return h.reject(req, rest.InvalidError("Exactly one tag is required; to cancel a single item, use DELETE /outbox/{id}"))
	case !isTag(tag):
		return h.reject(req, rest.InvalidError(invalidTag))
	}
	canceled, err := stores.Outbox.CancelTag(ctx, req.Cliente, tag)
	if err != nil {
		return h.rejectWrite(req, err, "repeat the request")
	}
	if canceled == 0 {
		if err := h.checkExists(ctx, req); err != nil {
			return h.reject(req, err)
		}
	}
	return call.JSON(http.StatusOK, struct {
		Canceled int `json:"canceled"`
	}{canceled})
}
