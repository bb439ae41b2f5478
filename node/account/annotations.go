package account

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// Remarks are what a caller has the event log say of a message. Phones don't see them.
type Remarks struct {
	CallbackData string   `json:"callback_data,omitempty"` // repeated in each event about how far the message has got
	Choices      *Choices `json:"choices,omitempty"`       // the answers that its text offers
}

// IsEmpty reports whether there are none.
func (r *Remarks) IsEmpty() bool { return r.CallbackData == "" && r.Choices == nil }

// checkDigits is how many digits at the end of the ID of a message with remarks follow from those before.
const checkDigits = 4

// MarkedID returns the ID of a message with remarks, in place of one that is made at random. Receipts and answers bring IDs alone. By
// theirs, any node knows which messages to look up in the log, also after the owner has died, and that it need not look up the others.
func MarkedID(id string) string {
	first := id[:len(id)-checkDigits]
	return first + checkOf(first)
}

// IsMarked reports whether an ID is one of MarkedID. One in 65,536 of all others looks like it.
func IsMarked(id string) bool {
	first := id[:max(0, len(id)-checkDigits)]
	return first != "" && id[len(first):] == checkOf(first)
}

func checkOf(first string) string {
	sum := sha256.Sum256([]byte("remarks:" + first))
	return strings.ToUpper(hex.EncodeToString(sum[:checkDigits/2]))
}
