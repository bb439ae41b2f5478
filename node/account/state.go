package account

import (
	"context"
	"time"

	"session-manager/node/codes"
)

// State is one of the nine states that callers know, or NotInitialized.
type State string

// The states. NotInitialized is that of an account without a session.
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

// IsKnown says whether there is such a state.
func (s State) IsKnown() bool {
	switch s {
	case NotInitialized, Initializing, Reconnecting, Ready, QRRequired, AuthFailure, DisconnectedRecoverable, DisconnectedLogout,
		DisconnectedBanned, Error:
		return true
	}
	return false
}

// Passing says whether a session leaves the state by itself, soon.
func (s State) Passing() bool {
	return s == Initializing || s == Reconnecting || s == DisconnectedRecoverable
}

// Snapshot is a session at one moment. A zero time means never. It is stored as JSON without what is zero: any node reads those of
// hundreds of accounts at once.
type Snapshot struct {
	State State `json:"State,omitzero"`
	// the state is about to be known: the account is being read, or a request has woken the session
	Pending bool `json:"Pending,omitzero"`
	// the session is over, or about to be: the account's next owner is to be asked
	Ending bool `json:"Ending,omitzero"`
	// when the session entered a Passing state; it stays when one such state follows another
	Since          time.Time `json:"Since,omitzero"`
	Stopped        bool      `json:"Stopped,omitzero"`  // by an order, until another one
	Attempts       int       `json:"Attempts,omitzero"` // reconnections that failed since the last steady connection, up to a limit
	QR             string    `json:"QR,omitzero"`       // the raw code, in QRRequired
	QRExpires      time.Time `json:"QRExpires,omitzero"`
	QRGenerated    time.Time `json:"QRGenerated,omitzero"`
	ConnectedAt    time.Time `json:"ConnectedAt,omitzero"`
	DisconnectedAt time.Time `json:"DisconnectedAt,omitzero"`
	OfflineSince   time.Time `json:"OfflineSince,omitzero"` // when a paired account was connected last; zero: it is connected
	Phone          string    `json:"Phone,omitzero"`        // "+549...", "" before the account is paired
	LID            string    `json:"LID,omitzero"`          // digits, "" while it is not known
	Name           string    `json:"Name,omitzero"`         // the account's owner has chosen it
	Pairing        Pairing   `json:"Pairing,omitzero"`      // in QRRequired, where it is not by a QR code
	// WhatsApp may still have the last device linked: it has not confirmed its logout
	Unconfirmed bool        `json:"Unconfirmed,omitzero"`
	Restriction Restriction `json:"Restriction,omitzero"`
	LastError   ErrorInfo   `json:"LastError,omitzero"`
	// why the last device was unlinked or refused; zero: the account is linked, or never was
	Unlinked  ErrorInfo `json:"Unlinked,omitzero"`
	LastPhone string    `json:"LastPhone,omitzero"` // the number of that device, as in Phone
	Fetches   int       `json:"Fetches,omitzero"`   // how often callers have fetched the QR code of a new account, up to FewFetches
}

// LastOnline returns when the account was connected last; zero: it is connected, as far as is known, or that is not known.
func (s *Snapshot) LastOnline() time.Time {
	if s.OfflineSince.IsZero() && s.Stopped { // a node of 700ff08 has stored it
		return s.DisconnectedAt
	}
	return s.OfflineSince
}

// FewFetches is how often the QR code of a new account has been fetched when it is no typing error any more.
const FewFetches = 2

// IsGuess reports whether nobody may mean the account: its number was in some request, and its QR code wasn't fetched again.
func (s *Snapshot) IsGuess() bool {
	begun := s.State == Initializing || s.State == QRRequired || s.State == NotInitialized && s.LastError.Code == CodeInterrupted
	return begun && s.Phone == "" && !s.Stopped && s.Fetches < FewFetches && s.Unlinked.Code == "" && s.Pairing.Method == ""
}

// Trouble returns the last error, or else why the account was unlinked.
func (s *Snapshot) Trouble() ErrorInfo {
	if s.LastError.Code == "" && s.State != Ready {
		return s.Unlinked
	}
	return s.LastError
}

// Pairing is how a device is being linked in another way than by a QR code.
type Pairing struct {
	Method  string    `json:"Method,omitzero"`  // ByPhoneCode, ByPasskey; "": there is none
	Stage   string    `json:"Stage,omitzero"`   // of ByPasskey: StageChallenge, StageConfirm, StageLinking
	Request string    `json:"Request,omitzero"` // in StageChallenge, to sign: WebAuthn's PublicKeyCredentialRequestOptions as JSON
	Code    string    `json:"Code,omitzero"`    // that the phone's user types in, or compares with the phone's; a secret, as Request is
	Expires time.Time `json:"Expires,omitzero"` // when it has to be begun again
}

// WantsPasskey reports whether the account's owner has a step to do with a passkey.
func (p Pairing) WantsPasskey() bool { return p.Method == ByPasskey && p.Stage != StageLinking }

// Interrupted says that a pairing has to be begun again.
var Interrupted = ErrorInfo{CodeInterrupted, "the pairing was interrupted before the account was linked: begin it again"}

// LoggedOut is why an account is unlinked that an order has logged out.
var LoggedOut = ErrorInfo{codes.LoggedOut.Name, "the account was logged out by an order"}

// CodeInterrupted is the code of an ErrorInfo: a pairing, by whatever means, has to be begun again.
var CodeInterrupted = codes.PairingStopped.Name

// What a Pairing may be.
const (
	ByPhoneCode    = "code"
	ByPasskey      = "passkey"
	StageChallenge = "challenge"
	StageConfirm   = "confirm"
	StageLinking   = "linking" // nobody has anything to do
)

// ErrorInfo is the last thing that went wrong with a session, in words for people.
type ErrorInfo struct {
	Code    string `json:"Code"`
	Message string `json:"Message"`
}

// The codes of an ErrorInfo that say what a session waits for.
var (
	CodeStoreUnavailable = codes.StoreUnavailable.Name // the credential store
	CodeStoreFailed      = codes.StoreFailed.Name      // likewise: it answers, but with an error that is not foreseen
	CodeUnreachable      = codes.ConnectFailed.Name    // a way from this node to WhatsApp
	CodeProxy            = codes.ProxyFailed.Name      // likewise, by the proxy that is set for the account
)

// Restriction is what WhatsApp has put on an account for good, as far as we know: nothing is paired until
// somebody orders it. The zero value is none.
type Restriction struct {
	Code   int       `json:"Code,omitzero"` // of WhatsApp's refusal: 403, 406
	Reason string    `json:"Reason,omitzero"`
	Since  time.Time `json:"Since,omitzero"`
}

// Session is a running session, as callers' requests use it. router/api's errorTable says what follows from its errors.
type Session interface {
	// Wake says that somebody asks for the account. That ends a rest whose state has been told, and no pause between attempts.
	Wake()
	Snapshot() Snapshot
	// Changed returns a channel that is closed at the next change. Take it before Snapshot, so that none is missed.
	Changed() <-chan struct{}
	// Do carries out a command.
	Do(ctx context.Context, c Command) error
	// Written returns when any node can tell what Snapshot does, or ctx has ended.
	Written(ctx context.Context)
	// Answered reports that the caller of a message has its answer. The router has minted the key, as the caller sent none.
	Answered(key string)
}
