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
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/lifecycle"
	"session-manager/node/session/internal/lookup"
)

// An account is linked by a QR code that the phone scans, or by what is here: a code that its user types in, and a passkey, which
// WhatsApp asks some accounts for after the scan.

// pairer runs the commands that link an account.
type pairer struct {
	conn      *conn.Conn
	state     *stateTracker
	handedOff atomic.Bool // the session has confirmed the passkey of the last pairing by itself
}

const (
	// leastPhone and mostPhone are how many digits a number has with its country code (ITU-T E.164, section 6.2.1). The
	// shortest ones that WhatsApp knows have 7.
	leastPhone, mostPhone = 7, 15
	// shownAs is what the phone shows of this device while the code is typed in. WhatsApp takes the names of common browsers
	// and systems only.
	shownAs = "Chrome (Linux)"
)

// phoneDigits returns the digits of a number as people write it.
func phoneDigits(phone string) (string, error) {
	number := addr.NormalizeNumber(phone)
	if !addr.IsDigits(number) || len(number) < leastPhone || len(number) > mostPhone || number[0] == '0' {
		return "", account.ErrInvalidPhone
	}
	return number, nil
}

// PairByCode makes a code for the user of the phone with this number. It fails with ErrInvalidPhone, with ErrPasskeyAsked, with
// ErrNotReady where WhatsApp does not wait for a device to be linked, and with what WhatsApp says.
func (p *pairer) PairByCode(ctx context.Context, phone string) (account.Pairing, error) {
	number, err := phoneDigits(phone)
	if err != nil {
		return account.Pairing{}, err
	}
	if p.state.peek().Pairing.Method == account.ByPasskey {
		return account.Pairing{}, account.ErrPasskeyAsked
	}
	client, err := p.unpaired()
	if err != nil {
		return account.Pairing{}, err
	}
	code, err := p.askForCode(ctx, client, number)
	var refusal *account.Refusal
	if other := lookup.Other(number); errors.As(err, &refusal) && refusal.Code != conn.CodeRateOverLimit && other != "" {
		// The account may be known by the other national form. Only devices that are linked can look that up.
		again, otherErr := p.askForCode(ctx, client, other)
		if second := (*account.Refusal)(nil); !errors.As(otherErr, &second) || second.Code == conn.CodeRateOverLimit {
			code, err = again, otherErr
		}
	}
	if errors.As(err, &refusal) && refusal.Code != conn.CodeRateOverLimit {
		return account.Pairing{}, fmt.Errorf("%w: %w", account.ErrInvalidPhone, err)
	}
	if err != nil {
		return account.Pairing{}, err
	}
	p.conn.Post(phoneCode(code))
	for { // run answers the phone from now on
		changed := p.state.Changed()
		now := p.state.peek()
		switch {
		case now.Pairing.Code == code:
			return now.Pairing, nil
		case now.Pairing.Method == account.ByPasskey: // it was asked for meanwhile
			return account.Pairing{}, account.ErrPasskeyAsked
		case now.Ending, now.State != account.QRRequired:
			return account.Pairing{}, account.ErrNotReady
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return account.Pairing{}, account.ErrNotReady
		}
	}
}

// askForCode returns a code for the user of a phone, or what pairingError makes of the error.
func (p *pairer) askForCode(ctx context.Context, client *whatsmeow.Client, number string) (code string, err error) {
	err = p.conn.SafeCall(func() (err error) {
		code, err = client.PairPhone(ctx, number, true, whatsmeow.PairClientChrome, shownAs)
		return err
	})
	return code, p.pairingError(err)
}

// phoneCode is the event that a code was made.
type phoneCode string

// unpaired returns the client of a session that waits to be linked.
func (p *pairer) unpaired() (*whatsmeow.Client, error) {
	now := p.conn.Current()
	switch {
	case now.Stopping != nil:
		return nil, now.Stopping
	case now.State != account.QRRequired || now.Client == nil:
		return nil, fmt.Errorf("%w: %s", account.ErrNotReady, now.State)
	}
	return now.Client, nil
}

// pairingError returns an error of whatsmeow as callers know it.
func (p *pairer) pairingError(err error) error {
	if err == nil {
		return nil
	}
	if refusal := p.conn.Refusal(err); refusal != nil {
		return refusal
	}
	if conn.IsDisconnect(err) || p.conn.Context().Err() != nil || errors.Is(err, whatsmeow.ErrIQDisconnected) {
		return fmt.Errorf("%w: %w", account.ErrNotReady, err)
	}
	return fmt.Errorf("%w: %w", account.ErrNoAnswer, err)
}

// AnswerPasskey hands on what the account's owner has signed. It fails with ErrInvalidPasskey, ErrNoPasskeyAsked and
// ErrPairingInterrupted.
func (p *pairer) AnswerPasskey(ctx context.Context, credential []byte) error {
	client, err := p.atStage(account.StageChallenge)
	if err != nil {
		return err
	}
	var answer types.WebAuthnResponse
	if err := json.Unmarshal(credential, &answer); err != nil {
		if wrong, ok := errors.AsType[*json.UnmarshalTypeError](err); ok && wrong.Field != "" {
			return fmt.Errorf("%w: field %q has the wrong type", account.ErrInvalidPasskey, wrong.Field)
		}
		return fmt.Errorf("%w: rawId and the fields of response must be strings in base64url", account.ErrInvalidPasskey)
	}
	r := &answer.Response
	if answer.ID == "" || len(answer.RawID) == 0 || len(r.ClientDataJSON) == 0 || len(r.AuthenticatorData) == 0 || len(r.Signature) == 0 {
		return fmt.Errorf("%w: want id, rawId and response with clientDataJSON, authenticatorData and signature", account.ErrInvalidPasskey)
	}
	err = p.pairingError(p.conn.SafeCall(func() error { return client.SendPasskeyResponse(ctx, &answer) }))
	var refusal *account.Refusal
	if errors.As(err, &refusal) && refusal.Code != conn.CodeRateOverLimit {
		return fmt.Errorf("%w: %w", account.ErrInvalidPasskey, err)
	}
	return err
}

// ConfirmPasskey lets WhatsApp link the device. It fails with ErrNoPasskeyAsked and ErrPairingInterrupted. Where the session has
// confirmed by itself, it does nothing.
func (p *pairer) ConfirmPasskey(ctx context.Context) error {
	client, err := p.atStage(account.StageConfirm)
	if errors.Is(err, account.ErrNoPasskeyAsked) && p.handedOff.Load() {
		return nil
	}
	if err != nil {
		return err
	}
	return p.pairingError(p.conn.SafeCall(func() error { return client.SendPasskeyConfirmation(ctx) }))
}

// confirmHandoff confirms a passkey whose phone shows no code: the answer has proved that it comes from the screen that was scanned.
func (p *pairer) confirmHandoff(client *whatsmeow.Client) {
	p.handedOff.Store(true)
	link := p.conn.Current().ConnCtx
	p.conn.Node.Work.Go(func() {
		if err := p.conn.SafeCall(func() error { return client.SendPasskeyConfirmation(link) }); err != nil && link.Err() == nil {
			p.conn.Post(&events.PairPasskeyError{Error: err, Continuation: true})
		}
	})
}

// atStage returns the client while a pairing by a passkey is at a stage.
func (p *pairer) atStage(stage string) (*whatsmeow.Client, error) {
	now, interrupted := p.state.peekInterrupted()
	switch {
	case interrupted:
		return nil, account.ErrPairingInterrupted
	case now.Pairing.Stage != stage:
		return nil, account.ErrNoPasskeyAsked
	}
	return p.unpaired()
}

// RenewQR starts a pairing, unless one is on its way. It returns account.ErrAlreadyPaired if the account has
// credentials.
func (p *pairer) RenewQR(context.Context) error {
	switch now := p.state.peek(); {
	case now.Pending:
		return nil
	case now.State == account.Ready, now.State == account.Reconnecting, now.State == account.DisconnectedRecoverable:
		return account.ErrAlreadyPaired
	}
	p.state.step(lifecycle.Request{WantsQR: true})
	return nil
}
