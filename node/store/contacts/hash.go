package contacts

import (
	"crypto/sha256"
	"encoding/base64"

	"session-manager/node/ownership"
)

// Hash returns the form of an address that may outlast the person's erasure. It includes the account, so that rows of two accounts can't
// be matched up.
func Hash(c ownership.Cliente, address string) string {
	sum := sha256.Sum256([]byte(c.String() + "/" + address))
	return base64.RawURLEncoding.EncodeToString(sum[:12])
}
