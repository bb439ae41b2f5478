package api

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

func (h *Handler) hubRoutes() []call.Action {
	return []call.Action{
		{Name: "hub-session", Route: "GET /api/session-manager/sessions/{name}", Scope: keys.Read, Account: call.ByHubName, Number: 4,
			Is: call.Contract | call.Brief, Owner: Show(h.HubSession), Any: h.OrderKnown},
		{Name: "hub-qr", Route: "POST /api/session-manager/sessions/{name}/qr", Scope: keys.Control, Account: call.ByHubName, Number: 5,
			Is: call.Contract, Owner: h.HubQR},
		{Name: "front-status", Route: "GET /api/whatsapp/{cliente}/status", Scope: keys.Read, Account: call.ByPath, Number: 6,
			Is: call.Contract | call.Brief, Owner: Show(h.FrontStatus)},
	}
}

// This file answers the routes that the hub's typed client and its front-end use.

type hubBody struct {
	InstanceID     string  `json:"instance_id"`
	PhoneNumber    *string `json:"phone_number"`
	Status         string  `json:"status"`
	QRStatus       string  `json:"qr_status"`
	QRString       *string `json:"qr_string"`
	QRGeneratedAt  *string `json:"qr_generated_at"`
	QRExpiresAt    *string `json:"qr_expires_at"`
	ConnectedAt    *string `json:"connected_at"`
	DisconnectedAt *string `json:"disconnected_at"`
	LastErrorCode  *string `json:"last_error_code"`
	LastErrorText  *string `json:"last_error_message"`
}

// hubStatus returns a state in the hub's words.
func hubStatus(s account.State) string {
	switch s {
	case account.Ready:
		return "connected"
	case account.QRRequired:
		return "qr_required"
	case account.Reconnecting, account.DisconnectedRecoverable:
		return "connecting"
	case account.DisconnectedLogout, account.NotInitialized:
		return "disconnected"
	case account.AuthFailure, account.Error, account.DisconnectedBanned:
		return "error"
	}
	return "init"
}

func hubQRStatus(now *account.Snapshot) string {
	switch {
	case now.State == account.QRRequired && time.Now().Before(now.QRExpires):
		return "generated"
	case now.State == account.QRRequired, now.State == account.AuthFailure:
		return "expired"
	case now.State == account.Ready, now.State == account.Reconnecting, now.State == account.DisconnectedRecoverable:
		return "used"
	}
	return "none"
}

// HubSession answers GET /api/session-manager/sessions/sender_N.
func (h *Handler) HubSession(q *call.Call, now account.Snapshot) call.Answer {
	why := whyNot(&now)
	return call.JSON(http.StatusOK, hubBody{
		InstanceID: "sender_" + q.Cliente.String(), PhoneNumber: rest.OrNull(now.Phone),
		Status: hubStatus(now.State), QRStatus: hubQRStatus(&now),
		QRString: h.picture(&now), QRGeneratedAt: instant(now.QRGenerated), QRExpiresAt: instant(now.QRExpires),
		ConnectedAt: instant(now.ConnectedAt), DisconnectedAt: instant(now.DisconnectedAt),
		LastErrorCode: rest.OrNull(why.Code), LastErrorText: rest.OrNull(account.Discreet(why.Message)),
	})
}

// HubQR answers with the QR code to be scanned, and waits for one that is on its way.
func (h *Handler) HubQR(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	if err := s.Do(ctx, &account.RenewQR{}); err != nil && !errors.Is(err, account.ErrAlreadyPaired) { // the loop answers that, by the state
		return q.Refuse(codes.QRFailed, err.Error())
	}
	timer := time.NewTimer(h.QRWait)
	defer timer.Stop()
	var why error // of the last attempt at a QR that failed; the session goes on trying
	for over := false; ; {
		changed := s.Changed()
		now := s.Snapshot()
		picture, err := h.hubPicture(now)
		switch {
		case now.Ending:
			return call.NotStarted(hasMoved)
		case err != nil && now.State == account.Initializing && !over:
			if why == nil {
				timer.Reset(secondChance)
			}
			why = err
		case errors.Is(err, account.ErrStopped):
			return refuseNotReady(q, now)
		case errors.Is(err, account.ErrAlreadyPaired):
			return q.Refuse(codes.AlreadyConnected)
		case err != nil:
			return q.Refuse(codes.QRFailed, err.Error())
		case picture != nil:
			noteFetch(ctx, s, &now)
			return call.JSON(http.StatusOK, struct {
				QR      string  `json:"qr_string"`
				Expires *string `json:"qr_expires_at"`
			}{*picture, instant(now.QRExpires)})
		case over && now.Pending:
			return call.NotStarted(isPending)
		case over:
			if why == nil {
				why = errors.New("WhatsApp has not sent a QR code yet - try again")
			}
			return q.Refuse(codes.QRFailed, why.Error())
		}
		select {
		case <-changed:
		case <-timer.C:
			over = true
		case <-ctx.Done(): // this comes first where another node was asked before
			over = true
		}
	}
}

// secondChance is how long hubQR waits for a QR after an attempt at one has failed, as the next attempt may be
// under way.
const secondChance = time.Second

// hubPicture returns the QR to be scanned, nil while it is on its way, or an error that says why none comes.
func (h *Handler) hubPicture(now account.Snapshot) (*string, error) {
	reason := fmt.Errorf("%s: %s", now.LastError.Code, now.LastError.Message)
	switch {
	case now.Pending:
		return nil, nil
	case now.Stopped:
		return nil, account.ErrStopped
	case now.Pairing.WantsPasskey():
		return nil, errors.New(codes.PasskeyRequired.Text)
	case now.State == account.DisconnectedBanned, now.State == account.Error,
		now.State == account.AuthFailure, now.State == account.DisconnectedLogout:
		return nil, reason // in the last two states no pairing could be begun, or it was refused
	case now.State == account.Initializing && now.LastError.Code != "":
		return nil, reason // the session goes on trying
	case now.LastError.Code == account.CodeStoreUnavailable && now.Phone == "":
		return nil, reason // nobody knows whether it is paired
	case now.State == account.Ready, now.State == account.Reconnecting, now.State == account.DisconnectedRecoverable:
		return nil, account.ErrAlreadyPaired
	case time.Now().Before(now.QRExpires):
		return h.picture(&now), nil
	}
	return nil, nil
}

type frontBody struct {
	OK           bool              `json:"ok"`
	Cliente      ownership.Cliente `json:"cliente_id"`
	State        account.State     `json:"state"`
	Connected    bool              `json:"connected"`
	Connecting   bool              `json:"connecting"`
	NeedsQR      bool              `json:"needs_qr"`
	CanSend      bool              `json:"can_send_messages"`
	Action       string            `json:"recommended_action"`
	QRCodeBase64 *string           `json:"qr_code_base64,omitempty"`
}

// FrontStatus answers GET /api/whatsapp/N/status.
func (h *Handler) FrontStatus(q *call.Call, now account.Snapshot) call.Answer {
	t := traitsOf(&now)
	return call.JSON(http.StatusOK, frontBody{
		OK: true, Cliente: q.Cliente, State: now.State, Connected: t.connected,
		Connecting: now.State == account.Initializing || now.State == account.Reconnecting,
		NeedsQR:    t.needsQR, CanSend: t.canSend, Action: t.action, QRCodeBase64: h.picture(&now),
	})
}

// instant returns a time as RFC 3339 in UTC, and nil for the zero time.
func instant(t time.Time) *string {
	if t.IsZero() {
		return nil
	}
	s := t.UTC().Format(time.RFC3339)
	return &s
}
