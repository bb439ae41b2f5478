package account

import (
	"context"
	"time"

	"session-manager/node/codes"
)

// State is a session's state as the API reports it.
type State string

// The states. NotInitialized is the state of an account without a session.
const (
	NotInitialized          State = "NOT_INITIALIZED"
	Initializing            State = "INITIALIZING"
	Reconnecting            State = "RECONNECTING"
	Ready                   State = "READY"
	QRRequired              State = "QR_REQUIRED"
	AuthFailure             State = "AUTH_FAILURE"
	DisconnectedRecoverable State = "DISCONNECTED_RECOVERABLE"
	DisconnectedLogout      State = "DISCONNECTED_LOGOUT"
	DisconnectedBanned      State = "DISCONNECTED_BANNED"
	Error                   State = "ERROR"
)

// IsKnown reports whether s is a valid state.
func (s State) IsKnown() bool {
	switch s {
	case NotInitialized, Initializing, Reconnecting, Ready, QRRequired, AuthFailure, DisconnectedRecoverable, DisconnectedLogout,
		DisconnectedBanned, Error:
		return true
	}
	return false
}

// IsTransitional reports whether a session soon leaves the state without intervention.
func (s State) IsTransitional() bool {
	return s == Initializing || s == Reconnecting || s == DisconnectedRecoverable
}

// Snapshot is the state of a session at one moment. A zero time means never. Snapshots are stored as JSON, and zero
// fields are omitted because any node may read hundreds of them for one request.
type Snapshot struct {
	State State `json:"State,omitzero"`
	// Pending means that the state will be known shortly: the account is being loaded, or a request has woken the
	// session.
	Pending bool `json:"Pending,omitzero"`
	// Ending means that the session has ended or is about to, so requests should go to the account's next owner.
	Ending bool `json:"Ending,omitzero"`
	// Since is when the session entered a transitional state. It doesn't change between consecutive transitional
	// states.
	Since          time.Time `json:"Since,omitzero"`
	Stopped        bool      `json:"Stopped,omitzero"`  // stopped by a command, until another command starts it
	Attempts       int       `json:"Attempts,omitzero"` // failed reconnections since the last stable connection, capped
	QR             string    `json:"QR,omitzero"`       // the raw code, in QRRequired
	QRExpires      time.Time `json:"QRExpires,omitzero"`
	QRGenerated    time.Time `json:"QRGenerated,omitzero"`
	ConnectedAt    time.Time `json:"ConnectedAt,omitzero"`
	DisconnectedAt time.Time `json:"DisconnectedAt,omitzero"`
	OfflineSince   time.Time `json:"OfflineSince,omitzero"` // when a paired account was last connected; zero while it is connected
	Phone          string    `json:"Phone,omitzero"`        // "+549..."; empty until the account is paired
	LID            string    `json:"LID,omitzero"`          // digits; empty if unknown
	Name           string    `json:"Name,omitzero"`         // the account's profile name
	Pairing        Pairing   `json:"Pairing,omitzero"`      // set in QRRequired if the pairing doesn't use a QR code
	// Unconfirmed means that WhatsApp didn't confirm the last logout, so the device may still be linked.
	Unconfirmed bool        `json:"Unconfirmed,omitzero"`
	Restriction Restriction `json:"Restriction,omitzero"`
	LastError   ErrorInfo   `json:"LastError,omitzero"`
	// Unlinked is why the last device was unlinked or rejected. It is zero if the account is linked or never was.
	Unlinked  ErrorInfo `json:"Unlinked,omitzero"`
	LastPhone string    `json:"LastPhone,omitzero"` // that device's number, formatted like Phone
	Fetches   int       `json:"Fetches,omitzero"`   // how often callers fetched a new account's QR code, capped at ConfirmingFetches
	// UnlinkedAt is when the last unlinked device stopped receiving messages, and RelinkedAt is when its successor first logged in.
	UnlinkedAt time.Time `json:"UnlinkedAt,omitzero"`
	RelinkedAt time.Time `json:"RelinkedAt,omitzero"`

	Activity Activity `json:"Activity,omitzero"`

	BannedUntil time.Time `json:"BannedUntil,omitzero"` // in DisconnectedBanned, the end of a temporary ban, if WhatsApp gave one
}

// LastOnline returns when the account was last connected. It returns the zero time if the account is connected or the
// time is unknown.
func (s *Snapshot) LastOnline() time.Time {
	if s.OfflineSince.IsZero() && s.Stopped { // release 700ff08 stored snapshots without OfflineSince
		return s.DisconnectedAt
	}
	return s.OfflineSince
}

// ConfirmingFetches is the number of QR code fetches after which a new account is no longer considered a typo.
const ConfirmingFetches = 2

// IsTentative reports whether the account may have been created by mistake: a request named its ID, but its QR code
// wasn't fetched repeatedly.
func (s *Snapshot) IsTentative() bool {
	unpaired := s.State == Initializing || s.State == QRRequired || s.State == NotInitialized && s.LastError.Code == CodeInterrupted
	return unpaired && s.Phone == "" && !s.Stopped && s.Fetches < ConfirmingFetches && s.Unlinked.Code == "" && s.Pairing.Method == ""
}

// Problem returns the last error or, if there is none and the session isn't ready, the reason why the account was
// unlinked.
func (s *Snapshot) Problem() ErrorInfo {
	if s.LastError.Code == "" && s.State != Ready {
		return s.Unlinked
	}
	return s.LastError
}

// Pairing describes a pairing in progress that doesn't use a QR code.
type Pairing struct {
	Method  string    `json:"Method,omitzero"`  // ByPhoneCode or ByPasskey; empty if there is no such pairing
	Stage   string    `json:"Stage,omitzero"`   // for ByPasskey: StageChallenge, StageConfirm or StageLinking
	Request string    `json:"Request,omitzero"` // in StageChallenge, the WebAuthn PublicKeyCredentialRequestOptions to sign, as JSON
	Code    string    `json:"Code,omitzero"`    // the code that the user enters on the phone or compares with it; secret, like Request
	Expires time.Time `json:"Expires,omitzero"` // when the pairing must start over
}

// WantsPasskey reports whether the pairing is waiting for the user to complete a passkey step.
func (p Pairing) WantsPasskey() bool { return p.Method == ByPasskey && p.Stage != StageLinking }

// Interrupted reports that pairing must start over.
var Interrupted = ErrorInfo{CodeInterrupted, "linking was interrupted; start linking again"}

// LoggedOut is the value of Snapshot.Unlinked after a Logout command.
var LoggedOut = ErrorInfo{codes.LoggedOut.Name, "the account was logged out on request"}

// CodeInterrupted is the ErrorInfo code for a pairing of any method that must start over.
var CodeInterrupted = codes.PairingInterrupted.Name

// The methods and stages of a Pairing.
const (
	ByPhoneCode    = "code"
	ByPasskey      = "passkey"
	StageChallenge = "challenge"
	StageConfirm   = "confirm"
	StageLinking   = "linking" // no user action is needed
)

// ErrorInfo describes a session's error to API callers.
type ErrorInfo struct {
	Code    string `json:"Code"`
	Message string `json:"Message"`
}

// ErrorInfo codes that show what a session is waiting for.
var (
	CodeStoreUnavailable = codes.StoreUnavailable.Name // the store is unavailable
	CodeStoreFailed      = codes.StoreFailed.Name      // the store is reachable but returned an unexpected error
	CodeUnreachable      = codes.ConnectFailed.Name    // this node can't reach WhatsApp
	CodeProxy            = codes.ProxyFailed.Name      // the account's proxy can't reach WhatsApp
)

// Restriction is a ban that, as far as is known, is permanent. A restricted account isn't paired again without an
// explicit command. The zero value means no restriction.
type Restriction struct {
	Code   int       `json:"Code,omitzero"` // WhatsApp's error code: 403 or 406
	Reason string    `json:"Reason,omitzero"`
	Since  time.Time `json:"Since,omitzero"`
}

// Session is a running session, as the router uses it. Its errors carry the codes of their responses; see codes.Of.
type Session interface {
	// Wake reports a request for the account. It wakes a resting session whose state a caller has already seen, but
	// doesn't shorten a backoff between connection attempts.
	Wake()
	Snapshot() Snapshot
	// Changed returns a channel that is closed at the next change. Call it before Snapshot, so that no change is
	// missed.
	Changed() <-chan struct{}
	// Do runs a command.
	Do(ctx context.Context, c Command) error
	// WaitSaved waits until the current snapshot is stored, so that any node can read it, or until ctx is done.
	WaitSaved(ctx context.Context)
	// ResponseDelivered reports that the caller received the response to a send. The key is one that the router
	// generated because the caller sent none.
	ResponseDelivered(key string)
}

// StopCause returns why the account has stopped itself, or the zero value if it hasn't. It stays true without a session.
func (s *Snapshot) StopCause() ErrorInfo {
	if s.State == NotInitialized && s.LastError.Code == codes.StreamReplaced.Name {
		return s.LastError
	}
	return ErrorInfo{}
}
