package link

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// visit is a request of the page with a valid token.
type visit struct {
	*call.Request
	token account.LinkToken
	state account.Linkability // never AlreadyLinked
}

// withToken returns a handler that calls serve if the request has a valid token. Only the token determines the account.
func (h *handler) withToken(serve func(context.Context, visit) call.Response) func(context.Context, *call.Request) call.Response {
	return func(ctx context.Context, req *call.Request) call.Response {
		if !isToken(req.Credential) {
			return req.Reject(codes.LinkExpired)
		}
		t, state, found, err := h.find(ctx, hashOf(req.Credential))
		switch {
		case err != nil:
			return unavailable(req)
		case !found:
			return req.Reject(codes.LinkExpired)
		case state == account.AlreadyLinked:
			return req.Reject(codes.LinkUsed)
		}
		req.Cliente = t.Cliente
		if wait := h.rates.Wait(t.Hash, 0); wait > 0 {
			return req.RejectFor(wait, codes.RateLimited, "Too many requests for this link; wait for Retry-After")
		}
		return serve(ctx, visit{req, t, state})
	}
}

// find is like Store.Find, but doesn't find a token whose API key was revoked.
func (h *handler) find(ctx context.Context, hash string) (t account.LinkToken, state account.Linkability, found bool, err error) {
	store, revocations := h.cfg.Stores()
	if store == nil {
		return t, state, false, rest.ErrStarting
	}
	ctx, cancel := context.WithTimeout(ctx, h.StoreTimeout)
	defer cancel()
	select {
	case h.lookups <- struct{}{}:
		defer func() { <-h.lookups }()
	case <-ctx.Done():
		return t, state, false, ctx.Err()
	}
	if t, state, found, err = store.Find(ctx, hash); !found {
		return t, state, false, err
	}
	revoked, err := h.cfg.Keys.IsRevoked(ctx, revocations, t.APIKey, t.Cliente, keys.Control)
	return t, state, !revoked, err
}

// unavailable returns the response to every temporary failure.
func unavailable(req *call.Request) call.Response {
	return req.Reject(codes.NotReady, "Linking is temporarily unavailable; retry")
}

// forward runs an action on the account's owner, within the fair share of the tenant that created the token.
func (h *handler) forward(v visit, number uint8, body []byte) call.Response {
	tenant := h.cfg.Keys.TenantOf(v.token.APIKey)
	return h.Forward(&call.Request{
		Action: h.ActionByNumber(number), Cliente: v.Cliente, RequestID: v.RequestID, Deadline: v.Deadline, Body: body,
		Grant: &keys.Grant{Name: tenant, All: tenant == "", Scopes: keys.Read | keys.Control},
	})
}

// statusBody is the response of GET /link/status.
type statusBody struct {
	State string  `json:"state"` // waiting, qr, passkey or blocked
	QR    *string `json:"qr"`
	// CodeActive reports whether a pairing code can be entered. A failover or a lost connection ends a code before it expires.
	CodeActive bool `json:"pairing_code_active"`

	BusinessName string `json:"business_name,omitempty"`
	ReturnURL    string `json:"return_url,omitempty"`

	// PhoneEnding has only the last digits of the setting expected_phone, because the link may reach a stranger.
	PhoneEnding string `json:"expected_phone_ending,omitempty"`
	WrongPhone  bool   `json:"wrong_phone,omitempty"` // the last phone that tried to link had another number
}

// status handles GET /link/status. Like every request for the QR code, it starts a pairing and keeps it alive.
func (h *handler) status(ctx context.Context, v visit) call.Response {
	if v.state != account.Linkable {
		return call.JSON(http.StatusOK, statusBody{State: "blocked", BusinessName: v.token.BusinessName})
	}
	code := h.forward(v, api.QRTextNumber, nil)
	if code.Status >= http.StatusInternalServerError {
		return unavailable(v.Request)
	}
	snap, err := h.snapshot(ctx, v)
	if err != nil {
		return unavailable(v.Request)
	}
	body := statusBody{State: "waiting", BusinessName: v.token.BusinessName, ReturnURL: v.token.ReturnURL}
	body.CodeActive = snap.Pairing.Method == account.ByPhoneCode && time.Now().Before(snap.Pairing.Expires)
	if body.PhoneEnding, err = h.phoneEnding(ctx, v); err != nil {
		return unavailable(v.Request)
	}
	body.WrongPhone = body.PhoneEnding != "" && snap.Unlinked.Code == codes.WrongPhone.Name

	switch {
	case code.Status == http.StatusOK:
		image, err := h.QRImage(string(code.Body))
		if err != nil {
			return unavailable(v.Request)
		}
		body.State, body.QR = "qr", &image
	case snap.Pairing.WantsPasskey():
		body.State = "passkey"
	case snap.State == account.DisconnectedBanned, snap.State == account.Error:
		body.State = "blocked"
	}
	return call.JSON(http.StatusOK, body)
}

// phoneEnding returns the last digits of the only number that may be linked, or "" if any may.
func (h *handler) phoneEnding(ctx context.Context, v visit) (string, error) {
	const digits = 4
	store := h.Settings()
	if store == nil {
		return "", rest.ErrStarting
	}

	set, err := store.Settings(ctx, v.Cliente)
	return set.ExpectedPhone[max(0, len(set.ExpectedPhone)-digits):], err
}

// snapshot returns the state that the account's owner has last saved.
func (h *handler) snapshot(ctx context.Context, v visit) (account.Snapshot, error) {
	sessions := h.Sessions()
	if sessions == nil {
		return account.Snapshot{}, rest.ErrStarting
	}
	found, _, err := sessions.List(ctx, v.Cliente-1, 1, func(*api.Account) bool { return true }) // Get would also count the account's queues
	if len(found) == 0 || found[0].Cliente != v.Cliente {
		return account.Snapshot{}, err
	}
	return found[0].Snapshot, err
}

// pairingCode handles POST /link/pairing-code.
func (h *handler) pairingCode(ctx context.Context, v visit) call.Response {
	fields, err := jsonbody.Object(v.Body)
	if err != nil {
		return v.Reject(codes.InvalidPhone, err.Error())
	}
	if _, ok := jsonbody.Text(fields["phone"]); !ok {
		return v.Reject(codes.InvalidPhone)
	}
	if v.state != account.Linkable {
		return v.Reject(codes.SessionNotReady, cannotLink)
	}
	store, _ := h.cfg.Stores()
	switch counted, err := store.CountPairingCode(ctx, v.token.Hash, maxPairingCodes); {
	case err != nil:
		return unavailable(v.Request)
	case !counted:
		return v.Reject(codes.TooManyPairingCodes)
	}
	resp := h.forward(v, api.PairingCodeNumber, v.Body)
	if resp.Status == http.StatusOK {
		return call.Response{Status: http.StatusOK, Body: resp.Body}
	}
	var rejection call.ErrorBody
	_ = json.Unmarshal(resp.Body, &rejection) // an unreadable error counts as temporary
	switch rejection.Code {
	case codes.InvalidPhone.Name, codes.NotOnWhatsApp.Name:
		return v.Reject(codes.InvalidPhone)
	case codes.WrongPhone.Name:
		return v.Reject(codes.WrongPhone)
	case codes.AlreadyConnected.Name:
		return v.Reject(codes.LinkUsed)
	case codes.PasskeyRequired.Name:
		return v.Reject(codes.PasskeyRequired, "WhatsApp requires the passkey of the account's owner")
	case codes.SessionStopped.Name, codes.SessionNotReady.Name:
		return v.Reject(codes.SessionNotReady, cannotLink)
	case codes.WhatsAppLimited.Name:
		return v.RejectFor(time.Duration(resp.RetryAfter)*time.Second, codes.WhatsAppLimited, "WhatsApp is limiting pairing codes; retry later")
	}
	return unavailable(v.Request)
}

const cannotLink = "The account can't be linked now"
