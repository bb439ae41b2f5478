package phone

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"sync"

	"go.mau.fi/whatsmeow/types"
)

// authenticator holds an account's passkey (WebAuthn level 3). The key is created by the first call to sign. Until
// then, the passkey is assumed to be held elsewhere, and check verifies only the challenge.
type authenticator struct {
	mu  sync.Mutex // guards the fields below
	id  []byte
	key *ecdsa.PrivateKey
}

const (
	relyingParty = "web.whatsapp.com"
	origin       = "https://web.whatsapp.com"
	// presentAndVerified combines the user-present and user-verified flags (section 6.1).
	presentAndVerified = 0x05
)

// request returns the options for a new assertion.
func (a *authenticator) request() types.WebAuthnPublicKey {
	a.mu.Lock()
	defer a.mu.Unlock()
	r := types.WebAuthnPublicKey{
		Challenge: random(32), Timeout: int(passkeyTimeout.Milliseconds()), RelyingPartID: relyingParty, UserVerification: "required",
		AllowCredentials: []types.AllowedCredential{}, Extensions: map[string]any{},
	}
	if a.key != nil {
		r.AllowCredentials = append(r.AllowCredentials, types.AllowedCredential{ID: a.id, Type: "public-key", Transports: []string{"internal"}})
	}
	return r
}

// clientData is the browser's record of the page that requested an assertion.
type clientData struct {
	Type      string `json:"type"`
	Challenge string `json:"challenge"`
	Origin    string `json:"origin"`
}

// sign returns the assertion for a request.
func (a *authenticator) sign(r types.WebAuthnPublicKey) (resp types.WebAuthnResponse, err error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.key == nil {
		if a.key, err = ecdsa.GenerateKey(elliptic.P256(), rand.Reader); err != nil {
			return resp, err
		}
		a.id = random(16)
	}
	client, err := json.Marshal(clientData{"webauthn.get", base64.RawURLEncoding.EncodeToString(r.Challenge), origin})
	if err != nil {
		return resp, err
	}
	party := sha256.Sum256([]byte(r.RelyingPartID))
	data := slices.Concat(party[:], []byte{presentAndVerified, 0, 0, 0, 0})
	signature, err := ecdsa.SignASN1(rand.Reader, a.key, signedHash(data, client))
	return types.WebAuthnResponse{
		ID: base64.RawURLEncoding.EncodeToString(a.id), RawID: a.id, Type: "public-key",
		Response: types.WebAuthnResponseData{ClientDataJSON: client, AuthenticatorData: data, Signature: signature},
	}, err
}

// signedHash returns the hash that a passkey signs (section 6.3.3).
func signedHash(authenticatorData, client []byte) []byte {
	hash := sha256.Sum256(client)
	sum := sha256.Sum256(slices.Concat(authenticatorData, hash[:]))
	return sum[:]
}

// check verifies an assertion against its request.
func (a *authenticator) check(r types.WebAuthnPublicKey, resp types.WebAuthnResponse) error {
	var client clientData
	if err := json.Unmarshal(resp.Response.ClientDataJSON, &client); err != nil {
		return fmt.Errorf("clientDataJSON: %w", err)
	}
	if want := base64.RawURLEncoding.EncodeToString(r.Challenge); client.Challenge != want {
		return fmt.Errorf("got challenge %q, want %q", client.Challenge, want)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.key == nil {
		return nil
	}
	data := resp.Response.AuthenticatorData
	party := sha256.Sum256([]byte(relyingParty))
	switch {
	case !bytes.Equal(resp.RawID, a.id):
		return errors.New("wrong credential ID")
	case client.Type != "webauthn.get" || client.Origin != origin:
		return fmt.Errorf("wrong origin %s or type %s", client.Origin, client.Type)
	case len(data) < 37 || !bytes.Equal(data[:32], party[:]) || data[32]&presentAndVerified != presentAndVerified:
		return errors.New("authenticator data has the wrong relying party or lacks user verification")
	case !ecdsa.VerifyASN1(&a.key.PublicKey, signedHash(data, resp.Response.ClientDataJSON), resp.Response.Signature):
		return errors.New("invalid signature")
	}
	return nil
}
