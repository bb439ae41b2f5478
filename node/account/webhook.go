package account

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"session-manager/node/codes"
)

// MaxWebhooks limits the webhooks of one account, and separately those for all accounts.
const MaxWebhooks = 100

// Webhook is an endpoint that receives the events of one account, or of all accounts.
type Webhook struct {
	ID       string            `json:"id"`      // "wh_..."
	Cliente  int64             `json:"cliente"` // 0 for all accounts
	URL      string            `json:"url"`
	Events   []string          `json:"events"`   // event names, or "*" for the usual ones; see EventType.Wildcard
	Headers  map[string]string `json:"headers"`  // sent with each request
	Metadata map[string]string `json:"metadata"` // included in each event
	Ignore   []string          `json:"ignore"`   // chats, or chat suffixes such as "@g.us"
	// Signature is standard, github or none; Format is one of Formats; Media is link or base64.
	Signature string `json:"signature"`
	Format    string `json:"format"`
	Media     string `json:"media"`
	Secret    string `json:"secret"` // "whsec_...", or any text for FormatCloud
	// VerifyToken is sent with the challenge that the endpoint must echo whenever the URL is new. If it is empty, the
	// endpoint isn't verified.
	VerifyToken string `json:"verify_token,omitempty"`
	// PreviousSecret is the secret before the last rotation. Requests are also signed with it until
	// PreviousSecretExpires.
	PreviousSecret        string    `json:"former"`
	PreviousSecretExpires time.Time `json:"former_ends"`
	Enabled               bool      `json:"enabled"`
	Paused                bool      `json:"paused"` // events are queued instead of delivered
	Reason                string    `json:"reason"` // why the webhook was disabled automatically
	CreatedAt             time.Time `json:"created_at"`
	RedrivenAt            time.Time `json:"redriven_at"` // when a retry of its dead letters or held accounts was last requested
	// Timeout is the request timeout in seconds. Zero selects the node's limit.
	Timeout int `json:"timeout,omitempty"`

	MaxAttempts     int      `json:"max_attempts,omitempty"`    // limit of failed attempts per event; 0 selects the default
	UserIDInFrom    bool     `json:"user_id_in_from,omitempty"` // in FormatCloud, the user ID replaces a hidden phone number
	Burst           Burst    `json:"burst,omitzero"`
	UnlessBotPaused bool     `json:"unless_bot_paused,omitempty"` // skip what people write in chats where the bot is paused
	History         *bool    `json:"history,omitempty"`           // deliver all imported messages, or none; nil: all but a full import
	Groups          string   `json:"groups,omitempty"`            // "addressed": only those that mention or quote the account
	Chatwoot        Chatwoot `json:"chatwoot,omitzero"`           // for FormatChatwoot
	S3              S3       `json:"s3,omitzero"`                 // for FormatS3

	// The fields below describe the deliveries, and aren't part of the configuration.
	FailingSince time.Time `json:"-"` // zero if the endpoint accepted the last event
	LastError    string    `json:"-"` // why delivery is failing
	Waiting      int       `json:"-"` // undelivered events; an estimate above 10,000
	Suspended    bool      `json:"-"` // the webhook's account is suspended, so events are queued as in a pause
	Undelivered  `json:"-"`

	// Damaged means that the stored configuration can't be read. The webhook is then disabled, and Reason has the cause.
	Damaged bool `json:"-"`
}

// Undelivered describes the events that a webhook's endpoint has rejected or missed, even if it accepts all others.
type Undelivered struct {
	Retrying    int             // deliveries that have failed more than once and are still retried, capped at 10,000
	Dead        int             // dead letters, capped at 10,000
	LastFailure DeliveryFailure // the latest of those; zero if there are none
	Held        HeldAccounts

	Expired   int64     // events that were deleted before their delivery, by the retention or with their account
	ExpiredAt time.Time // when that last happened
}

// HeldAccounts lists the accounts whose events a webhook for all accounts holds back, because its endpoint has responded to them with 410.
type HeldAccounts struct {
	Accounts []int64 // in ascending order
	InARow   bool    // the endpoint has accepted no event since the latest hold began
}

// Has reports whether an account is held.
func (h HeldAccounts) Has(cliente int64) bool {
	_, found := slices.BinarySearch(h.Accounts, cliente)
	return found
}

// DeliveryFailure says which kind of event has failed for which account, and why.
type DeliveryFailure struct {
	Cliente       int64
	Event, Reason string
}

// StartPoint selects the first event that a new webhook receives. The zero value selects the events after its creation.
type StartPoint struct {
	Sequence int64     // start at the event with this number; if 0, Time applies
	Time     time.Time // start with events that happened at or after this time
}

// Webhook errors.
var (
	// ErrNoWebhook means that no webhook has that ID.
	ErrNoWebhook = codes.WebhookNotFound.New("webhook not found")
	// ErrInvalidWebhook means that a webhook's configuration is invalid. The wrapping error gives the reason.
	ErrInvalidWebhook = codes.InvalidWebhook.New("invalid webhook")
	// ErrTooManyWebhooks means that an account has MaxWebhooks already. It wraps ErrInvalidWebhook.
	ErrTooManyWebhooks = fmt.Errorf("%w: the limit of %d webhooks is reached; delete one before you create another",
		ErrInvalidWebhook, MaxWebhooks)
	// ErrDamagedWebhook means that a webhook is Damaged. It wraps ErrInvalidWebhook.
	ErrDamagedWebhook = fmt.Errorf("%w: its stored settings can't be read; delete it and create another", ErrInvalidWebhook)
	// ErrTooManyTests means that a test event or a challenge wasn't sent, because too many others are in flight.
	ErrTooManyTests = errors.New("too many webhook tests and verifications are in progress; retry")
	// ErrUnverified means that an endpoint didn't echo the verification challenge. The wrapping error gives the reason.
	ErrUnverified = codes.WebhookUnverified.New("the endpoint failed webhook verification")
)

// Cursor is a webhook's position in an account's event log.
type Cursor struct {
	Webhook  string
	Sequence int64 // the last event that was delivered, skipped or abandoned
}

// IsGone reports whether the webhook is disabled because its endpoint returned 410 Gone, or because it is damaged.
func (w Webhook) IsGone() bool { return !w.Enabled && w.Reason != "" }
