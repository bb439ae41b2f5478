package account

import (
	"errors"
	"time"

	"session-manager/node/codes"
)

// Limits of an account's outbox.
const (
	// MaxOutboxItems is the maximum number of items that are queued or being sent.
	MaxOutboxItems = 100_000
	// MaxOutboxFile is the maximum size in bytes of an uploaded file, or of all uploaded files of an album.
	MaxOutboxFile = 16 << 20
	// MaxOutboxBytes is the maximum size in bytes of the distinct files of those items.
	MaxOutboxBytes = 256 << 20
	// MaxSchedule is how far ahead an item can be scheduled.
	MaxSchedule = 90 * 24 * time.Hour
	// DefaultOutboxTTL is the time from SendAt to ExpiresAt, unless the caller chooses another.
	DefaultOutboxTTL = 24 * time.Hour
	// ReportedDelay is the wait after which an item with a priority causes EventOutboxDelayed.
	ReportedDelay = time.Minute
)

// Errors of the outbox.
var (
	// ErrOutboxFull means that an item would exceed MaxOutboxItems or MaxOutboxBytes. The wrapping error says which.
	ErrOutboxFull = codes.OutboxFull.New("the outbox is full")
	// ErrNoOutboxItem means that the account has no item with an ID.
	ErrNoOutboxItem = codes.OutboxItemNotFound.New("outbox item not found")
	// ErrOutboxItemSent means that an item can't be canceled, because its message may have been sent.
	ErrOutboxItemSent = codes.OutboxAlreadySent.New("the outbox item may have been sent")
	// ErrOutboxItemGone means that a message was not sent because its item was canceled, paused or deleted, or has expired.
	ErrOutboxItemGone = errors.New("the outbox item is no longer queued")
	// ErrExpiresEarly means that an item would expire before it can be sent.
	ErrExpiresEarly = codes.InvalidRequest.New(
		"expires_at must be later than send_at and in the future; by default, it is 24 hours after send_at")
	// ErrNoAccount means that an account doesn't exist.
	ErrNoAccount = codes.SessionNotFound.New("the account does not exist")
)

// OutboxState is the state of an outbox item. The values are stored, and shown in the API.
type OutboxState string

// An item starts as OutboxQueued. It is OutboxSending from the transaction that reserves its send. The other states are final.
const (
	OutboxQueued   OutboxState = "queued"
	OutboxSending  OutboxState = "sending"
	OutboxSent     OutboxState = "sent"
	OutboxFailed   OutboxState = "failed"
	OutboxExpired  OutboxState = "expired"
	OutboxCanceled OutboxState = "canceled"
)

// OutboxStates lists all states.
var OutboxStates = []OutboxState{OutboxQueued, OutboxSending, OutboxSent, OutboxFailed, OutboxExpired, OutboxCanceled}

// IsFinal reports whether an item in this state will never change.
func (s OutboxState) IsFinal() bool { return s != OutboxQueued && s != OutboxSending }

// Priority says which items an item overtakes. The values are stored.
type Priority int

// The priorities. An item that is above PriorityNormal belongs to a conversation, so its delay and its cancellation cause events.
const (
	PriorityNormal    Priority = iota
	PriorityAhead              // takes the next slot that the pace, the sending hours and the limit on new chats allow
	PriorityImmediate          // ignores the outbox's pace and the sending hours
)

// OutboxRequest is a message that a caller adds to the outbox.
type OutboxRequest struct {
	// Message has Key and BodyHash set. BodyHash also covers the times and the tag. Files with Content are stored with the item.
	Message   Message
	Chat      string    // the recipient, from ChatKey
	SendAt    time.Time // zero means now
	ExpiresAt time.Time // zero means DefaultOutboxTTL after SendAt
	Tag       string
	IsReply   bool   // see OutboxItem
	APIKey    string // an opaque reference to the caller's API key; empty if no key was required

	Addresses []string // all known JIDs of the recipient
}

// Priority returns the priority of the request's item. Only the untagged, unscheduled messages of a person or a help desk have one.
func (r *OutboxRequest) Priority() Priority {
	switch origin := r.Message.Origin; {
	case r.IsReply:
		return PriorityImmediate
	case (origin == OriginPerson || origin == OriginAutomatic) && r.Tag == "" && r.SendAt.IsZero():
		return PriorityAhead
	}
	return PriorityNormal
}

// OutboxItem describes a message in the outbox.
type OutboxItem struct {
	ID         string // sorts in the order of acceptance
	State      OutboxState
	To         string // the recipient as the caller wrote it
	Chat       string // see address.Chat.OutboxKey
	Tag        string
	SentBy     string   // see Annotations
	IsReply    bool     // a person or a help desk answers a recent message
	Priority   Priority // a later reply can raise it
	CreatedAt  time.Time
	SendAt     time.Time
	ExpiresAt  time.Time
	FinishedAt time.Time // zero until State is final
	MessageID  string    // WhatsApp's message ID; empty until the send is reserved
	// WaitingFor is WaitPaused, or WaitNewChatLimit, WaitRestriction or WaitRetry if the last attempt was postponed, or else empty. The
	// other reasons apply to the whole account, and aren't stored: see OutboxConditions.WaitOf.
	WaitingFor WaitReason
	Error      ErrorInfo // why the item failed or expired, or why its last attempt was postponed
}

// OutboxFilter selects items. Empty fields match all items.
type OutboxFilter struct {
	States []OutboxState
	Tag    string
	Chats  []string  // see address.Chat.OutboxKey
	Since  time.Time // the earliest time of acceptance
}

// SendFailure describes the error of a send as the API would report it.
type SendFailure struct {
	Code       *codes.Code
	Message    string
	Temporary  bool          // the same send may succeed later, or its outcome is unknown
	RetryAfter time.Duration // the minimum time before a retry; 0 if unknown
}
