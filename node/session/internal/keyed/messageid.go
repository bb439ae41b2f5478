package keyed

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
)

// MessageID derives WhatsApp's message ID from the account, the idempotency key and the body's hash. A retry has the
// same ID on every node, so phones that already have the message drop it silently. An expired key that is reused for
// another body yields a different ID. The format is that of whatsmeow's own IDs.
func MessageID(c ownership.Cliente, key string, body [32]byte) types.MessageID {
	h := sha256.New()
	fmt.Fprintf(h, "%s:%s:%x", c, key, body)
	return "3EB0" + strings.ToUpper(hex.EncodeToString(h.Sum(nil)[:9]))
}
