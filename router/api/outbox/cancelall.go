package outbox

import (
	"context"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// cancelAll handles DELETE /outbox.
func (h *handler) cancelAll(ctx context.Context, req *call.Request, stores Stores) call.Response {
	if req.Arg("tag") == "" && (req.HasArg("tag") || !req.HasArg("to")) {
		return h.reject(req, rest.InvalidError("Exactly one tag is required, or a recipient in to; to cancel one item, use DELETE /outbox/{id}"))
	}
	filter, err := h.parseFilter(ctx, req, stores)
	if err != nil {
		return h.reject(req, err)
	}
	unresolved, err := stores.Addresses.MayBeHidden(ctx, req.Cliente, []address.Chat{filter.Chats})
	if err != nil {
		return h.reject(req, err)
	}

	// Items to the known addresses are canceled first, so that none leaves during a lookup.
	canceled, err := stores.Outbox.CancelAll(ctx, req.Cliente, filter.OutboxFilter)
	if err == nil && unresolved && h.api.Forward(req).Status == http.StatusNoContent {
		var more int
		more, err = h.cancelIdentified(ctx, req, stores, filter.OutboxFilter)
		canceled += more
		unresolved = false
	}
	if err != nil {
		return h.rejectWrite(req, err, "repeat the request")
	}

	if canceled == 0 && !unresolved {
		if err := h.checkExists(ctx, req); err != nil {
			return h.reject(req, err)
		}
	}

	resp := call.JSON(http.StatusOK, struct {
		Canceled int `json:"canceled"`
	}{canceled})
	if chat := address.Chat(filter.Chats); len(chat.LIDs()) > 0 && len(chat.Phones()) == 0 {
		resp.Reason = "NUMBER_NOT_RESOLVED: this person hides their number, so items that were queued for the number are not affected"
	}
	return api.WarnIfUnresolved(resp, unresolved)
}

// identifyRecipient is the owner's part of DELETE /outbox. It responds with 204 once the store has the recipient's LID, if there is one.
func identifyRecipient(ctx context.Context, req *call.Request, s account.Session) call.Response {
	identify := account.IdentifyPerson{Who: req.Arg("to")}
	if err := s.Do(ctx, &identify); err != nil {
		return api.RejectError(req, err)
	}
	if identify.Unresolved {
		return api.RejectError(req, account.ErrNoResponse)
	}
	return call.NoContent
}

// cancelIdentified cancels the items to the addresses that identifyRecipient has found.
func (h *handler) cancelIdentified(ctx context.Context, req *call.Request, stores Stores, f account.OutboxFilter) (_ int, err error) {
	if f.Chats, err = stores.allAddresses(ctx, req.Cliente, f.Chats); err != nil {
		return 0, err
	}
	return stores.Outbox.CancelAll(ctx, req.Cliente, f)
}
