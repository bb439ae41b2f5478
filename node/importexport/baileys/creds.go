package baileys

import (
	"encoding/json"
	"errors"
	"fmt"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/keys"
)

// errNotPaired means that a directory's account has not been linked to a phone yet.
var errNotPaired = errors.New("the account was never linked")

// creds is the content of creds.json.
type creds struct {
	NoiseKey          keyPair `json:"noiseKey"`
	SignedIdentityKey keyPair `json:"signedIdentityKey"`
	SignedPreKey      struct {
		KeyPair   keyPair `json:"keyPair"`
		KeyID     uint32  `json:"keyId"`
		Signature data    `json:"signature"`
	} `json:"signedPreKey"`
	RegistrationID uint32 `json:"registrationId"`
	AdvSecretKey   data   `json:"advSecretKey"`
	Me             struct {
		ID           string `json:"id"`
		LID          string `json:"lid"`
		Name         string `json:"name"`
		VerifiedName string `json:"verifiedName"`
	} `json:"me"`
	Account *struct {
		Details             data `json:"details"`
		AccountSignatureKey data `json:"accountSignatureKey"`
		AccountSignature    data `json:"accountSignature"`
		DeviceSignature     data `json:"deviceSignature"`
	} `json:"account"`
	// SignalIdentities holds the key of the account's phone, which older versions omit from Account.
	SignalIdentities []struct {
		IdentifierKey data `json:"identifierKey"`
	} `json:"signalIdentities"`
	Platform        string `json:"platform"`
	MyAppStateKeyID string `json:"myAppStateKeyId"`
	// Pre-keys with lower IDs have been uploaded and generated, respectively.
	FirstUnuploadedPreKeyID uint32 `json:"firstUnuploadedPreKeyId"`
	NextPreKeyID            uint32 `json:"nextPreKeyId"`

	jid, lid types.JID
}

// keyPair is a key pair. The public key is derived from the private one.
type keyPair struct {
	Private data `json:"private"`
}

// parseCreds reads creds.json and checks that an account can log in with it.
func parseCreds(raw []byte) (*creds, error) {
	c := new(creds)
	if err := json.Unmarshal(raw, c); err != nil {
		return nil, fmt.Errorf("damaged: %w", err)
	}
	if c.Account == nil || c.Me.ID == "" {
		return nil, errNotPaired
	}
	var err error
	if c.jid, err = types.ParseJID(c.Me.ID); err != nil {
		return nil, fmt.Errorf("damaged: me.id: %w", err)
	}
	if c.Me.LID != "" {
		if c.lid, err = types.ParseJID(c.Me.LID); err != nil {
			return nil, fmt.Errorf("damaged: me.lid: %w", err)
		}
		c.lid.Device = c.jid.Device
	}
	if n := len(c.SignalIdentities); len(c.Account.AccountSignatureKey) == 0 && n > 0 {
		if key := c.SignalIdentities[n-1].IdentifierKey; len(key) == 33 {
			c.Account.AccountSignatureKey = key[1:]
		}
	}
	for _, field := range []struct {
		name  string
		value data
		size  int
	}{
		{"noiseKey", c.NoiseKey.Private, 32},
		{"signedIdentityKey", c.SignedIdentityKey.Private, 32},
		{"signedPreKey", c.SignedPreKey.KeyPair.Private, 32},
		{"signedPreKey.signature", c.SignedPreKey.Signature, 64},
		{"account.accountSignatureKey", c.Account.AccountSignatureKey, 32},
		{"account.accountSignature", c.Account.AccountSignature, 64},
		{"account.deviceSignature", c.Account.DeviceSignature, 64},
	} {
		if len(field.value) != field.size {
			return nil, fmt.Errorf("damaged: %s has %d bytes, not %d", field.name, len(field.value), field.size)
		}
	}
	return c, nil
}

// identity returns the account's own public key, in the form used in ratchets.
func (c *creds) identity() []byte {
	public := keys.NewKeyPairFromPrivateKey([32]byte(c.SignedIdentityKey.Private)).Pub
	return append([]byte{5}, public[:]...)
}

// device returns the account's row of whatsmeow_device, in the order of columns.
func (c *creds) device() []any {
	lid, _ := c.lid.Value() // never fails
	return []any{
		c.jid.String(), lid, int64(c.RegistrationID), []byte(c.NoiseKey.Private), []byte(c.SignedIdentityKey.Private),
		[]byte(c.SignedPreKey.KeyPair.Private), int64(c.SignedPreKey.KeyID), []byte(c.SignedPreKey.Signature),
		[]byte(c.AdvSecretKey), []byte(c.Account.Details), []byte(c.Account.AccountSignature), []byte(c.Account.AccountSignatureKey),
		[]byte(c.Account.DeviceSignature), c.Platform, c.Me.VerifiedName, c.Me.Name,
	}
}
