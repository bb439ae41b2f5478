package phone

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// In pairing by code, the device displays a code that the user enters on the phone. whatsmeow's pair-code.go is the
// client side. Each side wraps an ephemeral public key with the code, and the resulting shared secret authenticates the
// pairing.

const (
	// codeAlphabet is Crockford's base 32 without the zero.
	codeAlphabet = "123456789ABCDEFGHJKLMNPQRSTVWXYZ"
	codeLength   = 8
	codeRounds   = 2 << 16 // PBKDF2 iterations
	// clientTimeout limits a pairing step that needs no user interaction.
	clientTimeout = 30 * time.Second
)

// EnterCode enters a pairing code such as "ABCD-EFGH" on a phone. It returns the new device's JID once the client has
// accepted. It returns ErrConflict if no client has requested a code or the code is wrong.
func (ps *Phones) EnterCode(ctx context.Context, number, code string) (string, error) {
	p, err := ps.find(number)
	if err != nil {
		return "", err
	}
	code = strings.ToUpper(strings.NewReplacer("-", "", " ", "").Replace(code))
	if len(code) != codeLength || strings.Trim(code, codeAlphabet) != "" {
		return "", fmt.Errorf("%w: code %q: want eight letters and digits, as ABCD-EFGH", server.ErrBadInput, code)
	}
	c, wrapped, ref, err := ps.server.PendingPairingCode(p.self)
	if err != nil {
		return "", err
	}
	own, err := ecdh.X25519().GenerateKey(rand.Reader)
	if err != nil {
		return "", err
	}
	salt, iv := random(32), random(16)
	key := p.Identity().Key()
	c.Notify("link_code_companion_reg", node{Tag: "link_code_companion_reg", Attrs: attrs{"stage": "primary_hello"}, Content: []node{
		{Tag: "link_code_pairing_wrapped_primary_ephemeral_pub", Content: slices.Concat(salt, iv, wrap(code, salt, iv, own.PublicKey().Bytes()))},
		{Tag: "primary_identity_pub", Content: key[:]},
		{Tag: "link_code_pairing_ref", Content: []byte(ref)},
	}})
	req, finish, err := c.AwaitRequest(ctx, "link_code_companion_reg", clientTimeout)
	if err != nil {
		return "", err
	}
	c.Accept(req)
	theirs := wrap(code, wrapped[:32], wrapped[32:48], wrapped[48:])
	secret, err := p.openBundle(own, theirs, stanza.ChildBytes(finish, "link_code_pairing_wrapped_key_bundle"), c.Identity())
	if err != nil {
		return "", err
	}
	c.RefreshAfterReply()
	return p.link(ctx, c, secret)
}

// wrap encrypts or decrypts a key with a pairing code.
func wrap(code string, salt, iv, key []byte) []byte {
	secret, err := pbkdf2.Key(sha256.New, code, salt, codeRounds, 32)
	if err != nil {
		panic(err) // the sizes are valid constants
	}
	block, err := aes.NewCipher(secret)
	if err != nil {
		panic(err)
	}
	out := make([]byte, len(key))
	cipher.NewCTR(block, iv).XORKeyStream(out, key)
	return out
}

// openBundle decrypts the client's key bundle and returns the shared secret. It returns ErrConflict if the code was
// wrong.
func (p *Phone) openBundle(own *ecdh.PrivateKey, theirs, bundle []byte, identity [32]byte) ([]byte, error) {
	const saltSize, nonceSize = 32, 12
	if len(bundle) < saltSize+nonceSize {
		return nil, fmt.Errorf("%w: a key bundle of %d bytes", server.ErrPairing, len(bundle))
	}
	shared, err := agree(own, theirs)
	if err != nil {
		return nil, err
	}
	plain, err := decryptGCM(shared, bundle[:saltSize], "link_code_pairing_key_bundle_encryption_key", bundle[saltSize:][:nonceSize],
		bundle[saltSize+nonceSize:])
	if err != nil || len(plain) != 96 {
		return nil, fmt.Errorf("%w: the client shows another code", server.ErrConflict)
	}
	key := p.Identity().Key()
	if [32]byte(plain[:32]) != identity || [32]byte(plain[32:64]) != key {
		return nil, fmt.Errorf("%w: the key bundle has other identities", server.ErrPairing)
	}
	identitySecret, err := p.Identity().Agree(identity)
	if err != nil {
		return nil, err
	}
	return hkdf.Key(sha256.New, slices.Concat(shared, identitySecret, plain[64:]), nil, "adv_secret", 32)
}

// agree returns the X25519 shared secret of two keys.
func agree(own *ecdh.PrivateKey, theirs []byte) ([]byte, error) {
	public, err := ecdh.X25519().NewPublicKey(theirs)
	if err != nil {
		return nil, err
	}
	return own.ECDH(public)
}

// decryptGCM decrypts with an AES-GCM key derived from secret.
func decryptGCM(secret, salt []byte, info string, nonce, encrypted []byte) ([]byte, error) {
	key, err := hkdf.Key(sha256.New, secret, salt, info, 32)
	if err != nil {
		return nil, err
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	gcm, err := cipher.NewGCM(block)
	if err != nil {
		return nil, err
	}
	return gcm.Open(nil, nonce, encrypted, nil)
}
