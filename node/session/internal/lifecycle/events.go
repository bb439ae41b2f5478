package lifecycle

import (
	"time"

	"session-manager/node/account"
)

// Event is something that happened to a session, for Machine.Step.
type Event interface{ event() }

// Events that report the results of effects, and the account's stored state.
type (
	// Begin reports that the session has started.
	Begin struct{}
	// Found reports that the account has been read and has a client.
	Found struct {
		Phone       string // empty if no device is paired
		Unproven    bool   // the device is linked, but has no recorded login
		Unreachable error  // why this node can't reach WhatsApp; nil if there is no known problem
		Interrupted bool   // the previous session, maybe on another node, ended during a pairing by code or passkey
		Unconfirmed bool   // the previous session logged the last device out, and WhatsApp didn't confirm it
	}
	// Restored reports what the previous session stored: when the account was last connected, why it was unlinked, and
	// how often the QR code of a new account was fetched.
	Restored struct {
		OfflineSince time.Time
		Unlinked     account.ErrorInfo
		LastPhone    string
		UnlinkedAt   time.Time
		RelinkedAt   time.Time
		Fetches      int
		Activity     account.Activity
	}
	// CodeFetched reports that a caller fetched the QR code.
	CodeFetched struct{}
	// Elapsed reports that a Wait is over, or that Proceed ended it early.
	Elapsed struct{}
	// StoreRecovered reports that the store accepts writes again, during a Wait with Store set.
	StoreRecovered struct{}
	// Refreshed reports that there is a version of WhatsApp Web other than the rejected one. The account may try it
	// after In. If Err is set, there is none.
	Refreshed struct {
		In  time.Duration
		Err error
	}
	// Deleted reports that the stored device has been deleted.
	Deleted struct{}
	// DeleteFailed reports a temporary failure to delete the device. Code is the store's error code.
	DeleteFailed struct {
		Code string
		Err  error
	}
	// Ended reports that the connection is closed, or that there was none.
	Ended struct{ How Ending }
)

// Events from callers, operators and the node. They may arrive at any time.
type (
	// Request reports that a caller asked for the account. If WantsQR is set, the caller gets a QR code and not the
	// state.
	Request struct{ WantsQR bool }
	// Restart requests a new attempt, whatever the session is waiting for. SettingsChanged is set if the settings have
	// changed since the current connection began.
	Restart struct{ SettingsChanged bool }
	// Halt stops the account until a Restart.
	Halt struct{}
	// Unlink logs the account out. Confirmed is set if WhatsApp has confirmed that the device is no longer linked.
	Unlink struct{ Confirmed bool }
	// Stop reports that the session is about to end on this node.
	Stop struct{}
)

// Events of a connection.
type (
	// Codes holds QR codes from WhatsApp, to be shown one after the other.
	Codes struct{ Codes []string }
	// NewSecret replaces the secret in the QR codes, because WhatsApp has retired the old one. Both are in base64, as
	// in the codes.
	NewSecret struct{ Old, New string }
	// PhoneCode holds a code for the user to type into the phone.
	PhoneCode struct{ Code string }
	// PasskeyRequested reports that WhatsApp asks the user for a passkey. Request is the challenge to sign, as JSON.
	PasskeyRequested struct{ Request string }
	// PasskeyAccepted reports that WhatsApp accepted the passkey. The user must confirm that the phone shows Code. If
	// Code is empty, the phone shows none, and the session confirms automatically.
	PasskeyAccepted struct{ Code string }
	// Scanned reports that the phone has linked this device.
	Scanned struct{}
	// Renewal reports that WhatsApp asks for a new connection (515).
	Renewal struct{}
	// LoggedIn reports that the account is online.
	LoggedIn struct{ Phone, LID, Name string }
	// NameChanged reports that the account's name has changed.
	NameChanged struct{ Name string }
	// Overdue reports that the last Deadline has passed.
	Overdue struct{}
	// Dropped reports that the socket closed without an error from WhatsApp.
	Dropped struct{}
	// LoginRefused reports that WhatsApp rejected the login or, if no device is paired, the registration.
	LoginRefused struct {
		Reason int
		Text   string
	}
	// StreamFailed reports that WhatsApp ended the stream with an error code.
	StreamFailed struct{ Code string }
)

func (Begin) event()            {}
func (Found) event()            {}
func (Restored) event()         {}
func (CodeFetched) event()      {}
func (Elapsed) event()          {}
func (StoreRecovered) event()   {}
func (Refreshed) event()        {}
func (Deleted) event()          {}
func (DeleteFailed) event()     {}
func (Ended) event()            {}
func (Request) event()          {}
func (Restart) event()          {}
func (Halt) event()             {}
func (Unlink) event()           {}
func (Stop) event()             {}
func (Codes) event()            {}
func (NewSecret) event()        {}
func (PhoneCode) event()        {}
func (PasskeyRequested) event() {}
func (PasskeyAccepted) event()  {}
func (Scanned) event()          {}
func (Renewal) event()          {}
func (LoggedIn) event()         {}
func (NameChanged) event()      {}
func (Overdue) event()          {}
func (Dropped) event()          {}
func (LoginRefused) event()     {}
func (StreamFailed) event()     {}
