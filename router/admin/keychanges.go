package admin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

const (
	defaultOverlapSeconds = 24 * 60 * 60 // as for a webhook's secret
	maxOverlapSeconds     = 30 * 24 * 60 * 60
)

// keyPatch is the body of PATCH /keys/{name}. Nil fields are left unchanged.
type keyPatch struct {
	Clientes *jsonbody.CommaList `json:"clientes"`
	Scopes   *jsonbody.CommaList `json:"scopes"`
	Default  json.RawMessage     `json:"default_cliente_id"` // null removes it
}

// apply returns g with the changes.
func (p *keyPatch) apply(g keys.Grant) (_ *keys.Grant, err error) {
	g.Default = g.DefaultAccount() // callers that send no X-Cliente-Id must survive a second account
	if p.Clientes != nil {
		if g.All, g.Clientes, err = keys.ParseClientes(string(*p.Clientes)); err != nil {
			return nil, fmt.Errorf("clientes: %w", err)
		}
	}
	if p.Scopes != nil {
		if g.Scopes, err = keys.ParseScopes(string(*p.Scopes)); err != nil {
			return nil, err
		}
	}

	switch {
	case !jsonbody.IsNull(p.Default):
		g.Default, err = ownership.ParseCliente(string(bytes.Trim(p.Default, `"`)))
		if err != nil || !g.Allows(g.Default) {
			return nil, errors.New("default_cliente_id must be one of the key's accounts, or null")
		}
	case p.Default != nil, !g.Allows(g.Default):
		g.Default = 0
	}
	if len(g.Clientes) == 1 { // the only account needs no record
		g.Default = 0
	}
	return &g, g.Validate()
}

// ChangeKey handles PATCH /keys/{name}.
func (h *Handler) ChangeKey(ctx context.Context, req *call.Request, store KeyStore) call.Response {
	var patch keyPatch
	if err := jsonbody.Decode(req.Body, &patch); err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	if patch.Clientes == nil && patch.Scopes == nil && patch.Default == nil {
		return req.Reject(codes.InvalidRequest, "Set at least one of clientes, scopes and default_cliente_id")
	}

	var before, after *keys.Grant
	k, err := store.ChangeKey(ctx, req.Arg("name"), func(k *account.Key) (err error) {
		if before, err = keys.FromStore(k); err != nil {
			return err
		}
		if after, err = patch.apply(*before); err != nil {
			return rest.InvalidError(err.Error())
		}

		k.Grants = after.Line()
		k.Default = after.Default
		return nil
	})
	if err != nil {
		return h.reject(req, err)
	}

	body := keyBodyOf(&k, after)
	body.WillFail = h.willFail(ctx, store, &k, after)
	if from, to := before.DefaultAccount(), after.DefaultAccount(); from != 0 && from != to && patch.Default == nil {
		body.Warning = lostDefaultWarning(from, to)
	}

	resp := call.JSON(http.StatusOK, body)
	resp.Audit.Changed = changedKeyFields(before, after)
	return resp
}

// lostDefaultWarning says what happens to callers that rely on a default account which the key has lost. to is the new default, or 0.
func lostDefaultWarning(from, to ownership.Cliente) string {
	if to == 0 {
		return fmt.Sprintf("requests without X-Cliente-Id no longer use account %d; to undo that, also set default_cliente_id", from)
	}
	return fmt.Sprintf("requests without X-Cliente-Id now use account %d instead of %d; to undo that, also set default_cliente_id", to, from)
}

func changedKeyFields(before, after *keys.Grant) (names []string) {
	if before.FormatClientes() != after.FormatClientes() {
		names = append(names, "clientes")
	}
	if before.Scopes != after.Scopes {
		names = append(names, "scopes")
	}
	if before.DefaultAccount() != after.DefaultAccount() {
		names = append(names, "default_cliente_id")
	}
	return names
}

// RotateKey handles POST /keys/{name}/rotate-secret. The new secret appears only in this response.
func (h *Handler) RotateKey(ctx context.Context, req *call.Request, store KeyStore) call.Response {
	params := struct {
		Overlap int64 `json:"overlap_seconds"`
	}{defaultOverlapSeconds}
	if len(bytes.TrimSpace(req.Body)) > 0 {
		if err := jsonbody.Decode(req.Body, &params); err != nil {
			return req.Reject(codes.InvalidRequest, err.Error())
		}
	}
	if params.Overlap < 0 || params.Overlap > maxOverlapSeconds {
		return req.Reject(codes.InvalidRequest, fmt.Sprintf("overlap_seconds must be 0 to %d (30 days)", maxOverlapSeconds))
	}

	var secret string
	k, err := store.ChangeKey(ctx, req.Arg("name"), func(k *account.Key) (err error) {
		now := time.Now().Truncate(time.Millisecond) // the precision of the response
		secret, err = keys.Rotate(k, now, time.Duration(params.Overlap)*time.Second)
		return err
	})
	if err != nil {
		return h.reject(req, err)
	}
	g, err := keys.FromStore(&k)
	if err != nil {
		return h.reject(req, err)
	}

	body := keyBodyOf(&k, g)
	body.Key = secret
	body.Secret = cloudapi.AppSecret(secret)
	return call.JSON(http.StatusOK, body)
}
