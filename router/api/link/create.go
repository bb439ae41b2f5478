package link

import (
	"bytes"
	"cmp"
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
)

// create handles POST /session/link. It starts no session: the page does that when it is opened.
func (h *handler) create(ctx context.Context, req *call.Request) call.Response {
	params, err := parseParams(req.Body)
	if err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	store, _ := h.cfg.Stores()
	if store == nil {
		return req.Reject(codes.NotReady)
	}
	secret, now := newSeed(req.Credential, cmp.Or(req.Key, rand.Text())), time.Now()
	t := account.LinkToken{
		Cliente: req.Cliente, Request: secret.request(), Salt: rand.Text(), APIKey: req.Grant.Reference(), Seconds: params.Seconds,
		BusinessName: params.BusinessName, ReturnURL: params.ReturnURL,
		Created: now, Expires: now.Add(time.Duration(params.Seconds) * time.Second),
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
	case stored.Seconds != t.Seconds, stored.BusinessName != t.BusinessName, stored.ReturnURL != t.ReturnURL:
		return req.Reject(codes.KeyReused)
	}
	resp := call.JSON(http.StatusCreated, struct {
		URL     string `json:"url"`
		Expires string `json:"expires_at"`
	}{h.cfg.PublicURL + "/link#" + secret.token(stored.Salt), rest.Time(stored.Expires)})
	resp.Replayed = stored.Hash != t.Hash
	return resp
}

// createParams is the body of POST /session/link.
type createParams struct {
	Seconds      int64  `json:"expires_in_seconds"`
	BusinessName string `json:"business_name"`
	ReturnURL    string `json:"return_url"`
}

// maxBusinessName is the maximum length of business_name, in characters.
const maxBusinessName = 80

// parseParams parses a body, which may be empty.
func parseParams(body []byte) (createParams, error) {
	params := createParams{Seconds: int64(defaultLifetime.Seconds())}
	if len(bytes.TrimSpace(body)) > 0 {
		if err := jsonbody.Decode(body, &params); err != nil {
			return params, err
		}
	}
	params.BusinessName = strings.TrimSpace(params.BusinessName)

	if limit := int64(maxLifetime.Seconds()); params.Seconds < 1 || params.Seconds > limit {
		return params, fmt.Errorf("expires_in_seconds must be 1 to %d (7 days)", limit)
	}
	if utf8.RuneCountInString(params.BusinessName) > maxBusinessName || strings.ContainsFunc(params.BusinessName, unicode.IsControl) {
		return params, fmt.Errorf("business_name must be one line of at most %d characters", maxBusinessName)
	}
	if params.ReturnURL != "" && !isWebAddress(params.ReturnURL) {
		return params, fmt.Errorf("return_url must be an http or https URL of at most %d bytes", maxReturnURL)
	}
	return params, nil
}

const maxReturnURL = 2048

func isWebAddress(text string) bool {
	u, err := url.Parse(text)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Hostname() != "" && len(text) <= maxReturnURL &&
		!strings.ContainsFunc(text, unicode.IsControl)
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
