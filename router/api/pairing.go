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

func (h *Handler) pairingRoutes() []call.Action {
	const steps = call.Body | call.Slow | call.Audited
	return []call.Action{
		{Name: "pairing-code", Route: "POST /pairing-code", Scope: keys.Control, Number: 16, Is: steps, Owner: h.PairingCode},
		{Name: "passkey", Route: "GET /passkey", Scope: keys.Control, Number: 17, Is: call.Brief, Owner: Show(Passkey)},
		{Name: "passkey-answer", Route: "POST /passkey", Scope: keys.Control, Number: 18, Is: steps | call.Once, Owner: h.AnswerPasskey},
		{Name: "passkey-confirm", Route: "POST /passkey/confirm", Scope: keys.Control, Number: 19, Is: steps | call.Once,
			Owner: h.ConfirmPasskey},
	}
}

// This file answers the routes by which an account is linked without a QR code, or not by that alone.

// PairingCode answers POST /pairing-code with a code that the phone's user types in.
func (h *Handler) PairingCode(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	if why := awaitKnown(ctx, s); why != "" { // the session may have begun a moment ago, since the owner of the pairing has died
		return call.NotStarted(why)
	}
	in, err := jsonbody.Object(q.Body)
	if err != nil { // callers know this code for every unusable body
		return q.Refuse(codes.InvalidPhone, err.Error())
	}
	phone, ok := digitsOrText(in["phone"])
	if !ok {
		return refusePairing(q, account.ErrInvalidPhone)
	}
	if err := h.awaitUnlinked(ctx, s); err != nil {
		return refusePairing(q, err)
	}
	pair := account.PairByCode{Phone: phone}
	if err := s.Do(ctx, &pair); err != nil {
		return refusePairing(q, err)
	}
	s.Written(ctx) // GET /session shows the same then, wherever it is asked
	a := call.JSON(http.StatusOK, struct {
		Code    string  `json:"code"`
		Expires *string `json:"expires_at"`
	}{pair.Pairing.Code, rest.TimeOrNull(pair.Pairing.Expires)})
	delete(in, "phone")
	a.Ignore(slices.Collect(maps.Keys(in)))
	return a
}

// AnswerPasskey answers POST /passkey.
func (h *Handler) AnswerPasskey(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	if _, err := jsonbody.Object(q.Body); err != nil {
		return q.Refuse(codes.InvalidRequest, err.Error())
	}
	return passkeyStep(ctx, q, s, &account.AnswerPasskey{Credential: q.Body}, false)
}

// ConfirmPasskey answers POST /passkey/confirm.
func (h *Handler) ConfirmPasskey(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	return passkeyStep(ctx, q, s, &account.ConfirmPasskey{}, true)
}

// passkeyStep carries out a step, and shows the session once WhatsApp has answered it, or after readWait.
func passkeyStep(ctx context.Context, q *call.Call, s account.Session, step account.Command, isLast bool) call.Answer {
	if why := awaitKnown(ctx, s); why != "" {
		return call.NotStarted(why)
	}
	if err := s.Do(ctx, step); err != nil {
		return refusePairing(q, err)
	}
	now := awaitState(ctx, s, readWait, func(now *account.Snapshot) bool {
		return !now.Pairing.WantsPasskey() || now.Pairing.Stage == account.StageConfirm && !isLast
	})
	return Passkey(q, now)
}

// errNoPairing wraps why no pairing can be begun.
var errNoPairing = errors.New("no pairing can be begun")

// awaitUnlinked waits until WhatsApp waits for the account to be linked, for ReadyWait at most.
func (h *Handler) awaitUnlinked(ctx context.Context, s account.Session) error {
	if err := s.Do(ctx, &account.RenewQR{}); err != nil {
		return err
	}
	timer := time.NewTimer(h.ReadyWait)
	defer timer.Stop()
	for over := false; ; {
		changed := s.Changed()
		now := s.Snapshot()
		_, err := h.hubPicture(now)
		switch {
		case now.Ending:
			return ownership.ErrReleased
		case now.Stopped:
			return account.ErrStopped
		case now.State == account.QRRequired && !now.Pending:
			return nil
		case now.State == account.DisconnectedBanned:
			return &account.RestrictedError{Restriction: now.Restriction}
		case errors.Is(err, account.ErrAlreadyPaired):
			return err
		case over && now.Pending:
			return errPending
		case over, err != nil && now.State != account.Initializing:
			return errors.Join(errNoPairing, err)
		}
		select {
		case <-changed:
		case <-timer.C:
			over = true
		case <-ctx.Done():
			over = true
		}
	}
}

// errPending means that nobody knows the session's state yet.
var errPending = errors.New(isPending)

// refusePairing refuses a step of a pairing.
func refusePairing(q *call.Call, err error) call.Answer {
	var refusal *account.Refusal
	limited := errors.As(err, &refusal) && refusal.Code == codeRateLimited
	var restricted *account.RestrictedError
	switch {
	case errors.Is(err, errPending):
		return call.NotStarted(isPending)
	case errors.Is(err, account.ErrInvalidPhone) && refusal != nil && refusal.Code == http.StatusNotFound:
		return RefuseError(q, account.ErrNotOnWhatsApp)
	case errors.Is(err, account.ErrInvalidPhone) && refusal != nil:
		return q.Refuse(codes.InvalidPhone,
			"WhatsApp makes no code for this number ("+strconv.Itoa(refusal.Code)+") - check it, with its country code")
	case errors.Is(err, account.ErrInvalidPhone):
		return q.Refuse(codes.InvalidPhone)
	case errors.Is(err, account.ErrAlreadyPaired):
		return q.Refuse(codes.AlreadyConnected, "The session is paired already - POST /session/logout ends that")
	case errors.Is(err, account.ErrStopped):
		return q.Refuse(codes.SessionStopped)
	case errors.As(err, &restricted):
		return q.Refuse(codes.SessionNotReady, "WhatsApp has banned or locked this account - POST /session/restart pairs it again")
	case errors.Is(err, account.ErrPasskeyAsked):
		return q.Refuse(codes.PasskeyRequired)
	case errors.Is(err, account.ErrNoPasskeyAsked):
		return q.Refuse(codes.PasskeyNotExpected)
	case errors.Is(err, account.ErrPairingInterrupted):
		return q.Refuse(codes.PairingExpired)
	case errors.Is(err, account.ErrInvalidPasskey) && refusal != nil:
		return q.Refuse(codes.PasskeyRefused,
			"WhatsApp refuses this answer ("+strconv.Itoa(refusal.Code)+") - sign the request of GET /passkey with the account's own passkey")
	case errors.Is(err, account.ErrInvalidPasskey):
		return q.Refuse(codes.InvalidRequest, err.Error())
	case limited:
		return refuseByWhatsApp(q, refusal)
	case rowOf(err).code == nil:
		return RefuseError(q, err)
	}
	return q.Refuse(codes.WhatsAppAway, "The pairing did not go on - retry: "+err.Error())
}

// Passkey answers GET /passkey with what WhatsApp waits for.
func Passkey(_ *call.Call, now account.Snapshot) call.Answer {
	stage := "none"
	p := account.Pairing{}
	if now.Pairing.WantsPasskey() {
		p = now.Pairing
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
