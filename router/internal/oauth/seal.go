package oauth

import (
	"crypto/aes"
	"crypto/cipher"
	"encoding/base64"
	"encoding/json"
	"strings"
	"time"
)

// kind is the prefix of a code or a token.
type kind string

const (
	authorizationCode kind = "smc_"
	accessToken       kind = "sma_"
	refreshToken      kind = "smr_"
)

// claims is the content of a code or a token. Clients keep tokens across upgrades, so the JSON names must not change.
type claims struct {
	Expires int64 `json:"exp,omitempty"` // in Unix seconds; 0 means never

	// A code has the parameters of its request.
	Client    string `json:"client,omitempty"`
	Callback  string `json:"callback,omitempty"`
	Challenge string `json:"challenge,omitempty"`

	Key       string `json:"key,omitempty"` // in an access token: the API key
	Reference string `json:"ref,omitempty"` // in a refresh token: keys.Grant.Reference
}

// ciphers returns a cipher for each cluster secret. Each kind and resource has its own keys, so that none can stand in for another.
func (s *Server) ciphers(k kind) (all []cipher.AEAD) {
	for _, key := range s.DeriveKeys("oauth " + string(k) + " " + s.resource()) {
		block, _ := aes.NewCipher(key)                 // can't fail for 32 bytes
		aead, _ := cipher.NewGCMWithRandomNonce(block) // can't fail for AES
		all = append(all, aead)
	}
	return all
}

func (s *Server) isReady() bool { return len(s.ciphers(accessToken)) > 0 && s.Keys.IsComplete() }

// seal returns a code or a token. The server must be ready.
func (s *Server) seal(k kind, c claims) string {
	plain, _ := json.Marshal(c) // can't fail for strings and numbers
	return string(k) + base64.RawURLEncoding.EncodeToString(s.ciphers(k)[0].Seal(nil, nil, plain, nil))
}

// open reverses seal. It reports false if text is invalid or has expired.
func (s *Server) open(k kind, text string) (c claims, ok bool) {
	encoded, hasPrefix := strings.CutPrefix(text, string(k))
	sealed, err := base64.RawURLEncoding.DecodeString(encoded)
	if !hasPrefix || err != nil {
		return c, false
	}

	for _, aead := range s.ciphers(k) {
		if plain, err := aead.Open(nil, nil, sealed, nil); err == nil && json.Unmarshal(plain, &c) == nil {
			return c, c.Expires == 0 || time.Now().Unix() < c.Expires
		}
	}
	return c, false
}

// KeyOf returns the API key in an access token, or nil if the token is invalid or has expired. The caller must check the key, and limit
// its grant to Scopes.
func (s *Server) KeyOf(token []byte) []byte {
	if c, ok := s.open(accessToken, string(token)); ok {
		return []byte(c.Key)
	}
	return nil
}
