package account

import (
	"time"
)

// ReplyWindow is how long after a recipient's last live message a person's message to them counts as a reply.
const ReplyWindow = 24 * time.Hour

// LiveMessage is an incoming message in a private chat that wasn't imported from the history.
type LiveMessage struct {
	WrittenAt time.Time // in whole seconds, by WhatsApp's clock
	StoredAt  time.Time
	Payload   []byte // of its event
}

// IsRecent reports whether the message was written within ReplyWindow. It is false for the zero LiveMessage.
func (m *LiveMessage) IsRecent() bool { return time.Since(m.WrittenAt) < ReplyWindow }
