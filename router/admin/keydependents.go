package admin

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/keys"
)

// dependentsBody is the JSON form of a key's dependents in one account.
type dependentsBody struct {
	Cliente ownership.Cliente `json:"cliente_id"`
	account.KeyDependents
}

// GetKey handles GET /keys/{name}, which adds what a revocation would end.
func (h *Handler) GetKey(ctx context.Context, req *call.Request, store KeyStore) call.Response {
	k, err := store.Key(ctx, req.Arg("name"))
	if err != nil {
		return h.reject(req, err)
	}
	g, err := keys.FromStore(&k)
	if err != nil { // ListKeys hides such a key too
		return req.Reject(codes.KeyNotFound)
	}
	byAccount, err := store.KeyDependents(ctx, g.Reference())
	if err != nil {
		return h.reject(req, err)
	}

	body := keyBodyOf(&k, g)
	body.Dependents = []dependentsBody{}
	for _, c := range slices.Sorted(maps.Keys(byAccount)) {
		body.Dependents = append(body.Dependents, dependentsBody{c, byAccount[c]})
	}
	return call.JSON(http.StatusOK, body)
}

// willFail counts the dependents of k that its remaining permissions don't cover. It returns nil if they can't be counted, because the
// change is already stored, and must be reported as a success.
func (h *Handler) willFail(ctx context.Context, store KeyStore, k *account.Key, remaining *keys.Grant) *account.KeyDependents {
	ctx, cancel := context.WithTimeout(ctx, h.cfg.StoreTimeout/2)
	defer cancel()

	byAccount, err := store.KeyDependents(ctx, keys.ReferenceTo(k))
	if err != nil {
		h.cfg.Log.Warn("counting what depends on an API key failed", "key", k.Name, "err", err)
		return nil
	}

	var lost account.KeyDependents
	for c, found := range byAccount {
		if !remaining.Permits(c, keys.Send) {
			lost.QueuedItems += found.QueuedItems
			lost.Bridges += found.Bridges
		}
		if !remaining.Permits(c, keys.Control) {
			lost.LinkingURLs += found.LinkingURLs
		}
	}
	return &lost
}
