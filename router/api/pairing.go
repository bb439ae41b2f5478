package api

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// PairingCodeNumber is the wire number of POST /pairing-code.
const PairingCodeNumber = 16

func (h *Handler) pairingRoutes() []call.Action {
	const steps = call.HasBody | call.Slow | call.Audited
	return []call.Action{
		{Name: "pairing-code", Route: "POST /pairing-code", Scope: keys.Control, Number: PairingCodeNumber, Flags: steps | call.Repeatable,
			Owner: h.PairingCode},
		{Name: "passkey", Route: "GET /passkey", Scope: keys.Control, Number: 17, Flags: call.Quick, Owner: Show(Passkey)},
		{Name: "passkey-answer", Route: "POST /passkey", Scope: keys.Control, Number: 18, Flags: steps | call.NoRetry, Owner: h.AnswerPasskey},
		{Name: "passkey-confirm", Route: "POST /passkey/confirm", Scope: keys.Control, Number: 19,
			Flags: call.Slow | call.Audited | call.NoRetry, Owner: h.ConfirmPasskey},
	}
}

// This file serves pairing by code, and the passkey steps that WhatsApp may require.

// PairingCode handles POST /pairing-code, which returns a code to enter on the phone.
func (h *Handler) PairingCode(ctx context.Context, req *call.Request, s account.Session) call.Response {
	if reason := awaitKnown(ctx, s); reason != "" { // the session may just have started here, after the previous owner died
		return call.NotStarted(reason)
	}
	in, err := jsonbody.Object(req.Body)
	if err != nil { // callers expect this code for every invalid body
		return req.Reject(codes.InvalidPhone, err.Error())
	}
	phone, ok := jsonbody.Text(in["phone"])
	if !ok {
		return rejectPairing(req, account.ErrInvalidPhone)
	}
	if err := h.awaitUnlinked(ctx, s); err != nil {
		return rejectPairing(req, err)
	}
	pair := account.PairByCode{Phone: phone}
	if err := s.Do(ctx, &pair); err != nil {
		return rejectPairing(req, err)
	}
	s.WaitSaved(ctx) // so that GET /session shows the same on every node
	resp := call.JSON(http.StatusOK, struct {
		Code    string  `json:"code"`
		Expires *string `json:"expires_at"`
	}{pair.Pairing.Code, rest.TimeOrNull(pair.Pairing.Expires)})
	delete(in, "phone")
	resp.Ignore(slices.Collect(maps.Keys(in)))
	return resp
}

// AnswerPasskey handles POST /passkey.
func (h *Handler) AnswerPasskey(ctx context.Context, req *call.Request, s account.Session) call.Response {
	if _, err := jsonbody.Object(req.Body); err != nil {
		return req.Reject(codes.InvalidRequest, err.Error())
	}
	return passkeyStep(ctx, req, s, &account.SubmitPasskey{Credential: req.Body}, false)
}

// ConfirmPasskey handles POST /passkey/confirm.
func (h *Handler) ConfirmPasskey(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return passkeyStep(ctx, req, s, &account.ConfirmPasskey{}, true)
}

// passkeyStep runs a step, and responds with the passkey state once WhatsApp has reacted or readWait has passed.
func passkeyStep(ctx context.Context, req *call.Request, s account.Session, step account.Command, isLast bool) call.Response {
	if reason := awaitKnown(ctx, s); reason != "" {
		return call.NotStarted(reason)
	}
	if err := s.Do(ctx, step); err != nil {
		return rejectPairing(req, err)
	}
	snap := awaitState(ctx, s, readWait, func(snap *account.Snapshot) bool {
		return !snap.Pairing.WantsPasskey() || snap.Pairing.Stage == account.StageConfirm && !isLast
	})
	return Passkey(req, snap)
}

// errNoPairing wraps the reason why pairing can't start.
var errNoPairing = errors.New("linking cannot be started")

// awaitUnlinked waits up to ReadyWait until the session is ready to be paired.
func (h *Handler) awaitUnlinked(ctx context.Context, s account.Session) error {
	if err := s.Do(ctx, &account.RenewQR{}); err != nil {
		return err
	}
	timer := time.NewTimer(h.ReadyWait)
	defer timer.Stop()
	for timedOut := false; ; {
		changed := s.Changed()
		snap := s.Snapshot()
		_, err := h.hubPicture(snap)
		switch {
		case snap.Ending:
			return ownership.ErrReleased
		case snap.Stopped:
			return account.ErrStopped
		case snap.State == account.QRRequired && !snap.Pending:
			return nil
		case snap.State == account.DisconnectedBanned:
			return &account.RestrictedError{Restriction: snap.Restriction}
		case errors.Is(err, account.ErrAlreadyPaired):
			return err
		case timedOut && snap.Pending:
			return errPending
		case timedOut, err != nil && snap.State != account.Initializing:
			return errors.Join(errNoPairing, err)
		}
		select {
		case <-changed:
		case <-timer.C:
			timedOut = true
		case <-ctx.Done():
			timedOut = true
		}
	}
}

// errPending means that the session's state is not known yet.
var errPending = errors.New(reasonPending)

// rejectPairing maps the error of a pairing step to a response.
func rejectPairing(req *call.Request, err error) call.Response {
	rejected, _ := errors.AsType[*account.RejectedError](err)
	var restricted *account.RestrictedError
	switch {
	case errors.Is(err, errPending):
		return call.NotStarted(reasonPending)
	case errors.Is(err, account.ErrInvalidPhone) && rejected != nil && rejected.Code == http.StatusNotFound:
		return RejectError(req, account.ErrNotOnWhatsApp)
	case errors.Is(err, account.ErrInvalidPhone) && rejected != nil:
		return req.Reject(codes.InvalidPhone,
			"WhatsApp did not issue a pairing code for this number ("+strconv.Itoa(rejected.Code)+"); check the number and its country code")
	case errors.Is(err, account.ErrInvalidPhone):
		return req.Reject(codes.InvalidPhone)
	case errors.Is(err, account.ErrWrongPhone):
		return req.Reject(codes.WrongPhone)
	case errors.Is(err, account.ErrAlreadyPaired):
		return req.Reject(codes.AlreadyConnected, "The account is already linked; call POST /session/logout to unlink it")
	case errors.Is(err, account.ErrStopped):
		return req.Reject(codes.SessionStopped)
	case errors.Is(err, account.ErrSuspended):
		return req.Reject(codes.OnHold)
	case errors.As(err, &restricted):
		return req.Reject(codes.SessionNotReady, "WhatsApp has banned or locked this account; call POST /session/restart to link it again")
	case errors.Is(err, account.ErrPasskeyPending):
		return req.Reject(codes.PasskeyRequired)
	case errors.Is(err, account.ErrNoPasskeyPending):
		return req.Reject(codes.PasskeyNotExpected)
	case errors.Is(err, account.ErrPairingInterrupted):
		return req.Reject(codes.PairingExpired)
	case errors.Is(err, account.ErrInvalidPasskey) && rejected != nil:
		return req.Reject(codes.PasskeyRefused,
			"WhatsApp rejected the passkey response ("+strconv.Itoa(rejected.Code)+
				"); sign the request from GET /passkey with the account's own passkey")
	case errors.Is(err, account.ErrInvalidPasskey):
		return req.Reject(codes.InvalidRequest, err.Error())
	case rejected != nil:
		return whatsAppFailure(rejected).response(req)
	case OwnerMoved(err):
		return RejectError(req, err)
	}
	return req.Reject(codes.WhatsAppUnavailable, "Linking could not continue; retry: "+err.Error())
}

// Passkey handles GET /passkey, which returns the step that WhatsApp is waiting for.
func Passkey(_ *call.Request, snap account.Snapshot) call.Response {
	stage := "none"
	p := account.Pairing{}
	if snap.Pairing.WantsPasskey() {
		p = snap.Pairing
		stage = p.Stage
	}
	body := struct {
		Stage   string          `json:"stage"`
		Request json.RawMessage `json:"request"`
		Code    *string         `json:"code"`
		Expires *string         `json:"expires_at"`
	}{stage, json.RawMessage("null"), rest.OrNull(p.Code), rest.TimeOrNull(p.Expires)}
	if p.Request != "" {
		body.Request = json.RawMessage(p.Request)
	}
	return call.JSON(http.StatusOK, body)
}
