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
		{Name: "status", Route: "GET /status", Scope: keys.Read, Number: 0, Is: call.Contract | call.Brief, Owner: Show(h.Status)},
		{Name: "connect", Route: "POST /connect", Scope: keys.Control, Number: 7, Is: call.Contract, Owner: h.Connect},
		{Name: "disconnect", Route: "POST /disconnect", Scope: keys.Control, Number: 14,
			Is: call.Order | call.Audited | call.Known | call.Contract, Owner: h.Disconnect, Any: h.disconnectKnown},
	}
}

type statusBody struct {
	Cliente      ownership.Cliente `json:"cliente_id"`
	Connected    bool              `json:"connected"`
	State        account.State     `json:"state"`
	Status       account.State     `json:"status"` // the State again, under the name that the newest hub reads
	Attempts     int               `json:"reconnection_attempts"`
	MaxAttempts  int               `json:"max_reconnection_attempts"`
	CanSend      bool              `json:"can_send_messages"`
	NeedsQR      bool              `json:"needs_qr"`
	Recoverable  bool              `json:"is_recoverable"`
	Action       string            `json:"recommended_action"`
	QRCodeBase64 *string           `json:"qr_code_base64"`
}

// usualBody is at least the size of a status without a picture, in bytes.
const usualBody = 512

// statusOf returns the body without the picture.
func statusOf(c ownership.Cliente, now *account.Snapshot, most int) statusBody {
	t := traitsOf(now)
	return statusBody{
		Cliente: c, Connected: t.connected, State: now.State, Status: now.State, Attempts: now.Attempts, MaxAttempts: most,
		CanSend: t.canSend, NeedsQR: t.needsQR, Recoverable: t.recoverable, Action: t.action,
	}
}

// Status answers GET /status.
func (h *Handler) Status(q *call.Call, now account.Snapshot) call.Answer {
	body := appendStatus(make([]byte, 0, usualBody), q.Cliente, &now, h.MaxReconnections, h.picture(&now))
	return call.Answer{Status: http.StatusOK, Body: body}
}

// statusText holds the JSON that all statuses of one state share.
type statusText struct {
	connected string // between the cliente and the attempts
	canSend   string // between the limit of attempts and the picture
}

// statusTexts has the texts of all states. encoding/json writes them once, since callers ask for nothing as often
// as for a status.
var statusTexts = func() map[account.State]statusText {
	texts := make(map[account.State]statusText, len(stateTable))
	for state := range stateTable {
		texts[state] = textOf(&account.Snapshot{State: state})
	}
	return texts
}()

// stoppedText is that of an account that an operator has stopped.
var stoppedText = textOf(&account.Snapshot{State: account.NotInitialized, Stopped: true})

func textOf(now *account.Snapshot) statusText {
	body, err := json.Marshal(statusOf(0, now, 0))
	if err != nil {
		panic(err) // the body is ours, and does not fail to marshal
	}
	connected, canSend, _ := strings.Cut(string(body), `0,"max_reconnection_attempts":0`)
	return statusText{strings.TrimPrefix(connected, `{"cliente_id":0`), strings.TrimSuffix(canSend, "null}")}
}

// appendStatus appends a status to b, to the byte as encoding/json writes it.
func appendStatus(b []byte, c ownership.Cliente, now *account.Snapshot, most int, picture *string) []byte {
	text, ok := statusTexts[now.State]
	switch {
	case now.Stopped && now.State == account.NotInitialized:
		text = stoppedText
	case now.Stopped, !ok, now.Pairing.WantsPasskey():
		text = textOf(&account.Snapshot{State: now.State, Stopped: now.Stopped, Pairing: now.Pairing})
	}
	b = append(b, `{"cliente_id":`...)
	b = strconv.AppendInt(b, int64(c), 10)
	b = append(b, text.connected...)
	b = strconv.AppendInt(b, int64(now.Attempts), 10)
	b = append(b, `,"max_reconnection_attempts":`...)
	b = strconv.AppendInt(b, int64(most), 10)
	b = append(b, text.canSend...)
	if picture == nil {
		return append(b, "null}"...)
	}
	quoted, err := json.Marshal(*picture)
	if err != nil {
		panic(err) // no string fails to marshal
	}
	return append(append(b, quoted...), '}')
}

// Connect answers POST /connect, with which the newest hub starts a session. Any other request of a cliente starts one too.
func (h *Handler) Connect(ctx context.Context, q *call.Call, s account.Session) (a call.Answer) {
	renewQR(ctx, s)
	now, why := readable(ctx, s)
	if why != "" {
		return call.NotStarted(why)
	}
	already, started := stateTable[now.State].connected, now.Stopped
	if now.Stopped {
		if err := s.Do(ctx, &account.Start{}); err != nil {
			return refuseOrder(q, err)
		}
		if now, why = readable(ctx, s); why != "" {
			return call.NotStarted(why)
		}
	}
	a = connected(now.State, already)
	a.Reason, a.Started = reasonOf(&now), started
	return a
}

func connected(state account.State, already bool) call.Answer {
	return call.JSON(http.StatusOK, struct {
		Success   bool          `json:"success"`
		State     account.State `json:"state"`
		Connected bool          `json:"alreadyConnected"`
	}{true, state, already})
}

// Disconnected answers POST /disconnect of a cliente that never existed: there is nothing to stop.
func Disconnected() call.Answer { return connected(account.NotInitialized, false) }

// traits is what callers are told about a state.
type traits struct {
	connected, canSend, needsQR, recoverable bool
	action                                   string
}

// traitsOf returns what callers are told about an account.
func traitsOf(now *account.Snapshot) traits {
	if now.Stopped {
		return stopped
	}
	t := stateTable[now.State]
	if now.Pairing.WantsPasskey() {
		t.action = codes.PasskeyRequired.Text
	}
	return t
}

// whyNot returns why an account is not READY, for people.
func whyNot(now *account.Snapshot) account.ErrorInfo {
	switch {
	case now.Stopped:
		return account.ErrorInfo{Code: codes.SessionStopped.Name, Message: codes.SessionStopped.Text}
	case now.Pairing.WantsPasskey():
		return account.ErrorInfo{Code: codes.PasskeyRequired.Name, Message: codes.PasskeyRequired.Text}
	}
	return now.LastError
}

// stopped is what callers are told in place of NOT_INITIALIZED, which passes by itself, about an account that an operator has stopped.
var stopped = traits{action: codes.SessionStopped.Text}

// stateTable holds the traits of all states, as the contract has them.
var stateTable = map[account.State]traits{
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

// disconnectKnown answers POST /disconnect. Hubs send it after each pairing that came to nothing.
func (h *Handler) disconnectKnown(ctx context.Context, q *call.Call) call.Answer {
	a := h.OrderKnown(ctx, q)
	if a.Status == http.StatusNotFound {
		return Disconnected()
	}
	return a
}

// Disconnect answers POST /disconnect, as the newest hub stops a session.
func (h *Handler) Disconnect(ctx context.Context, q *call.Call, s account.Session) call.Answer {
	return h.order(ctx, q, s, &account.Halt{}, func(_ *call.Call, now account.Snapshot) call.Answer {
		return connected(now.State, stateTable[now.State].connected)
	})
}
