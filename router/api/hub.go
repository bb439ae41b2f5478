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
			Flags: call.Contract | call.Quick, Owner: Show(h.HubSession), Local: h.ForwardIfExists},
		{Name: "hub-qr", Route: "POST /api/session-manager/sessions/{name}/qr", Scope: keys.Control, Account: call.ByHubName, Number: 5,
			Flags: call.Contract | call.Repeatable, Owner: h.HubQR},
		{Name: "front-status", Route: "GET /api/whatsapp/{cliente}/status", Scope: keys.Read, Account: call.ByPath, Number: 6,
			Flags: call.Contract | call.Quick, Owner: Show(h.FrontStatus)},
	}
}

// This file serves the routes of the hub (central-hub), the application that the legacy contract was written for, and of
// its front end.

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

// hubStatus maps a state to the hub's status values.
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

func hubQRStatus(snap *account.Snapshot) string {
	switch {
	case snap.State == account.QRRequired && time.Now().Before(snap.QRExpires):
		return "generated"
	case snap.State == account.QRRequired, snap.State == account.AuthFailure:
		return "expired"
	case snap.State == account.Ready, snap.State == account.Reconnecting, snap.State == account.DisconnectedRecoverable:
		return "used"
	}
	return "none"
}

// HubSession handles GET /api/session-manager/sessions/sender_N.
func (h *Handler) HubSession(req *call.Request, snap account.Snapshot) call.Response {
	cause := notReadyReason(&snap)
	return call.JSON(http.StatusOK, hubBody{
		InstanceID: "sender_" + req.Cliente.String(), PhoneNumber: rest.OrNull(snap.Phone),
		Status: hubStatus(snap.State), QRStatus: hubQRStatus(&snap),
		QRString: h.qrImage(&snap), QRGeneratedAt: rfc3339OrNull(snap.QRGenerated), QRExpiresAt: rfc3339OrNull(snap.QRExpires),
		ConnectedAt: rfc3339OrNull(snap.ConnectedAt), DisconnectedAt: rfc3339OrNull(snap.DisconnectedAt),
		LastErrorCode: rest.OrNull(cause.Code), LastErrorText: rest.OrNull(account.Sanitize(cause.Message)),
	})
}

// HubQR responds with the current QR code, waiting up to QRWait for one.
func (h *Handler) HubQR(ctx context.Context, req *call.Request, s account.Session) call.Response {
	// the loop reports ErrAlreadyPaired from the state
	if err := s.Do(ctx, &account.RenewQR{}); err != nil && !errors.Is(err, account.ErrAlreadyPaired) {
		return req.Reject(codes.QRFailed, err.Error())
	}
	timer := time.NewTimer(h.QRWait)
	defer timer.Stop()
	var lastErr error // last failure to get a code; the session keeps trying
	for timedOut := false; ; {
		changed := s.Changed()
		snap := s.Snapshot()
		picture, err := h.hubPicture(snap)
		switch {
		case snap.Ending:
			return call.NotStarted(reasonMoved)
		case err != nil && snap.State == account.Initializing && !timedOut:
			if lastErr == nil {
				timer.Reset(qrRetryWait)
			}
			lastErr = err
		case errors.Is(err, account.ErrStopped):
			return rejectNotReady(req, snap)
		case errors.Is(err, account.ErrAlreadyPaired):
			return req.Reject(codes.AlreadyConnected)
		case err != nil:
			return req.Reject(codes.QRFailed, err.Error())
		case picture != nil:
			recordQRFetch(ctx, s, &snap)
			return call.JSON(http.StatusOK, struct {
				QR      string  `json:"qr_string"`
				Expires *string `json:"qr_expires_at"`
			}{*picture, rfc3339OrNull(snap.QRExpires)})
		case timedOut && snap.Pending:
			return call.NotStarted(reasonPending)
		case timedOut:
			if lastErr == nil {
				lastErr = errors.New("WhatsApp has not sent a QR code yet; try again")
			}
			return req.Reject(codes.QRFailed, lastErr.Error())
		}
		select {
		case <-changed:
		case <-timer.C:
			timedOut = true
		case <-ctx.Done(): // a forwarded request may have less time than QRWait
			timedOut = true
		}
	}
}

// qrRetryWait is how long HubQR keeps waiting after a failed attempt, since the next one may be in progress.
const qrRetryWait = time.Second

// hubPicture returns the QR image. It returns nil if a code is still expected, and an error if none will come.
func (h *Handler) hubPicture(snap account.Snapshot) (*string, error) {
	reason := fmt.Errorf("%s: %s", snap.LastError.Code, snap.LastError.Message)
	switch {
	case snap.Pending:
		return nil, nil
	case snap.Stopped:
		return nil, account.ErrStopped
	case snap.LastError.Code == codes.OnHold.Name:
		return nil, account.ErrSuspended
	case snap.Pairing.WantsPasskey():
		return nil, errors.New(codes.PasskeyRequired.Text)
	case snap.State == account.DisconnectedBanned, snap.State == account.Error,
		snap.State == account.AuthFailure, snap.State == account.DisconnectedLogout:
		return nil, reason // in the last two states, pairing could not start or was rejected
	case snap.State == account.Initializing && snap.LastError.Code != "":
		return nil, reason // the session keeps trying
	case snap.LastError.Code == account.CodeStoreUnavailable && snap.Phone == "":
		return nil, reason // unknown whether the account is paired
	case snap.State == account.Ready, snap.State == account.Reconnecting, snap.State == account.DisconnectedRecoverable:
		return nil, account.ErrAlreadyPaired
	case time.Now().Before(snap.QRExpires):
		return h.qrImage(&snap), nil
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

// FrontStatus handles GET /api/whatsapp/N/status.
func (h *Handler) FrontStatus(req *call.Request, snap account.Snapshot) call.Response {
	t := stateInfoOf(&snap)
	return call.JSON(http.StatusOK, frontBody{
		OK: true, Cliente: req.Cliente, State: snap.State, Connected: t.connected,
		Connecting: snap.State == account.Initializing || snap.State == account.Reconnecting,
		NeedsQR:    t.needsQR, CanSend: t.canSend, Action: t.action, QRCodeBase64: h.qrImage(&snap),
	})
}

// rfc3339OrNull formats a time as RFC 3339 in UTC. It returns nil for the zero time.
func rfc3339OrNull(t time.Time) *string {
	if t.IsZero() {
		return nil
	}
	s := t.UTC().Format(time.RFC3339)
	return &s
}
