package account

import (
	"errors"
	"fmt"
	"time"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/ownership"
)

// Errors after which the message was not sent. A send can also return errors of package ownership: ErrUnknownOutcome
// means that the message may have been sent, and the others mean that the request should be retried at the next owner.
var (
	// ErrNotReady means that the session can't send in its current state.
	ErrNotReady = errors.New("the account is not ready")
	// ErrInvalidRecipient means that the recipient is neither a phone number nor a JID.
	ErrInvalidRecipient = address.ErrInvalid
	// ErrInvalidMessage means that a message is invalid. The wrapping error gives the reason.
	ErrInvalidMessage = codes.InvalidRequest.New("invalid message")
	// ErrFileTooLarge means that a file exceeds the size limit of the node or of WhatsApp.
	ErrFileTooLarge = codes.MediaTooLarge.New("the file is too large")
	// ErrFileUnsupported means that a file can't be sent as the requested type. The wrapping error lists what is
	// supported.
	ErrFileUnsupported = codes.MediaUnsupported.New("unsupported file")
	// ErrFetchFailed means that a file could not be fetched from its URL.
	ErrFetchFailed = codes.MediaFetchFailed.New("the file could not be fetched")
	// ErrUploadFailed means that none of WhatsApp's media hosts accepted the file.
	ErrUploadFailed = codes.UploadFailed.New("uploading the file to WhatsApp failed")
	// ErrMediaBusy means that too many file transfers are in flight.
	ErrMediaBusy = codes.MediaBusy.New("this node is transferring too many files")
	// ErrNoFile means that no file is known for a message.
	ErrNoFile = codes.MediaUnknown.New("no file was found for this message")
	// ErrReceivedFile means that a caller who may not read received messages asked to send the file of one.
	ErrReceivedFile = errors.New("the file was received from another person")
	// ErrFileGone means that WhatsApp's media hosts no longer have a file.
	ErrFileGone = codes.MediaGone.NewWithMessage("WhatsApp no longer has the file",
		"This file has expired at WhatsApp, or is about to; send the file itself instead")
	// ErrPhoneOffline means that the account's phone didn't respond.
	ErrPhoneOffline = codes.PhoneOffline.New("the account's phone is not responding")
	// ErrEditClosed means that a message is too old to be edited.
	ErrEditClosed = codes.EditClosed.New("a message can be edited for only 15 minutes")
	// ErrNotAdmin means that only admins of the group may do this.
	ErrNotAdmin = codes.NotAdmin.New("only group admins can do this")
	// ErrInvalidCountry means that the default country is not a valid country code.
	ErrInvalidCountry = codes.InvalidRequest.New("default_country must be a two-letter country code, such as AR")
	// ErrNoRecipientDevice means that the message couldn't be encrypted for any of the recipient's devices.
	ErrNoRecipientDevice = codes.SendFailed.NewWithMessage("message reached no device of the recipient",
		"Message reached no device of the recipient")
	// ErrNotOnWhatsApp means that the number has no WhatsApp account.
	ErrNotOnWhatsApp = codes.NotOnWhatsApp.New("number is not on WhatsApp")
	// ErrLIDUnknown means that no WhatsApp account has this LID.
	ErrLIDUnknown = codes.NotOnWhatsApp.NewWithMessage("WhatsApp has no user with this LID",
		"WhatsApp has no user with this LID")
	// ErrGroupUnknown means that the group doesn't exist.
	ErrGroupUnknown = codes.GroupUnknown.New("group not found")
	// ErrNotInGroup means that the account is not in the group.
	ErrNotInGroup = codes.RecipientRefused.NewWithMessage("this account is not in the group",
		"This account is not in the group")
	// ErrAdminsOnly means that only admins may write to the group, and the account isn't one.
	ErrAdminsOnly = codes.RecipientRefused.NewWithMessage("only admins can send messages to the group",
		"Only admins can send messages to this group")
	// ErrGroupChanged means that the group was changed concurrently.
	ErrGroupChanged = codes.GroupChanged.New("the group was changed concurrently")
	// ErrGroupFull means that a group has reached its member limit.
	ErrGroupFull = codes.GroupFull.New("the group is full")
	// ErrInviteRevoked means that an invite link was revoked or never existed.
	ErrInviteRevoked = codes.InviteRevoked.New("the invite link was revoked")
	// ErrNoPicture means that a person or group has no picture.
	ErrNoPicture = codes.NoPicture.New("there is no picture")
	// ErrPictureHidden means that a person hides their picture from the account.
	ErrPictureHidden = codes.PictureHidden.New("the picture is hidden from this account")
	// ErrNoCall means that no call with this ID is ringing.
	ErrNoCall = codes.CallUnknown.New("the call is not ringing")
	// ErrNoResponse means that WhatsApp didn't respond to a query that the message depends on.
	ErrNoResponse = codes.WhatsAppUnavailable.NewWithMessage("WhatsApp did not respond to a query",
		"WhatsApp did not respond, and the message was not sent; retry")
	// ErrAppStateTooLarge means that a collection, such as the address book, is too large to be downloaded.
	ErrAppStateTooLarge = codes.AppStateTooLarge.New("the phone's address book, chat settings or labels exceed 16 MiB")
	// ErrAppStateNotReady means that nothing was read or changed, because the account is not in sync with its phone.
	ErrAppStateNotReady = codes.AppStateNotReady.New("the account is not in sync with its phone")
	// ErrKeyReused means that the idempotency key was already used with a different body.
	ErrKeyReused = codes.KeyReused.New("idempotency key was used for another message")
	// ErrOverloaded means that the node has too many sends to start another in time. Nothing was stored or sent. The message has no
	// punctuation that would make Sanitize search it, because a rejection must be cheap.
	ErrOverloaded = codes.ServerBusy.NewWithMessage("the node is overloaded",
		"The account's node is overloaded; retry after Retry-After, or queue the message in the outbox")
	// ErrBusy means that the account's send queue is full.
	ErrBusy = codes.SessionBusy.NewWithMessage("too many messages are queued for this account",
		"Too many messages are queued for this account; retry")
)

// ErrDeleted means that the account is being deleted. Afterwards, its ID refers to a new account.
var ErrDeleted = errors.New("the account was deleted, and its data is still being removed")

// Pairing errors.
var (
	// ErrPairingExpired means that all QR codes expired without being scanned.
	ErrPairingExpired = errors.New("no QR code was scanned in time")
	// ErrAlreadyPaired means that the account is already paired.
	ErrAlreadyPaired = errors.New("session is already paired")
	// ErrStopped means that an operator has stopped the account.
	ErrStopped = errors.New("the account is stopped")
	// ErrInvalidPhone means that a phone number isn't valid for a pairing code.
	ErrInvalidPhone = errors.New("not a phone number with its country code")
	// ErrWrongPhone means that a number may not be linked, because it isn't Settings.ExpectedPhone.
	ErrWrongPhone = codes.WrongPhone.New("the phone's number is not the account's expected_phone")
	// ErrInvalidPasskey means that a passkey response is malformed, or that WhatsApp rejected it.
	ErrInvalidPasskey = errors.New("invalid passkey response")
	// ErrNoPasskeyPending means that WhatsApp isn't waiting for this passkey step.
	ErrNoPasskeyPending = errors.New("no passkey or confirmation is pending")
	// ErrPasskeyPending means that pairing has reached a passkey step, so a new code would be useless.
	ErrPasskeyPending = errors.New("WhatsApp is waiting for a passkey or its confirmation")
	// ErrPairingInterrupted means that pairing must start over.
	ErrPairingInterrupted = errors.New("linking was interrupted")
)

// Errors of the credential store. Each wraps its cause.
var (
	// ErrStoreUnavailable means that the database is unreachable, read-only or full. Either nothing was written, or the
	// commit wasn't confirmed.
	ErrStoreUnavailable = codes.StoreUnavailable.NewWithMessage("database unavailable",
		"Credential store unavailable, message not sent - retry")
	// ErrStoreFailed means that the database is reachable but failed a statement for an unexpected reason. It matches
	// ErrStoreUnavailable, because code handles both alike and only the message differs.
	ErrStoreFailed error = storeFailed{codes.StoreFailed.New("database query failed")}
	// ErrStoreDamaged means that the SQLite file is damaged. A statement that finds the damage also fails with ErrStoreFailed.
	ErrStoreDamaged = errors.New("the database is damaged; restore a backup: see 'session-manager manual backups'")
	// ErrValueRejected means that the database rejected a value. Nothing was written.
	ErrValueRejected = errors.New("the database rejected a value")
	// ErrCorrupt means that the account's stored credentials cannot be read.
	ErrCorrupt = errors.New("stored credentials are corrupt")
)

type storeFailed struct{ error }

func (e storeFailed) Unwrap() error      { return e.error }
func (storeFailed) Is(target error) bool { return target == ErrStoreUnavailable }

// PacedError means that a message was not sent because the account's send pace doesn't allow it yet.
type PacedError struct{ Remaining time.Duration }

func (e *PacedError) Error() string {
	return fmt.Sprintf("this account can send its next message in %v", e.Remaining.Round(time.Millisecond))
}

// ThrottledError means that WhatsApp is throttling the account's number lookups. Nothing was sent.
type ThrottledError struct{ Remaining time.Duration }

func (e *ThrottledError) Error() string {
	return fmt.Sprintf("WhatsApp has paused number lookups for this account for %v", e.Remaining.Round(time.Second))
}

// DailyLimitError means that the account has reached its daily limit of checked numbers.
type DailyLimitError struct{ Remaining time.Duration }

func (e *DailyLimitError) Error() string {
	return fmt.Sprintf("this account has reached its daily limit of number checks; retry in %v", e.Remaining.Round(time.Second))
}

// RestrictedError means that an account has no device, and must not be paired because it is restricted.
type RestrictedError struct {
	Restriction
	Phone string // "+549..." of the account's last device; empty if it had none
}

func (e *RestrictedError) Error() string { return e.Reason }

// StoppedError means that an account was stopped, and that only a command starts it again.
type StoppedError struct {
	Phone, LID, Name string    // as in Snapshot; empty if the account isn't paired
	Unconfirmed      bool      // as in Snapshot
	Cause            ErrorInfo // zero unless the account has stopped itself
}

func (*StoppedError) Error() string { return "the account was stopped on request" }

// QuarantinedError means that an account must stay offline for a while, because data that WhatsApp sent to it crashed a
// node and would do so again.
type QuarantinedError struct {
	Remaining time.Duration // time until the quarantine ends
	Cause     string        // description of the crash
}

func (e *QuarantinedError) Error() string {
	return fmt.Sprintf(
		"data that WhatsApp sent to this account crashed a node (%s); the account is paused for %v, or until POST /session/restart",
		e.Cause, e.Remaining.Round(time.Second))
}

// IncompleteAlbumError means that an album was interrupted after a part of it had been sent. A retry with the same key completes it.
type IncompleteAlbumError struct{ Reason string }

func (e *IncompleteAlbumError) Error() string { return "the album is incomplete: " + e.Reason }

// Unwrap returns ownership.ErrUnknownOutcome, which also asks for a retry with the same key.
func (e *IncompleteAlbumError) Unwrap() error { return ownership.ErrUnknownOutcome }

// ErrSuspended means that the store is suspended after a restore; see ownership.Restore.
var ErrSuspended = codes.OnHold.New("the database was restored and is on hold: " +
	"no account connects and no webhook is called until an operator runs session-manager resume")

// Errors of the version rule. The wrapping error names the feature.
var (
	// ErrUpgradeIncomplete means that a node might misread a feature.
	ErrUpgradeIncomplete = codes.UpgradeIncomplete.New("the cluster's upgrade is incomplete")
	// ErrRollbackKept means that a feature would lock the previous release out, which the operator has forbidden.
	ErrRollbackKept = codes.RollbackKept.New("the operator is keeping a rollback possible")
)
