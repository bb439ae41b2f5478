package send

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
)

// MessageID derives WhatsApp's message ID from the key and the body. A repeated send has the same ID on every node, so
// phones that have the message drop the repetition silently. A key that was forgotten and is reused for another body
// gives another ID. The format is that of whatsmeow's own IDs.
func MessageID(c ownership.Cliente, key string, body [32]byte) types.MessageID {
	h := sha256.New()
	fmt.Fprintf(h, "%s:%s:%x", c, key, body)
	return "3EB0" + strings.ToUpper(hex.EncodeToString(h.Sum(nil)[:9]))
}
