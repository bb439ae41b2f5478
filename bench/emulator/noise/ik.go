package noise

import (
	"crypto/ecdh"
	"errors"
	"fmt"
)

// ErrOtherKey means that a client's IK hello was encrypted for another static key or was tampered with. The two are
// indistinguishable. The server continues with StartFallback.
var ErrOtherKey = errors.New("client used another server static key")

// HelloIK is a client's first message in an IK handshake. Static and Payload are encrypted.
type HelloIK struct {
	Ephemeral, Static, Payload []byte
}

// ResponseIK is the result of processing a HelloIK.
type ResponseIK struct {
	Ephemeral, Certificate []byte   // for ServerHello, which has no static key; Certificate is encrypted
	Static                 [32]byte // the client's key, which authenticates a login
	Payload                []byte   // decrypted
}

// StartIK starts an IK handshake on a connection that opened with header. Call Respond next.
func StartIK(header []byte) (*Handshake, error) { return start(nameIK, header) }

// StartFallback restarts the handshake as XX after IK has failed on the same connection. Call Hello with the same
// ephemeral key of the client, then Finish.
func StartFallback(header []byte) (*Handshake, error) { return start(nameFallback, header) }

// Respond processes the client's hello and completes the handshake, after which Ciphers may be called. It returns
// ErrOtherKey if the server's static key can't decrypt the hello.
func (h *Handshake) Respond(hello HelloIK, static *ecdh.PrivateKey, certificate []byte) (ResponseIK, error) {
	var out ResponseIK
	peer, err := ecdh.X25519().NewPublicKey(hello.Ephemeral)
	if err != nil {
		return out, fmt.Errorf("%w: client ephemeral: %w", ErrHandshake, err)
	}
	h.authenticate(static.PublicKey().Bytes())
	h.authenticate(hello.Ephemeral)
	if err = h.mix(static, peer); err != nil { // es
		return out, err
	}
	raw, err := h.open(hello.Static)
	if err != nil {
		return out, fmt.Errorf("%w: %w", ErrOtherKey, err)
	}
	peerStatic, err := ecdh.X25519().NewPublicKey(raw)
	if err != nil {
		return out, fmt.Errorf("%w: client static key: %w", ErrHandshake, err)
	}
	if err = h.mix(static, peerStatic); err != nil { // ss
		return out, err
	}
	if out.Payload, err = h.open(hello.Payload); err != nil {
		return out, fmt.Errorf("%w: client payload: %w", ErrHandshake, err)
	}
	copy(out.Static[:], raw)
	out.Ephemeral = h.ephemeral.PublicKey().Bytes()
	h.authenticate(out.Ephemeral)
	if err = h.mix(h.ephemeral, peer); err != nil { // ee
		return out, err
	}
	if err = h.mix(h.ephemeral, peerStatic); err != nil { // se
		return out, err
	}
	out.Certificate = h.seal(certificate)
	return out, nil
}
