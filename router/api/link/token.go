package link

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/base32"
	"encoding/hex"
	"strings"
)

// A retry under the same Idempotency-Key must return the same URL, although the store has only the token's hash. The token is therefore
// derived from a random salt, which is stored, and from the request's API key and idempotency key, which are not. Nodes of different
// releases must agree on the derivation, so it must not change.

const (
	tokenPrefix = "lnk_"
	tokenBytes  = 20
	tokenLength = len(tokenPrefix) + tokenBytes*8/5
)

// seed is the secret that all attempts of a request share.
type seed []byte

func newSeed(apiKey, idempotencyKey string) seed {
	return mac([]byte(apiKey), "link "+idempotencyKey)
}

// request returns the value of account.LinkToken.Request.
func (s seed) request() string { return hex.EncodeToString(mac(s, "request")) }

// token returns the token for a salt. It ends in a letter or digit, because chat programs leave final punctuation out of a link.
func (s seed) token(salt string) string {
	return tokenPrefix + strings.ToLower(base32.StdEncoding.EncodeToString(mac(s, "token "+salt)[:tokenBytes]))
}

func mac(key []byte, text string) []byte {
	h := hmac.New(sha256.New, key)
	h.Write([]byte(text))
	return h.Sum(nil)
}

// isToken reports whether text has the form of a token.
func isToken(text string) bool {
	return len(text) == tokenLength && strings.HasPrefix(text, tokenPrefix)
}

// hashOf returns the value of account.LinkToken.Hash.
func hashOf(token string) string {
	sum := sha256.Sum256([]byte(token))
	return hex.EncodeToString(sum[:])
}
