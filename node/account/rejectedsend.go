package account

import "time"

// The limits of an account's list of rejected sends.
const (
	MaxRejectedSends      = 1000
	RejectedSendRetention = 7 * 24 * time.Hour
)

// SendIdentity tells which requests to send are retries of each other: those that share either hash.
type SendIdentity struct {
	Request [32]byte // of the route and the content
	Key     [32]byte // of the caller's idempotency key; equal to Request if there is none
}

// RejectedSend is a request to send that got an error, together with its repeats.
type RejectedSend struct {
	// Recipient is a JID, or "" if the request has no valid one. The store keeps only a hash of it, and returns LastDigits instead.
	Recipient  string
	LastDigits string
	// SendKey is the idempotency key under which the message is stored if any attempt sends it, or "". The store doesn't return it.
	SendKey string

	Route      string
	Code       string
	KeyName    string
	RequestID  string // of the last repeat
	Count      int64
	FirstAt    time.Time
	At         time.Time
	ResolvedAt time.Time // when a retry succeeded, or zero
}
