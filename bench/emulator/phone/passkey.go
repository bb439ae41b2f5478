package phone

import (
	"context"
	"crypto/ecdh"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base32"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waCompanionReg"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
)

// Since 2026, WhatsApp asks some accounts for a passkey after a code is scanned. whatsmeow's pair-passkey.go is the
// client side. The client presents a passkey assertion, then phone and client agree on a secret. If the client also
// proves that it displayed the scanned code, it is linked. Otherwise both sides display a code derived from the
// exchange, and the client's user confirms that they match.

// passkeyTimeout limits a pairing step that needs user interaction.
const passkeyTimeout = 5 * time.Minute

// RequirePasskey makes linking a device to a phone require a passkey.
func (ps *Phones) RequirePasskey(number string) error {
	p, err := ps.find(number)
	if err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.passkey = &authenticator{}
	return nil
}

// AnswerPasskey signs a request with a phone's passkey, as a browser would on WhatsApp's page.
func (ps *Phones) AnswerPasskey(number string, request types.WebAuthnPublicKey) (types.WebAuthnResponse, error) {
	p, err := ps.find(number)
	if err != nil {
		return types.WebAuthnResponse{}, err
	}
	key := p.authenticator()
	if key == nil {
		return types.WebAuthnResponse{}, fmt.Errorf("%w: %s has no passkey", server.ErrConflict, number)
	}
	return key.sign(request)
}

// ShownCode returns the confirmation code on a phone's screen, or "".
func (ps *Phones) ShownCode(number string) (string, error) {
	p, err := ps.find(number)
	if err != nil {
		return "", err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.code, nil
}

func (p *Phone) authenticator() *authenticator {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.passkey
}

func (p *Phone) showCode(code string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.code = code
}

// linkByPasskey continues pairing after the scan, until the client is linked or dropped.
func (p *Phone) linkByPasskey(ctx context.Context, c *server.Companion, key *authenticator, scanned []byte) {
	defer p.showCode("")
	secret, err := p.provePasskey(ctx, c, key, scanned)
	if err != nil {
		c.Drop(p.self, err)
		return
	}
	if _, err := c.Link(ctx, p.self, secret); err != nil {
		p.log.Warn("linking a device failed", "number", p.self.Number, "err", err)
	}
}

// provePasskey runs the passkey exchange and returns the secret that authenticates the pairing.
func (p *Phone) provePasskey(ctx context.Context, c *server.Companion, key *authenticator, scanned []byte) ([]byte, error) {
	request := key.request()
	options, err := json.Marshal(request)
	if err != nil {
		return nil, err
	}
	c.Notify("passkey_prologue_request", node{Tag: "passkey_request_options", Content: options})
	var prologue *node
	for prologue == nil {
		req, child, err := c.AwaitRequest(ctx, "passkey_prologue", passkeyTimeout)
		if err != nil {
			return nil, err
		}
		if err := checkPrologue(key, request, scanned, child); err != nil {
			p.log.Warn("passkey assertion rejected", "number", p.self.Number, "err", err)
			c.Reject(req, 401)
			continue
		}
		prologue = child
		c.Accept(req)
	}
	var payload waCompanionReg.ProloguePayload
	var companion waCompanionReg.CompanionEphemeralIdentity
	err = errors.Join(proto.Unmarshal(stanza.ChildBytes(prologue, "prologue_payload"), &payload),
		proto.Unmarshal(payload.GetCompanionEphemeralIdentity(), &companion))
	if err != nil {
		return nil, err
	}
	own, err := ecdh.X25519().GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	nonce := random(32)
	hello, err := proto.Marshal(&waCompanionReg.PrimaryEphemeralIdentity{PublicKey: own.PublicKey().Bytes(), Nonce: nonce})
	if err != nil {
		return nil, err
	}
	c.Notify("crsc_continuation", node{Tag: "primary_ephemeral_identity", Content: hello})
	req, _, err := c.AwaitRequest(ctx, "companion_nonce", clientTimeout)
	if err != nil {
		return nil, err
	}
	theirs := stanza.ChildBytes(req, "companion_nonce")
	sum := sha256.Sum256(slices.Concat(payload.GetCompanionEphemeralIdentity(), theirs))
	if !slices.Equal(sum[:], payload.GetCommitment().GetHash()) {
		c.Reject(req, 401)
		return nil, fmt.Errorf("%w: its nonce is not the one that it was committed to", server.ErrPairing)
	}
	c.Accept(req)
	if !stanza.Has(prologue, "pairing_handoff_proof") {
		p.showCode(confirmationCode(theirs, own.PublicKey().Bytes(), nonce))
	}
	return p.receiveSecret(ctx, c, own, &companion)
}

// checkPrologue verifies the passkey assertion and the optional handoff proof.
func checkPrologue(key *authenticator, request types.WebAuthnPublicKey, scanned []byte, child *node) error {
	var resp types.WebAuthnResponse
	if err := json.Unmarshal(stanza.ChildBytes(child, "webauthn_assertion"), &resp); err != nil {
		return err
	}
	if err := key.check(request, resp); err != nil {
		return err
	}
	proof, err := hkdf.Key(sha256.New, scanned, nil, "shortcake-passkey-handoff-v1", 32)
	if err != nil {
		return err
	}
	mac := hmac.New(sha256.New, proof)
	mac.Write(stanza.ChildBytes(child, "prologue_payload"))
	if handoff := stanza.ChildBytes(child, "pairing_handoff_proof"); handoff != nil && !hmac.Equal(handoff, mac.Sum(nil)) {
		return errors.New("handoff proof doesn't match the scanned code")
	}
	return nil
}

// confirmationCode returns the code that both sides display.
func confirmationCode(theirNonce, ownKey, ownNonce []byte) string {
	digest := sha256.Sum256(slices.Concat(theirNonce, ownKey))
	code := make([]byte, 5)
	for i := range code {
		code[i] = ownNonce[i] ^ digest[i]
	}
	text := base32.NewEncoding(codeAlphabet).EncodeToString(code)
	return text[:4] + "-" + text[4:]
}

// receiveSecret waits for the user to confirm the code and decrypts the pairing request that follows.
func (p *Phone) receiveSecret(
	ctx context.Context, c *server.Companion, own *ecdh.PrivateKey, companion *waCompanionReg.CompanionEphemeralIdentity,
) ([]byte, error) {
	req, _, err := c.AwaitRequest(ctx, "encrypted_pairing_request", passkeyTimeout)
	if err != nil {
		return nil, err
	}
	var encrypted waCompanionReg.EncryptedPairingRequest
	if err := proto.Unmarshal(stanza.ChildBytes(req, "encrypted_pairing_request"), &encrypted); err != nil {
		return nil, err
	}
	shared, err := agree(own, companion.GetPublicKey())
	if err != nil {
		return nil, err
	}
	salt := fmt.Sprintf("Companion Pairing %d with ref %s", companion.GetDeviceType(), companion.GetRef())
	plain, err := decryptGCM(shared, []byte(salt), "Pairing Information Encryption Key", encrypted.GetIV(), encrypted.GetEncryptedPayload())
	if err != nil {
		c.Reject(req, 401)
		return nil, fmt.Errorf("%w: what it has sealed cannot be opened: %w", server.ErrPairing, err)
	}
	var pairing waCompanionReg.PairingRequest
	if err := proto.Unmarshal(plain, &pairing); err != nil {
		return nil, err
	}
	noise, identity := c.Noise(), c.Identity()
	if !slices.Equal(pairing.GetCompanionPublicKey(), noise[:]) || !slices.Equal(pairing.GetCompanionIdentityKey(), identity[:]) {
		c.Reject(req, 401)
		return nil, fmt.Errorf("%w: it names other keys than its socket has", server.ErrPairing)
	}
	c.Accept(req)
	return pairing.GetAdvSecret(), nil
}
