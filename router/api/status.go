package api

import (
	"context"
	"encoding/json"
	"net/http"
	"strconv"
	"strings"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/keys"
)

func (h *Handler) statusRoutes() []call.Action {
	return []call.Action{
		{Name: "status", Route: "GET /status", Scope: keys.Read, Number: 0, Flags: call.Contract | call.Quick, Owner: Show(h.Status)},
		{Name: "connect", Route: "POST /connect", Scope: keys.Control, Number: 7, Flags: call.Contract | call.Repeatable, Owner: h.Connect},
		{Name: "disconnect", Route: "POST /disconnect", Scope: keys.Control, Number: 14,
			Flags: call.Command | call.Audited | call.MustExist | call.Contract, Owner: h.Disconnect, Local: h.disconnectIfExists},
	}
}

type statusBody struct {
	Cliente      ownership.Cliente `json:"cliente_id"`
	Connected    bool              `json:"connected"`
	State        account.State     `json:"state"`
	Status       account.State     `json:"status"` // same as State, under the name that the newest hub reads
	Attempts     int               `json:"reconnection_attempts"`
	MaxAttempts  int               `json:"max_reconnection_attempts"`
	CanSend      bool              `json:"can_send_messages"`
	NeedsQR      bool              `json:"needs_qr"`
	Recoverable  bool              `json:"is_recoverable"`
	Action       string            `json:"recommended_action"`
	QRCodeBase64 *string           `json:"qr_code_base64"`
}

// statusBufferSize is enough bytes for a status without a QR image.
const statusBufferSize = 512

// statusOf returns the status without the QR image.
func statusOf(c ownership.Cliente, snap *account.Snapshot, maxAttempts int) statusBody {
	t := stateInfoOf(snap)
	return statusBody{
		Cliente: c, Connected: t.connected, State: snap.State, Status: snap.State, Attempts: snap.Attempts, MaxAttempts: maxAttempts,
		CanSend: t.canSend, NeedsQR: t.needsQR, Recoverable: t.recoverable, Action: t.action,
	}
}

// Status handles GET /status.
func (h *Handler) Status(req *call.Request, snap account.Snapshot) call.Response {
	body := appendStatus(make([]byte, 0, statusBufferSize), req.Cliente, &snap, h.MaxReconnections, h.qrImage(&snap))
	return call.Response{Status: http.StatusOK, Body: body}
}

// statusText holds the pre-encoded JSON fragments for one state.
type statusText struct {
	connected string // between cliente_id and the attempts
	canSend   string // between the maximum attempts and the QR image
}

// statusTexts holds the fragments of all states. They are encoded once, because GET /status is the most frequent
// request.
var statusTexts = func() map[account.State]statusText {
	texts := make(map[account.State]statusText, len(stateTable))
	for state := range stateTable {
		texts[state] = textOf(&account.Snapshot{State: state})
	}
	return texts
}()

// stoppedText holds the fragments for a stopped account.
var stoppedText = textOf(&account.Snapshot{State: account.NotInitialized, Stopped: true})

func textOf(snap *account.Snapshot) statusText {
	body, err := json.Marshal(statusOf(0, snap, 0))
	if err != nil {
		panic(err) // statusBody can always be marshaled
	}
	connected, canSend, _ := strings.Cut(string(body), `0,"max_reconnection_attempts":0`)
	return statusText{strings.TrimPrefix(connected, `{"cliente_id":0`), strings.TrimSuffix(canSend, "null}")}
}

// appendStatus appends a status to b, exactly as encoding/json would encode it.
func appendStatus(b []byte, c ownership.Cliente, snap *account.Snapshot, maxAttempts int, picture *string) []byte {
	text, ok := statusTexts[snap.State]
	switch {
	case snap.Stopped && snap.State == account.NotInitialized:
		text = stoppedText
	case snap.Stopped, !ok, snap.Pairing.WantsPasskey(), snap.LastError.Code == codes.OnHold.Name:
		text = textOf(&account.Snapshot{State: snap.State, Stopped: snap.Stopped, Pairing: snap.Pairing, LastError: snap.LastError})
	}
	b = append(b, `{"cliente_id":`...)
	b = strconv.AppendInt(b, int64(c), 10)
	b = append(b, text.connected...)
	b = strconv.AppendInt(b, int64(snap.Attempts), 10)
	b = append(b, `,"max_reconnection_attempts":`...)
	b = strconv.AppendInt(b, int64(maxAttempts), 10)
	b = append(b, text.canSend...)
	if picture == nil {
		return append(b, "null}"...)
	}
	quoted, err := json.Marshal(*picture)
	if err != nil {
		panic(err) // strings can always be marshaled
	}
	return append(append(b, quoted...), '}')
}

// Connect handles POST /connect, which the newest hub uses to start a session. Unlike other requests, it also starts a
// stopped account.
func (h *Handler) Connect(ctx context.Context, req *call.Request, s account.Session) (resp call.Response) {
	renewQR(ctx, s)
	snap, reason := readable(ctx, s)
	if reason != "" {
		return call.NotStarted(reason)
	}
	already, started := stateTable[snap.State].connected, snap.Stopped
	if snap.Stopped {
		if err := s.Do(ctx, &account.Start{}); err != nil {
			return rejectLifecycle(req, err)
		}
		if snap, reason = readable(ctx, s); reason != "" {
			return call.NotStarted(reason)
		}
	}
	resp = connected(snap.State, already)
	resp.Reason, resp.Started = reasonOf(&snap), started
	return resp
}

func connected(state account.State, already bool) call.Response {
	return call.JSON(http.StatusOK, struct {
		Success   bool          `json:"success"`
		State     account.State `json:"state"`
		Connected bool          `json:"alreadyConnected"`
	}{true, state, already})
}

// Disconnected is the response to POST /disconnect for an account that doesn't exist.
func Disconnected() call.Response { return connected(account.NotInitialized, false) }

// stateInfo holds the fields that the API derives from a state.
type stateInfo struct {
	connected, canSend, needsQR, recoverable bool
	action                                   string
}

// stateInfoOf returns the derived fields for a snapshot.
func stateInfoOf(snap *account.Snapshot) stateInfo {
	if snap.Stopped {
		return stopped
	}
	if snap.LastError.Code == codes.OnHold.Name {
		return stateInfo{action: codes.OnHold.Text}
	}

	t := stateTable[snap.State]
	if snap.Pairing.WantsPasskey() {
		t.action = codes.PasskeyRequired.Text
	}
	return t
}

// notReadyReason explains why an account is not READY.
func notReadyReason(snap *account.Snapshot) account.ErrorInfo {
	switch {
	case snap.Stopped:
		return account.ErrorInfo{Code: codes.SessionStopped.Name, Message: codes.SessionStopped.Text}
	case snap.Pairing.WantsPasskey():
		return account.ErrorInfo{Code: codes.PasskeyRequired.Name, Message: codes.PasskeyRequired.Text}
	}
	return snap.LastError
}

// stopped replaces the entry of NOT_INITIALIZED for a stopped account, because that entry tells callers to wait.
var stopped = stateInfo{action: codes.SessionStopped.Text}

// stateTable holds the derived fields of all states. The contract fixes them.
var stateTable = map[account.State]stateInfo{
	account.NotInitialized:          {recoverable: true, action: "Initializing for first time - wait"},
	account.Initializing:            {recoverable: true, action: "Initializing for first time - wait"},
	account.Reconnecting:            {recoverable: true, action: "Recovering existing session - wait"},
	account.Ready:                   {connected: true, canSend: true, action: "Session operational - can send messages"},
	account.QRRequired:              {needsQR: true, action: "Scan QR code to authenticate"},
	account.AuthFailure:             {needsQR: true, action: "Restart service and scan new QR"},
	account.DisconnectedRecoverable: {recoverable: true, action: "Auto-reconnecting - wait"},
	account.DisconnectedLogout:      {needsQR: true, action: "User logged out - restart and scan QR"},
	account.DisconnectedBanned:      {action: "Number banned - contact WhatsApp support"},
	account.Error:                   {action: "Technical error - check logs"},
}

// disconnectIfExists handles POST /disconnect. It succeeds for unknown accounts, because hubs send it after every
// abandoned pairing.
func (h *Handler) disconnectIfExists(ctx context.Context, req *call.Request) call.Response {
	resp := h.ForwardIfExists(ctx, req)
	if resp.Status == http.StatusNotFound {
		return Disconnected()
	}
	return resp
}

// Disconnect handles POST /disconnect, which the newest hub uses to stop a session.
func (h *Handler) Disconnect(ctx context.Context, req *call.Request, s account.Session) call.Response {
	return h.runAndShow(ctx, req, s, &account.Halt{}, func(_ *call.Request, snap account.Snapshot) call.Response {
		return connected(snap.State, stateTable[snap.State].connected)
	})
}
