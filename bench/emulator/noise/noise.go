// Package noise implements the server side of WhatsApp's Noise handshakes and the cipher for the frames that follow. It
// does no I/O. whatsmeow's implementation can't be reused, because its order of keys and messages is fixed to the
// client side.
//
// A client that doesn't know the server's static key uses XX (noise.go). A client that has cached the key uses IK, and
// falls back to XX if the key has changed (ik.go).
package noise

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
)

// Protocol names, which initialize the handshake hash.
const (
	nameXX       = "Noise_XX_25519_AESGCM_SHA256"
	nameIK       = "Noise_IK_25519_AESGCM_SHA256"
	nameFallback = "Noise_XXfallback_25519_AESGCM_SHA256"
)

// ErrHandshake means that the peer's handshake message is invalid.
var ErrHandshake = errors.New("noise handshake")

// Handshake is a handshake in progress. It is not safe for concurrent use.
type Handshake struct {
	hash, salt []byte
	aead       cipher.AEAD
	counter    uint32
	ephemeral  *ecdh.PrivateKey
}

// Start starts an XX handshake on a connection that opened with the four-byte header.
func Start(header []byte) (*Handshake, error) { return start(nameXX, header) }

func start(name string, header []byte) (*Handshake, error) {
	first := firstHash(name)
	h := &Handshake{hash: first, salt: first}
	aead, err := newAEAD(h.hash)
	if err != nil {
		return nil, err
	}
	h.aead = aead
	h.authenticate(header)
	h.ephemeral, err = ecdh.X25519().GenerateKey(rand.Reader)
	return h, err
}

// firstHash returns the protocol name padded to the hash length, or its hash if it is longer.
func firstHash(name string) []byte {
	if len(name) > sha256.Size {
		sum := sha256.Sum256([]byte(name))
		return sum[:]
	}
	return append([]byte(name), make([]byte, sha256.Size-len(name))...)
}

// Hello takes the client's 32-byte ephemeral key and returns the parts of ServerHello: the server's ephemeral key, its
// encrypted static key and its encrypted certificate.
func (h *Handshake) Hello(client []byte, static *ecdh.PrivateKey, certificate []byte) (
	ephemeral, encStatic, encCertificate []byte, err error,
) {
	peer, err := ecdh.X25519().NewPublicKey(client)
	if err != nil {
		return nil, nil, nil, fmt.Errorf("%w: client ephemeral: %w", ErrHandshake, err)
	}
	h.authenticate(client)
	ephemeral = h.ephemeral.PublicKey().Bytes()
	h.authenticate(ephemeral)
	if err = h.mix(h.ephemeral, peer); err != nil {
		return nil, nil, nil, err
	}
	encStatic = h.seal(static.PublicKey().Bytes())
	if err = h.mix(static, peer); err != nil {
		return nil, nil, nil, err
	}
	return ephemeral, encStatic, h.seal(certificate), nil
}

// Finish takes the two parts of ClientFinish. It returns the client's static key, which authenticates a login, and the
// decrypted payload.
func (h *Handshake) Finish(encStatic, encPayload []byte) (static [32]byte, payload []byte, err error) {
	raw, err := h.open(encStatic)
	if err != nil {
		return static, nil, fmt.Errorf("%w: client static key: %w", ErrHandshake, err)
	}
	peer, err := ecdh.X25519().NewPublicKey(raw)
	if err != nil {
		return static, nil, fmt.Errorf("%w: client static key: %w", ErrHandshake, err)
	}
	if err = h.mix(h.ephemeral, peer); err != nil {
		return static, nil, err
	}
	if payload, err = h.open(encPayload); err != nil {
		return static, nil, fmt.Errorf("%w: client payload: %w", ErrHandshake, err)
	}
	copy(static[:], raw)
	return static, payload, nil
}

// Ciphers returns the frame ciphers, client to server and server to client.
func (h *Handshake) Ciphers() (receive, send *Cipher, err error) {
	first, second, err := expand(nil, h.salt)
	if err != nil {
		return nil, nil, err
	}
	in, err := newAEAD(first)
	if err != nil {
		return nil, nil, err
	}
	out, err := newAEAD(second)
	if err != nil {
		return nil, nil, err
	}
	return &Cipher{aead: in}, &Cipher{aead: out}, nil
}

func (h *Handshake) authenticate(data []byte) {
	sum := sha256.New()
	sum.Write(h.hash)
	sum.Write(data)
	h.hash = sum.Sum(nil)
}

func (h *Handshake) seal(plain []byte) []byte {
	out := h.aead.Seal(nil, nonce(h.counter), plain, h.hash)
	h.counter++
	h.authenticate(out)
	return out
}

func (h *Handshake) open(ciphertext []byte) ([]byte, error) {
	out, err := h.aead.Open(nil, nonce(h.counter), ciphertext, h.hash)
	if err != nil {
		return nil, err
	}
	h.counter++
	h.authenticate(ciphertext)
	return out, nil
}

func (h *Handshake) mix(private *ecdh.PrivateKey, public *ecdh.PublicKey) error {
	secret, err := private.ECDH(public)
	if err != nil {
		return fmt.Errorf("%w: %w", ErrHandshake, err)
	}
	salt, key, err := expand(secret, h.salt)
	if err != nil {
		return err
	}
	h.salt, h.counter = salt, 0
	h.aead, err = newAEAD(key)
	return err
}

// Cipher encrypts or decrypts the frames of one direction, in order. It is not safe for
// concurrent use.
type Cipher struct {
	aead    cipher.AEAD
	counter uint32
}

// Seal appends the encrypted frame to dst.
func (c *Cipher) Seal(dst, plain []byte) []byte {
	out := c.aead.Seal(dst, nonce(c.counter), plain, nil)
	c.counter++
	return out
}

// Open decrypts the next frame.
func (c *Cipher) Open(ciphertext []byte) ([]byte, error) {
	out, err := c.aead.Open(nil, nonce(c.counter), ciphertext, nil)
	if err != nil {
		return nil, fmt.Errorf("frame %d: %w", c.counter, err)
	}
	c.counter++
	return out, nil
}

func newAEAD(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

func expand(secret, salt []byte) (first, second []byte, err error) {
	out, err := hkdf.Key(sha256.New, secret, salt, "", 64)
	if err != nil {
		return nil, nil, err
	}
	return out[:32], out[32:], nil
}

func nonce(n uint32) []byte {
	iv := make([]byte, 12)
	binary.BigEndian.PutUint32(iv[8:], n)
	return iv
}
