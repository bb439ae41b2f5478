package link

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

// create handles POST /session/link. It starts no session: the page does that when it is opened.
func (h *handler) create(ctx context.Context, req *call.Request) call.Response {
	seconds, err := parseLifetime(req.Body)
	if err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	store, _ := h.cfg.Stores()
	if store == nil {
		return req.Reject(codes.NotReady)
	}
	secret, now := newSeed(req.Credential, cmp.Or(req.Key, rand.Text())), time.Now()
	t := account.LinkToken{
		Cliente: req.Cliente, Request: secret.request(), Salt: rand.Text(), APIKey: req.Grant.Reference(), Seconds: seconds,
		Created: now, Expires: now.Add(time.Duration(seconds) * time.Second),
	}
	t.Hash = hashOf(secret.token(t.Salt))
	if g := req.Grant; g != nil && !g.Expires.IsZero() && g.Expires.Before(t.Expires) { // a key can't grant more than it has
		t.Expires = g.Expires
	}
	stored, state, err := store.Put(ctx, t)
	switch {
	case err != nil:
		return rest.RejectError(h.Log, req, err)
	case state == account.AlreadyLinked:
		return req.Reject(codes.AlreadyConnected, "The account is already linked; call POST /session/logout to unlink it")
	case state == account.LinkStopped:
		return req.Reject(codes.SessionStopped)
	case state == account.LinkBanned:
		return req.Reject(codes.SessionNotReady, "WhatsApp has banned or locked this account; call POST /session/restart to link it again")
	case stored.Seconds != seconds:
		return req.Reject(codes.KeyReused)
	}
	resp := call.JSON(http.StatusCreated, struct {
		URL     string `json:"url"`
		Expires string `json:"expires_at"`
	}{h.cfg.PublicURL + "/link#" + secret.token(stored.Salt), rest.Time(stored.Expires)})
	resp.Replayed = stored.Hash != t.Hash
	return resp
}

// parseLifetime returns the expires_in_seconds of a body, which may be empty.
func parseLifetime(body []byte) (seconds int64, err error) {
	params := struct {
		Seconds int64 `json:"expires_in_seconds"`
	}{int64(defaultLifetime.Seconds())}
	if len(bytes.TrimSpace(body)) > 0 {
		if err := jsonbody.Decode(body, &params); err != nil {
			return 0, err
		}
	}
	if limit := int64(maxLifetime.Seconds()); params.Seconds < 1 || params.Seconds > limit {
		return 0, fmt.Errorf("expires_in_seconds must be 1 to %d (7 days)", limit)
	}
	return params.Seconds, nil
}

// revoke handles DELETE /session/link.
func (h *handler) revoke(ctx context.Context, req *call.Request) call.Response {
	store, _ := h.cfg.Stores()
	if store == nil {
		return req.Reject(codes.NotReady)
	}
	if err := store.Revoke(ctx, req.Cliente); err != nil {
		return rest.RejectError(h.Log, req, err)
	}
	return call.NoContent
}
