package api

import (
	"context"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// Erasures removes the stored data of deleted accounts and people.
type Erasures interface {
	// Resume continues to erase an account that this node has owned in epoch, and returns nil when nothing of it is left.
	Resume(ctx context.Context, c ownership.Cliente, epoch ownership.Token) error
	// EraseRemains deletes what is stored for an account that doesn't exist, and reports whether there was anything. If so, an error means
	// that it isn't gone yet.
	EraseRemains(ctx context.Context, c ownership.Cliente) (found bool, err error)
	// Finish waits until no copies are left of the rows that were last deleted for an account. The work continues if ctx ends first.
	Finish(ctx context.Context, c ownership.Cliente) error
}

// EraseWait is how long the response to a deletion waits for the stored data to be erased. Erasing continues after that.
const EraseWait = 10 * time.Second

// These are reported in a header, because callers expect 204 once the account or the person is deleted.
const (
	erasurePending       = "ERASURE_PENDING: the account is deleted, but some of its data is still being erased"
	personErasurePending = "ERASURE_PENDING: the person's data is deleted, but copies in the database are still being erased"
	keysNotRevoked       = "KEYS_NOT_REVOKED: API keys still name this ID; revoke them before you give it to someone else"
	planKept             = "PLAN_KEPT: any plan of this ID still applies; revoke its keys, and repeat the request as an operator"
)

// Delete handles DELETE /session.
func (h *Handler) Delete(ctx context.Context, req *call.Request, s account.Session) call.Response {
	if reason := awaitKnown(ctx, s); reason != "" {
		return call.NotStarted(reason)
	}
	var remove account.Delete
	if err := s.Do(ctx, &remove); err != nil {
		return rejectLifecycle(req, err)
	}
	resp := call.NoContent
	if !remove.Confirmed { // without the credentials, only the phone can unlink the device
		resp.Reason = codes.LogoutNotConfirmed.Name + ": " + unlinkHint
	}
	return resp
}

// FinishDelete erases the rest of an account's data, and notes in the response of Delete if some is left. This node must have released the
// account, unless ctx has ended.
func (h *Handler) FinishDelete(ctx context.Context, req *call.Request, resp call.Response) call.Response {
	if store := h.Erasures(); store != nil && ctx.Err() == nil && store.Resume(ctx, req.Cliente, req.Epoch) == nil {
		return resp
	}
	return withWarning(resp, erasurePending)
}

// FinishForget returns the response to a request that has deleted a person's rows. It waits a limited time for their copies to be erased.
func (h *Handler) FinishForget(ctx context.Context, req *call.Request) call.Response {
	ctx, cancel := context.WithTimeout(ctx, min(EraseWait, time.Until(req.Deadline)/2)) // the response must arrive before the deadline
	defer cancel()
	resp := call.NoContent
	if store := h.Erasures(); store == nil || store.Finish(ctx, req.Cliente) != nil {
		resp.Reason = personErasurePending
	}
	return resp
}

func withWarning(resp call.Response, warning string) call.Response {
	if resp.Reason != "" {
		resp.Reason += "; "
	}
	resp.Reason += warning
	return resp
}

// deleteAndCheckKeys handles DELETE /session on the node that received it. The warning names no key, because only operators may list them.
func (h *Handler) deleteAndCheckKeys(ctx context.Context, req *call.Request) call.Response {
	resp := h.deleteIfExists(ctx, req)
	isDeleted := resp.Status == http.StatusNoContent
	if !isDeleted && resp.Status != http.StatusNotFound {
		return resp
	}

	hasKeys := h.Keys.NamesAccount(ctx, req.Cliente)
	if isDeleted && hasKeys {
		resp = withWarning(resp, keysNotRevoked)
	}
	return h.deletePlan(ctx, req, resp, !hasKeys && req.HasScope(keys.Operator))
}

// deletePlan keeps the ID's next tenant from inheriting a plan, or warns that they would. mayDelete is false if the current tenant could
// shed the plan by creating the account again.
func (h *Handler) deletePlan(ctx context.Context, req *call.Request, resp call.Response, mayDelete bool) call.Response {
	store := h.Plans()
	if store == nil {
		return resp
	}

	plan, err := store.Plan(ctx, req.Cliente)
	if err == nil && plan == (account.Plan{}) {
		return resp
	}
	if err == nil && mayDelete {
		_, err = store.ChangePlan(ctx, req.Cliente, func(plan *account.Plan) { *plan = account.Plan{} })
	}

	switch {
	case err != nil, !mayDelete:
		return withWarning(resp, planKept)
	case resp.Status == http.StatusNotFound: // the plan was all that the ID had
		return call.NoContent
	}
	return resp
}

// deleteIfExists deletes an account. It also deletes settings and webhooks that were stored before the account existed.
func (h *Handler) deleteIfExists(ctx context.Context, req *call.Request) call.Response {
	var resp call.Response
	if h.IsOwned(req.Cliente) { // the owner may not know yet that the account was deleted
		resp = h.Forward(req)
	} else {
		resp = h.ForwardIfExists(ctx, req)
	}
	store := h.Erasures()
	if resp.Status != http.StatusNotFound || store == nil {
		return resp
	}
	ctx, cancel := context.WithTimeout(ctx, EraseWait)
	defer cancel()
	switch found, err := store.EraseRemains(ctx, req.Cliente); {
	case found && err != nil:
		return withWarning(call.NoContent, erasurePending)
	case found:
		return call.NoContent
	case err != nil:
		return req.Reject(codes.StoreUnavailable)
	}
	return resp
}
