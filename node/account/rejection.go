package account

import (
	"cmp"
	"fmt"
	"time"

	"session-manager/node/codes"
)

// RejectedError is an error code that WhatsApp's server returned for a message, or for a query that the message depends
// on. The message was not delivered.
type RejectedError struct {
	Code    int
	Until   time.Time     // the end of the account's lock that explains the code; zero if none is known
	Backoff time.Duration // how long WhatsApp will reject the same query; 0 if unspecified
	What    string        // what was rejected; empty for a message
}

// Codes with which WhatsApp limits the rate of requests.
const (
	RejectedRate     = 429
	RejectedSlowDown = 420
)

func (r *RejectedError) Error() string {
	if r.Until.IsZero() {
		return fmt.Sprintf("WhatsApp rejected the %s with code %d", cmp.Or(r.What, "message"), r.Code)
	}
	return fmt.Sprintf("WhatsApp rejected the message with code %d: new chats are locked until %s", r.Code, r.Until.UTC().Format(time.RFC3339))
}

// Describe returns the code and the message with which the API reports the rejection.
func (r *RejectedError) Describe() (*codes.Code, string) {
	switch {
	case !r.Until.IsZero():
		return codes.ReachoutLocked, codes.ReachoutLocked.Text
	case r.Code == RejectedReachout:
		return codes.RecipientRefused, "WhatsApp does not allow this account to message this recipient (463); the recipient has to write first"
	case r.Code != RejectedRate && r.Code != RejectedSlowDown:
		return codes.SendRefused, r.Error()
	case r.Backoff > 0:
		return codes.WhatsAppLimited, "WhatsApp is rate limiting this account; wait for Retry-After"
	}
	return codes.WhatsAppLimited, fmt.Sprintf("WhatsApp is rate limiting this account (%d); send more slowly", r.Code)
}

// Rejection says why a stored message was not delivered. The API shows its JSON encoding.
type Rejection struct {
	Code         string `json:"code"`
	Message      string `json:"message"`
	WhatsAppCode int    `json:"whatsapp_code,omitempty"`
}

// RejectionOf describes a receipt with AckError, given its Code and Until.
func RejectionOf(whatsAppCode int, until time.Time) *Rejection {
	code, message := codes.Of(ErrNoRecipientDevice)
	if whatsAppCode != 0 {
		code, message = (&RejectedError{Code: whatsAppCode, Until: until}).Describe()
	}
	return &Rejection{Code: code.Name, Message: message, WhatsAppCode: whatsAppCode}
}
