package signal

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"go.mau.fi/libsignal/protocol"
	"go.mau.fi/libsignal/session"
	"go.mau.fi/libsignal/signalerror"
	"go.mau.fi/libsignal/state/record"
	"go.mau.fi/libsignal/util/optional"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/stanza"
)

// Decrypted is the plaintext of a pairwise message and its position in the session.
type Decrypted struct {
	Plain   []byte
	Session string   // distinguishes the sessions with one sender
	Chain   [32]byte // the ratchet key
}

// Decrypt decrypts a ciphertext of type pkmsg or msg. For a pkmsg, it calls trust to verify the sender's identity key.
// If only the padding is invalid, Decrypt returns the position along with the error.
func (p *Party) Decrypt(sender types.JID, enc *stanza.Node, trust func(key [32]byte) error) (Decrypted, error) {
	ctx := context.Background()
	address := sender.SignalAddress()
	builder := session.NewBuilderFromSignal(p, address, format)
	known, err := p.LoadSession(ctx, address)
	if err != nil {
		return Decrypted{}, err
	}
	var inner *protocol.SignalMessage
	used := optional.NewEmptyUint32() // ID of the one-time key
	switch kind, ciphertext := stanza.Text(enc, "type"), stanza.Bytes(enc); kind {
	case "pkmsg":
		message, err := protocol.NewPreKeySignalMessageFromBytes(ciphertext, format.PreKeySignalMessage, format.SignalMessage)
		if err != nil {
			return Decrypted{}, err
		}
		if err = trust(message.IdentityKey().PublicKey().PublicKey()); err != nil {
			return Decrypted{}, err
		}
		if used, err = builder.Process(ctx, known, message); err != nil {
			return Decrypted{}, err
		}
		inner = message.WhisperMessage()
	case "msg":
		if known.IsFresh() {
			return Decrypted{}, fmt.Errorf("%w %s", signalerror.ErrNoSessionForUser, address)
		}
		if inner, err = protocol.NewSignalMessageFromBytes(ciphertext, format.SignalMessage); err != nil {
			return Decrypted{}, err
		}
	default:
		return Decrypted{}, fmt.Errorf("ciphertext of type %q", kind)
	}
	padded, updated, err := decryptWith(ctx, session.NewCipher(builder, address), known, inner)
	if err != nil {
		return Decrypted{}, err
	}
	if err = p.Sessions.PutSession(ctx, address.String(), format.Session.Serialize(updated)); err != nil {
		return Decrypted{}, err
	}
	if !used.IsEmpty {
		if err = p.RemovePreKey(ctx, used.Value); err != nil {
			return Decrypted{}, err
		}
	}
	current, err := p.LoadSession(ctx, address)
	if err != nil {
		return Decrypted{}, err
	}
	plain, err := unpad(padded)
	return Decrypted{Plain: plain, Session: string(current.SessionState().SenderBaseKey()), Chain: inner.SenderRatchetKey().PublicKey()}, err
}

// decryptWith decrypts a message with the session that it belongs to, makes that session current and returns the
// updated record. Other sessions are left unchanged: if both sides started one at the same time, either may be used
// next. libsignal's Go port, unlike the versions in phones, also advances the sessions that fail to decrypt.
func decryptWith(ctx context.Context, cipher *session.Cipher, known *record.Session, message *protocol.SignalMessage) (
	[]byte, *record.SessionStructure, error,
) {
	raw := known.Serialize()
	for i := -1; i < len(known.PreviousSessionStates()); i++ { // -1 is the current session
		all, err := format.Session.Deserialize(raw)
		if err != nil {
			return nil, nil, err
		}
		tried := all.SessionState
		if i >= 0 {
			tried = all.PreviousStates[i]
			all.PreviousStates = append([]*record.StateStructure{all.SessionState}, slices.Delete(all.PreviousStates, i, i+1)...)
		}
		state, err := record.NewStateFromStructure(tried, format.State)
		if err != nil {
			return nil, nil, err
		}
		plain, _, err := cipher.DecryptWithState(ctx, state, message)
		switch {
		case errors.Is(err, signalerror.ErrOldCounter):
			return nil, nil, err
		case err != nil:
			continue
		}
		all.SessionState, err = format.State.Deserialize(state.Serialize())
		return plain, all, err
	}
	return nil, nil, signalerror.ErrNoValidSessions
}

// unpad reverses pad.
func unpad(padded []byte) ([]byte, error) {
	if len(padded) == 0 || int(padded[len(padded)-1]) > len(padded) || padded[len(padded)-1] == 0 {
		return nil, errors.New("bad padding")
	}
	return padded[:len(padded)-int(padded[len(padded)-1])], nil
}
