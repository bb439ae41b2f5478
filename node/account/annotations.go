package account

import (
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// Annotations are data that a caller attaches to a message in the event log. Recipients don't see them.
type Annotations struct {
	CallbackData string   `json:"callback_data,omitempty"` // included in each event about the message's delivery state
	Choices      *Choices `json:"choices,omitempty"`       // the options that the message's text offers

	// OutboxID is the item that a message from the outbox belongs to. Reserving the send moves that item to OutboxSending.
	OutboxID string `json:"outbox_id,omitempty"`
	Tag      string `json:"tag,omitempty"` // of that item

	// Origin is empty for OriginAPI. It isn't hashed, because it doesn't change what the recipient gets.
	Origin Origin `json:"-"`
	// SentBy is the name of the caller's API key, if there is one. It isn't hashed, so that a retry may use another key.
	SentBy string `json:"-"`
	// QueuedAsReply is the IsReply of the item that OutboxID names.
	QueuedAsReply bool `json:"-"`
	// VotedFor names the options of a vote. The vote itself is encrypted, so its event takes them from here.
	VotedFor []string `json:"-"`
}

// IsEmpty reports whether there is no annotation that later events depend on.
func (a *Annotations) IsEmpty() bool { return a.CallbackData == "" && a.Choices == nil }

// checkDigits is the length of the checksum that ends the ID of an annotated message.
const checkDigits = 4

// MarkedID turns a random message ID into the ID of an annotated message. Receipts and replies carry only an ID. The
// mark lets any node, even after a failover, look up only annotated messages in the event log and skip the rest.
func MarkedID(id string) string {
	prefix := id[:len(id)-checkDigits]
	return prefix + checksum(prefix)
}

// IsMarked reports whether id may have come from MarkedID. One in 65,536 other IDs is a false positive.
func IsMarked(id string) bool {
	prefix := id[:max(0, len(id)-checkDigits)]
	return prefix != "" && id[len(prefix):] == checksum(prefix)
}

func checksum(prefix string) string {
	sum := sha256.Sum256([]byte("remarks:" + prefix))
	return strings.ToUpper(hex.EncodeToString(sum[:checkDigits/2]))
}
