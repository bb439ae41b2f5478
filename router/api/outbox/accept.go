package outbox

import (
	"context"
	"errors"
	"net/http"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
)

// accept handles POST /outbox.
func (h *handler) accept(ctx context.Context, req *call.Request, stores Stores) call.Response {
	return h.api.WithAutoType(ctx, req, func(req *call.Request) call.Response { return h.parseAndAdd(ctx, req, stores) })
}

func (h *handler) parseAndAdd(ctx context.Context, req *call.Request, stores Stores) call.Response {
	r, ignored, rejected := parseRequest(req)
	if rejected.Status != 0 {
		return rejected
	}
	resp := h.add(ctx, req, stores, &r)
	resp.Ignore(ignored)
	return resp
}

// add validates a request and stores its item.
func (h *handler) add(ctx context.Context, req *call.Request, stores Stores, r *account.OutboxRequest) call.Response {
	if address.IsChannel(r.Message.To) {
		return req.Reject(codes.InvalidRecipient, "The outbox can't post to a channel; use POST /send")
	}
	jids, err := h.api.Chat(r.Message.To)
	if err != nil {
		return api.RejectError(req, err)
	}
	if reason := req.Arg(call.Rejection); reason != "" {
		return h.rejectUnlessRetry(ctx, req, stores, r, req.Reject(codes.InvalidRequest, reason))
	}
	if uploadedSize(&r.Message) > 0 {
		holder := req.Holder()
		if h.uploads.Acquire(ctx, holder, 1) != nil {
			return req.Reject(codes.MediaBusy)
		}
		defer h.uploads.Release(holder, 1)
	}
	if rejected := h.check(ctx, req, r); rejected.Status != 0 {
		return h.rejectUnlessRetry(ctx, req, stores, r, rejected)
	}
	if jids, err = stores.Prepare(ctx, h.api, req.Cliente, r, jids); err != nil {
		return h.reject(req, err)
	}
	if blocked, err := stores.isBlockedByOptOut(ctx, req.Cliente, r, jids); err != nil {
		return h.reject(req, err)
	} else if blocked {
		return h.rejectUnlessRetry(ctx, req, stores, r, req.Reject(codes.RecipientOptedOut))
	}
	item, replayed, err := stores.Outbox.Accept(ctx, req.Cliente, *r)
	switch {
	case err == nil:
		return h.accepted(ctx, req, stores, &item, replayed)
	case req.Key == "":
		return h.rejectWrite(req, err, "look for the item with GET /outbox, because a retry without an Idempotency-Key may add it twice")
	}
	return h.rejectWrite(req, err, "repeat the request with the same Idempotency-Key")
}

// rejectUnlessRetry returns rejected, unless an earlier attempt at the request was accepted. A check can begin to fail after that, and the
// caller must not conclude that the message won't be sent.
func (h *handler) rejectUnlessRetry(
	ctx context.Context, req *call.Request, stores Stores, r *account.OutboxRequest, rejected call.Response,
) call.Response {
	if req.Key == "" {
		return rejected
	}
	item, err := stores.Outbox.ItemByKey(ctx, req.Cliente, req.Key, r.Message.BodyHash)
	switch {
	case errors.Is(err, account.ErrNoOutboxItem):
		return rejected
	case err != nil:
		return h.reject(req, err)
	}
	return h.accepted(ctx, req, stores, &item, true)
}

// accepted responds with an item that is stored.
func (h *handler) accepted(ctx context.Context, req *call.Request, stores Stores, item *account.OutboxItem, replayed bool) call.Response {
	body, err := h.describe(ctx, req, stores, item)
	h.logIncomplete(req, err)

	mayExpire, err := stores.Reports.MayExpire(ctx, req.Cliente, item)
	h.logIncomplete(req, err)
	if mayExpire {
		body.Warning = warningMayExpire
	}
	body.NumberWarning = numberWarning(item.To)

	resp := call.JSON(http.StatusAccepted, body)
	resp.Replayed = replayed
	return resp
}
