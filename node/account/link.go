package account

import (
	"time"

	"session-manager/node/ownership"
)

// MaxLinkTokens is how many link tokens an account keeps. A new token replaces the oldest one.
const MaxLinkTokens = 20

// LinkToken is the stored form of a token that lets a phone's owner link one account on the hosted page.
type LinkToken struct {
	Hash    string // SHA-256 of the token, in hex
	Cliente ownership.Cliente
	// Request is a hash that identifies the creating request among its retries. Together with that request's secrets, Salt yields the token.
	Request, Salt string
	APIKey        string // refers to the creating API key; empty if none was required
	Seconds       int64  // the lifetime that the caller asked for
	ReturnURL     string // where the page leads once the phone is linked; optional
	BusinessName  string // the page names it as the sender of the link; optional
	Created       time.Time
	Expires       time.Time
}

// Linkability says whether an account can be linked now.
type Linkability uint8

// The values of Linkability.
const (
	Linkable      Linkability = iota // the account has no device, or doesn't exist yet
	AlreadyLinked                    // the account has a device, or had one until it was banned
	LinkStopped                      // the account has no device, and is stopped
	LinkBanned                       // the account has no device, and WhatsApp has banned it
)
