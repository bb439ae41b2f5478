package session

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"sync/atomic"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/lib/numberform"
	"session-manager/node/lib/numberplan"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lifecycle"
)

// pairer runs the commands that link an account. The user either scans a QR code or types a code into the phone. For
// some accounts, WhatsApp then asks for a passkey.
type pairer struct {
	conn          *conn.Conn
	state         *stateTracker
	autoConfirmed atomic.Bool // the session confirmed the last pairing's passkey automatically
	refused       atomic.Bool // allowLink has refused a phone on this connection
}

const (
	// minPhoneDigits is the length of the shortest number that whatsmeow pairs, with its country code.
	minPhoneDigits = 7
	// displayName is the device name that the phone shows while the user types the code. WhatsApp accepts only the
	// names of common browsers and operating systems.
	displayName = "Chrome (Linux)"
)

// phoneDigits validates a formatted phone number and returns its digits.
func phoneDigits(phone string) (string, error) {
	number, err := numberplan.Parse(phone)
	if err != nil || len(number) < minPhoneDigits {
		return "", account.ErrInvalidPhone
	}
	return number, nil
}

// PairByCode requests a code for the user to type into the phone with the given number. It fails with ErrInvalidPhone,
// ErrWrongPhone, ErrPasskeyPending, ErrNotReady if the session isn't waiting to be linked, or WhatsApp's rejection.
func (p *pairer) PairByCode(ctx context.Context, phone string) (account.Pairing, error) {
	number, err := phoneDigits(phone)
	if err != nil {
		return account.Pairing{}, err
	}
	if !p.isExpected(number) {
		return account.Pairing{}, account.ErrWrongPhone
	}
	if p.state.peek().Pairing.Method == account.ByPasskey {
		return account.Pairing{}, account.ErrPasskeyPending
	}
	client, err := p.unpairedClient()
	if err != nil {
		return account.Pairing{}, err
	}
	code, err := p.requestCode(ctx, client, number)
	if other := numberform.Other(number); isInputRejected(err) && other != "" {
		// WhatsApp may know the account by the other national form, and only linked devices can look that up.
		otherCode, otherErr := p.requestCode(ctx, client, other)
		if !isInputRejected(otherErr) {
			code, err = otherCode, otherErr
		}
	}
	if isInputRejected(err) {
		return account.Pairing{}, fmt.Errorf("%w: %w", account.ErrInvalidPhone, err)
	}
	if err != nil {
		return account.Pairing{}, err
	}
	p.conn.Post(phoneCode(code))
	for { // wait until the run loop has recorded the code
		changed := p.state.Changed()
		snapshot := p.state.peek()
		switch {
		case snapshot.Pairing.Code == code:
			return snapshot.Pairing, nil
		case snapshot.Pairing.Method == account.ByPasskey: // WhatsApp asked for a passkey in the meantime
			return account.Pairing{}, account.ErrPasskeyPending
		case snapshot.Ending, snapshot.State != account.QRRequired:
			return account.Pairing{}, account.ErrNotReady
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return account.Pairing{}, account.ErrNotReady
		}
	}
}

// requestCode requests a pairing code for a number. It translates errors with pairingError.
func (p *pairer) requestCode(ctx context.Context, client *whatsmeow.Client, number string) (code string, err error) {
	err = p.conn.SafeCall(func() (err error) {
		code, err = client.PairPhone(ctx, number, true, whatsmeow.PairClientChrome, displayName)
		return err
	})
	return code, p.pairingError(err)
}

// phoneCode is the event for a new pairing code.
type phoneCode string

// unpairedClient returns the client if the session is waiting to be linked.
func (p *pairer) unpairedClient() (*whatsmeow.Client, error) {
	current := p.conn.Current()
	switch {
	case current.Stopping != nil:
		return nil, current.Stopping
	case current.State != account.QRRequired || current.Client == nil:
		return nil, fmt.Errorf("%w: %s", account.ErrNotReady, current.State)
	}
	return current.Client, nil
}

// isInputRejected reports whether WhatsApp rejected a request because of the number or the passkey in it.
func isInputRejected(err error) bool {
	rejection, ok := errors.AsType[*account.RejectedError](err)
	return ok && rejection.Code != conn.CodeRateOverLimit && rejection.Code != conn.CodeNotImplemented
}

// pairingError translates a whatsmeow error into one of package account.
func (p *pairer) pairingError(err error) error {
	if err == nil {
		return nil
	}
	if rejection := p.conn.TranslateError(err); rejection != nil {
		return rejection
	}
	if conn.IsDisconnect(err) || p.conn.Context().Err() != nil || errors.Is(err, whatsmeow.ErrIQDisconnected) {
		return fmt.Errorf("%w: %w", account.ErrNotReady, err)
	}
	return fmt.Errorf("%w: %w", account.ErrNoResponse, err)
}

// SubmitPasskey sends the credential that the user has signed to WhatsApp. It fails with ErrInvalidPasskey,
// ErrNoPasskeyPending or ErrPairingInterrupted.
func (p *pairer) SubmitPasskey(ctx context.Context, credential []byte) error {
	client, err := p.clientAtStage(account.StageChallenge)
	if err != nil {
		return err
	}
	var response types.WebAuthnResponse
	if err := json.Unmarshal(credential, &response); err != nil {
		if typeErr, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && typeErr.Field != "" {
			return fmt.Errorf("%w: field %q has the wrong type", account.ErrInvalidPasskey, typeErr.Field)
		}
		return fmt.Errorf("%w: rawId and the fields of response must be base64url strings", account.ErrInvalidPasskey)
	}
	r := &response.Response
	if response.ID == "" || len(response.RawID) == 0 || len(r.ClientDataJSON) == 0 || len(r.AuthenticatorData) == 0 || len(r.Signature) == 0 {
		return fmt.Errorf("%w: id, rawId and response (with clientDataJSON, authenticatorData and signature) are required",
			account.ErrInvalidPasskey)
	}
	err = p.pairingError(p.conn.SafeCall(func() error { return client.SendPasskeyResponse(ctx, &response) }))
	if isInputRejected(err) {
		return fmt.Errorf("%w: %w", account.ErrInvalidPasskey, err)
	}
	return err
}

// ConfirmPasskey tells WhatsApp to link the device. It fails with ErrNoPasskeyPending or ErrPairingInterrupted. It does
// nothing if the session has already confirmed automatically.
func (p *pairer) ConfirmPasskey(ctx context.Context) error {
	client, err := p.clientAtStage(account.StageConfirm)
	if errors.Is(err, account.ErrNoPasskeyPending) && p.autoConfirmed.Load() {
		return nil
	}
	if err != nil {
		return err
	}
	return p.pairingError(p.conn.SafeCall(func() error { return client.SendPasskeyConfirmation(ctx) }))
}

// confirmHandoff confirms a passkey automatically. The phone shows no code in this case, because the response has
// proved that it comes from the screen that was scanned.
func (p *pairer) confirmHandoff(client *whatsmeow.Client) {
	p.autoConfirmed.Store(true)
	connCtx := p.conn.Current().ConnCtx
	p.conn.Node.Work.Go(func() {
		if err := p.conn.SafeCall(func() error { return client.SendPasskeyConfirmation(connCtx) }); err != nil && connCtx.Err() == nil {
			p.conn.Post(&events.PairPasskeyError{Error: err, Continuation: true})
		}
	})
}

// clientAtStage returns the client if a passkey pairing is at the given stage.
func (p *pairer) clientAtStage(stage string) (*whatsmeow.Client, error) {
	snapshot, interrupted := p.state.peekInterrupted()
	switch {
	case interrupted:
		return nil, account.ErrPairingInterrupted
	case snapshot.Pairing.Stage != stage:
		return nil, account.ErrNoPasskeyPending
	}
	return p.unpairedClient()
}

// RenewQR starts a pairing, unless one is in progress. It returns account.ErrAlreadyPaired if the account has
// credentials.
func (p *pairer) RenewQR(context.Context) error {
	switch snapshot := p.state.peek(); {
	case snapshot.Pending:
		return nil
	case snapshot.State == account.Ready, snapshot.State == account.Reconnecting, snapshot.State == account.DisconnectedRecoverable:
		return account.ErrAlreadyPaired
	}
	p.state.step(lifecycle.Request{WantsQR: true})
	return nil
}
