package account

import "time"

// Chatwoot holds the settings of a webhook with FormatChatwoot, which bridges an account to an API inbox of Chatwoot.
type Chatwoot struct {
	AccountID int64  `json:"account_id"` // Chatwoot's account
	InboxID   int64  `json:"inbox_id"`   // 0 asks for a new inbox
	Token     string `json:"token"`      // an administrator's access token

	HistoryMessages int  `json:"history_messages,omitempty"` // how many earlier messages a note shows when a person first writes
	MarkRead        bool `json:"mark_read,omitempty"`        // an agent's answer sends read receipts
	ResumeBot       bool `json:"resume_bot,omitempty"`       // resolving a conversation ends the bot's pause

	Language string `json:"language,omitempty"` // of the texts for agents: en, es or pt; empty means en

	// These come from the inbox.
	Identifier string `json:"identifier"`
	Secret     string `json:"secret"`    // signs callbacks; empty if this version of Chatwoot doesn't
	IsLocked   bool   `json:"is_locked"` // a contact has only one conversation

	CallbackToken string `json:"callback_token"` // ends the URL that Chatwoot calls
	// APIKey is an opaque reference to the key that last changed the bridge, on whose behalf agents send. It is empty if no key was required.
	APIKey     string    `json:"api_key"`
	KeyExpires time.Time `json:"key_expires,omitzero"`

	BadSignature bool `json:"bad_signature,omitempty"` // the last callback had the token, but wasn't signed with Secret

	// Setup asks to connect the inbox before the webhook is stored.
	Setup *ChatwootSetup `json:"-"`
}

// MaxChatwootHistory is the largest value of Chatwoot.HistoryMessages.
const MaxChatwootHistory = 200

// ChatwootSetup holds the options for connecting an inbox.
type ChatwootSetup struct {
	Replace bool // take the inbox from another program
}

// ChatwootContact links a person or a group to a contact of Chatwoot.
type ChatwootContact struct {
	SourceID string // names the contact within the inbox
	Chat     string // a JID: the number's if it is known
	LID      string // a JID, or empty
	ID       int64  // 0 until Chatwoot has responded

	ShownPhone string // the contact's number when it got this ID, which is another than the chat's after a merge
	HasWritten bool   // an incoming message has been posted with its context
}

// ChatwootLateness is how old a message of Chatwoot may be and still be sent, if its first callback was lost.
const ChatwootLateness = 24 * time.Hour

// ChatwootMessage links a message of Chatwoot to one of WhatsApp. An agent's message has a part for each file.
type ChatwootMessage struct {
	// Key is the ID of the event that the bridge has posted, or of the outbox item for a part of an agent's message.
	Key          string
	Chat         string // a JID
	WhatsAppID   string // empty for most notes, and until a part is sent
	Conversation int64  // 0 for a message that wasn't posted, because no conversation was open
	ID           int64  // 0 until a post is confirmed
	Ack          Ack    // as reported to Chatwoot
	ContactID    int64  // set for a part and an incoming message
	ShownPhone   string // that contact's number at the time

	// These fields are for a post.
	After       int64     // the post's ID is higher than this one
	UnsureUntil time.Time // until then, Chatwoot may still store an attempt whose outcome is unknown
	Withheld    bool      // the message wasn't posted, and no note has shown it yet
	Incoming    bool

	// These fields are for a part.
	Part     int
	Attempt  int  // starts at 1, and grows when the agent retries
	Restored bool // the status has been restored since the last receipt
}

// IsPart reports whether the message came from Chatwoot.
func (m *ChatwootMessage) IsPart() bool { return m.Attempt > 0 }
