package outbox

import (
	"context"
	"net/http"
	"regexp"
	"strings"

	"session-manager/node/account"
	"session-manager/node/batches"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// isItemID matches all item IDs. It keeps text that the database can't represent out of queries.
var isItemID = regexp.MustCompile(`^out_[0-9a-z_]{1,60}$`)

const errCursor = rest.InvalidError("cursor must be the next_cursor of a previous response")

// list handles GET /outbox.
func (h *handler) list(ctx context.Context, req *call.Request, stores Stores) call.Response {
	limit, cursor, err := parsePage(req)
	if err != nil {
		return h.reject(req, err)
	}
	filter, err := h.parseFilter(ctx, req, stores)
	if err != nil {
		return h.reject(req, err)
	}

	switch strings.ToLower(req.Arg("format")) {
	case "csv":
		return h.export(ctx, req, stores, filter)
	case "", "json":
		if req.Arg("separator") != "" {
			return h.reject(req, rest.InvalidError("separator works only with format=csv"))
		}
	default:
		return h.reject(req, rest.InvalidError("format must be json or csv"))
	}

	items, next, err := h.readPage(ctx, req, stores, filter, cursor, limit)
	if err != nil {
		return h.reject(req, err)
	}
	return call.JSON(http.StatusOK, struct {
		Items []itemBody `json:"items"`
		Next  *string    `json:"next_cursor"`
	}{items, rest.OrNull(next)})
}

// parsePage parses the limit and the cursor of a list of items or batches.
func parsePage(req *call.Request) (limit int, cursor string, err error) {
	cursor = req.Arg("cursor")
	if cursor != "" && !isItemID.MatchString(cursor) {
		return 0, "", errCursor
	}
	limit, _, err = rest.Page(req, false)
	return limit, cursor, err
}

// readPage returns a page of the items that the caller may see, and the cursor of the next page or "".
func (h *handler) readPage(
	ctx context.Context, req *call.Request, stores Stores, f batches.Filter, cursor string, limit int,
) (page []itemBody, next string, err error) {
	items, next, err := stores.Reports.Items(ctx, req.Cliente, f, cursor, limit)
	if err == nil && len(items) == 0 {
		err = h.checkExists(ctx, req)
	}
	if err != nil {
		return nil, "", err
	}

	page = make([]itemBody, 0, len(items))
	r := h.newRenderer(req, stores)
	for i := range items {
		if !h.isVisible(req, &items[i].OutboxItem) {
			continue
		}
		body, err := r.render(ctx, &items[i])
		if err != nil {
			return nil, "", err
		}
		page = append(page, body)
	}
	return page, next, nil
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

	body, err := h.describe(ctx, req, stores, &item)
	if err != nil {
		return h.reject(req, err)
	}
	return call.JSON(http.StatusOK, body)
}

// visibleItem returns the item in a request's path. For a key that is limited to other chats, the item doesn't exist.
func (h *handler) visibleItem(ctx context.Context, req *call.Request, stores Stores) (account.OutboxItem, error) {
	item, err := stores.Outbox.Item(ctx, req.Cliente, req.Arg("id"))
	if err == nil && !h.isVisible(req, &item) {
		return account.OutboxItem{}, account.ErrNoOutboxItem
	}
	return item, err
}

// isVisible reports whether the caller's key covers an item's chat.
func (h *handler) isVisible(req *call.Request, item *account.OutboxItem) bool {
	if req.Chats == nil {
		return true
	}
	jids, err := h.api.Chat(item.To) // item.Chat is the same for both forms of a number
	return err == nil && req.AllowsChat(jids.JID())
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

	body, err := h.describe(ctx, req, stores, &item)
	h.logIncomplete(req, err)
	return call.JSON(http.StatusOK, body)
}
