package session

import (
	"encoding/json"
	"errors"
	"testing"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
)

// signed waits for WhatsApp's request for a passkey, and returns the user's answer.
func (w *world) signed(s *Session) []byte {
	w.t.Helper()
	w.eventually("a passkey is asked for", func() bool { return s.Snapshot().Pairing.Stage == account.StageChallenge })
	var request types.WebAuthnPublicKey
	if err := json.Unmarshal([]byte(s.Snapshot().Pairing.Request), &request); err != nil {
		w.t.Fatal(err)
	}
	answer, err := w.emu.AnswerPasskey(mine, request)
	if err != nil {
		w.t.Fatal(err)
	}
	text, err := json.Marshal(answer)
	if err != nil {
		w.t.Fatal(err)
	}
	return text
}

// WhatsApp may ask for a passkey after a scan or a typed code. Once the user has signed, there is no code to compare,
// because the phone shows none. A caller who confirms anyway gets no error.
func TestPasskeyLinks(t *testing.T) {
	t.Parallel()
	for name, begin := range map[string]func(*world, *Session) error{
		"scanned": func(w *world, s *Session) error {
			_, err := w.emu.Scan(w.t.Context(), mine, s.Snapshot().QR)
			return err
		},
		"typed in": func(w *world, s *Session) error {
			code, err := s.pairer.PairByCode(w.t.Context(), mine)
			if err == nil {
				_, err = w.emu.EnterCode(w.t.Context(), mine, code.Code)
			}
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			if _, err := w.emu.AddPhone(mine, "phone"); err != nil {
				t.Fatal(err)
			}
			if err := w.emu.RequirePasskey(mine); err != nil {
				t.Fatal(err)
			}
			s := w.start(newMemory(t))
			w.waitFor(s, account.QRRequired)
			if err := s.pairer.ConfirmPasskey(t.Context()); !errors.Is(err, account.ErrNoPasskeyAsked) {
				t.Error("a confirmation that nobody waits for:", err)
			}
			if err := begin(w, s); err != nil {
				t.Fatal(err)
			}
			answer := w.signed(s)
			if !s.Linking() {
				t.Error("the account may be given up while its owner signs")
			}
			if err := s.pairer.AnswerPasskey(t.Context(), answer); err != nil {
				t.Fatal(err)
			}
			w.waitFor(s, account.Ready)
			if err := s.pairer.ConfirmPasskey(t.Context()); err != nil {
				t.Error("a confirmation of what is done:", err)
			}
			if _, err := s.operator.Logout(t.Context()); err != nil {
				t.Fatal(err)
			}
			if err := s.operator.Restart(t.Context()); err != nil {
				t.Fatal(err)
			}
			w.waitFor(s, account.QRRequired)
			if err := s.pairer.ConfirmPasskey(t.Context()); !errors.Is(err, account.ErrNoPasskeyAsked) {
				t.Error("a confirmation that the next pairing doesn't wait for:", err)
			}
		})
	}
}
