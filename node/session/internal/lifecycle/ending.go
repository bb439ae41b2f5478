package lifecycle

import (
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
)

// Ending is how a connection, or an attempt to connect, ended.
type Ending interface{ ending() }

type (
	// Stopped means that the session must end, or that its ownership has ended.
	Stopped struct{ Cause error }
	// Renewed means that WhatsApp wants a new connection after a pairing.
	Renewed struct{}
	// Ordered means that an order interrupted the connection.
	Ordered struct{}
	// Expired means that nobody linked the device in time.
	Expired struct{}
	// Lost means a temporary failure of the network, of WhatsApp's server or of the store.
	Lost struct {
		Code string
		Err  error
	}
	// Refused means that the credentials are invalid, or no longer valid. State tells which.
	Refused struct {
		State account.State
		Code  string
		Err   error
	}
	// Unfinished means that the phone linked this device but WhatsApp doesn't know it: the connection was lost too
	// early.
	Unfinished struct{}
	// Broken means a failure that an immediate retry would not cure.
	Broken struct {
		Code string
		Err  error
	}
	// Banned means a temporary ban. For is 0 if WhatsApp hasn't given its end.
	Banned struct {
		For time.Duration
		Err error
	}
	// Restricted means a ban or a lock without an end.
	Restricted struct{ account.Restriction }
	// Known means that the store already has a restriction of the account. Phone is "" if it had no device.
	Known struct {
		account.Restriction
		Phone string
	}
	// Crashed means that what WhatsApp sent to this account crashed a node's process. The account rests.
	Crashed struct{ *account.RestError }
	// Halted means that the store has the account as stopped by an operator. Phone, LID and Name are "" if it has no
	// device.
	Halted struct {
		Phone, LID, Name string
		Unconfirmed      bool
	}
	// Outdated means that WhatsApp refuses this version of WhatsApp Web.
	Outdated struct{}
	// Unrefreshed means the same, and that no other version is known.
	Unrefreshed struct{ Err error }
	// Replaced means that another client connected with the same credentials.
	Replaced struct{}
	// Contested means the same for an account that came from another gateway, which may still have its credentials. Each
	// connection of the one steps ratchets that the other doesn't know of, so the account stops until an order.
	Contested struct{}
)

func (Stopped) ending()     {}
func (Renewed) ending()     {}
func (Ordered) ending()     {}
func (Expired) ending()     {}
func (Lost) ending()        {}
func (Refused) ending()     {}
func (Unfinished) ending()  {}
func (Broken) ending()      {}
func (Banned) ending()      {}
func (Restricted) ending()  {}
func (Known) ending()       {}
func (Crashed) ending()     {}
func (Halted) ending()      {}
func (Outdated) ending()    {}
func (Unrefreshed) ending() {}
func (Replaced) ending()    {}
func (Contested) ending()   {}

// The codes of an account.ErrorInfo, beside those of package account.
var (
	CodeBanned       = codes.Banned.Name
	CodeLoggedOut    = codes.LoggedOut.Name
	CodeUnconfirmed  = codes.LogoutNotSure.Name // by WhatsApp: the phone may still list this device
	CodeLoginRefused = codes.LoginRefused.Name
	CodeLoginTimeout = codes.LoginTimeout.Name
	CodePairing      = codes.PairingFailed.Name
	CodeStreamError  = codes.StreamError.Name
	CodeDisconnected = codes.Disconnected.Name
	CodeDeaf         = codes.Deaf.Name            // WhatsApp does not answer
	CodeUnanswered   = codes.RetryUnanswered.Name // a recipient's request for a copy of a message, which comes again
	CodeCorrupt      = codes.CorruptStore.Name
	CodePanic        = codes.Panicked.Name
	CodeCrashed      = codes.Crashed.Name // the account rests, since a process died of what WhatsApp sent to it
	CodePaced        = codes.TooManyLogins.Name
	CodeOutdated     = codes.ClientOutdated.Name
	codeReplaced     = codes.StreamReplaced.Name
)

// WaitsForStore reports whether an error code is one of the store's.
func WaitsForStore(code string) bool {
	return code == account.CodeStoreUnavailable || code == account.CodeStoreFailed
}
