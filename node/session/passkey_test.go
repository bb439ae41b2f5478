package session

import (
	"encoding/json"
	"errors"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// signPasskey waits for WhatsApp's passkey challenge, and returns the user's response.
func (fx *fixture) signPasskey(s *Session) []byte {
	fx.t.Helper()
	fx.eventually("the passkey challenge", func() bool { return s.Snapshot().Pairing.Stage == account.StageChallenge })
	var request types.WebAuthnPublicKey
	if err := json.Unmarshal([]byte(s.Snapshot().Pairing.Request), &request); err != nil {
		fx.t.Fatal(err)
	}
	response, err := fx.emu.AnswerPasskey(mine, request)
	if err != nil {
		fx.t.Fatal(err)
	}
	text, err := json.Marshal(response)
	if err != nil {
		fx.t.Fatal(err)
	}
	return text
}

// WhatsApp may ask for a passkey after a scan or a typed code. Once the user has signed, there is no code to compare,
// because the phone shows none. A caller that confirms anyway gets no error.
func TestPasskeyLinksDevice(t *testing.T) {
	t.Parallel()
	for name, startPairing := range map[string]func(*fixture, *Session) error{
		"scanned": func(fx *fixture, s *Session) error {
			_, err := fx.emu.Scan(fx.t.Context(), mine, s.Snapshot().QR)
			return err
		},
		"typed in": func(fx *fixture, s *Session) error {
			code, err := s.pairer.PairByCode(fx.t.Context(), mine)
			if err == nil {
				_, err = fx.emu.EnterCode(fx.t.Context(), mine, code.Code)
			}
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			fx := newFixture(t)
			if _, err := fx.emu.AddPhone(mine, "phone"); err != nil {
				t.Fatal(err)
			}
			if err := fx.emu.RequirePasskey(mine); err != nil {
				t.Fatal(err)
			}
			s := fx.start(newFakeAccount(t))
			fx.waitState(s, account.QRRequired)
			if err := s.pairer.ConfirmPasskey(t.Context()); !errors.Is(err, account.ErrNoPasskeyPending) {
				t.Error("ConfirmPasskey before the pairing: want ErrNoPasskeyPending, got", err)
			}
			if err := startPairing(fx, s); err != nil {
				t.Fatal(err)
			}
			response := fx.signPasskey(s)
			if !s.Linking() {
				t.Error("Linking() = false while the user signs, so the session could be evicted")
			}
			if err := s.pairer.SubmitPasskey(t.Context(), response); err != nil {
				t.Fatal(err)
			}
			fx.waitState(s, account.Ready)
			if err := s.pairer.ConfirmPasskey(t.Context()); err != nil {
				t.Error("ConfirmPasskey after the pairing:", err)
			}
			if _, err := s.operator.Logout(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := s.operator.Restart(t.Context()); err != nil {
				t.Fatal(err)
			}
			fx.waitState(s, account.QRRequired)
			if err := s.pairer.ConfirmPasskey(t.Context()); !errors.Is(err, account.ErrNoPasskeyPending) {
				t.Error("ConfirmPasskey during the next pairing: want ErrNoPasskeyPending, got", err)
			}
		})
	}
}
