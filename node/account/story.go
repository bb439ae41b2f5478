package account

import (
	"fmt"
	"time"

	"session-manager/node/address"
	"session-manager/node/codes"
)

// WhatsApp's statuses are called stories in the API and in the code, because "status" already means the state of an account.

const (
	// MaxStoryAudience is how many different contacts an account's statuses may reach within StoryWindow. A permanent ban has been reported
	// for a few thousand.
	MaxStoryAudience = 256
	// StoryWindow is the rolling period over which MaxStoryAudience counts.
	StoryWindow = 24 * time.Hour
	// StoryRetention is how long the recipients of a status are stored. A status is shown for 24 hours, and receipts may arrive later.
	StoryRetention = 48 * time.Hour
)

// Commands about statuses. Besides the errors that a command lists, each can fail with an error of SendMessage.
type (
	// PostStory posts a status to the saved contacts in To. It can fail with ErrStoryPrivacy, ErrStoryNoRecipients or a *StoryLimitError.
	PostStory struct {
		Story
		Key         string
		BodyHash    [32]byte
		MaxPaceWait time.Duration

		Posted PostedStory
	}
	// DeleteStory deletes a status for the people to whom it was posted. It can fail with ErrStoryNotFound or ErrStoryPrivacy.
	DeleteStory struct {
		ID          string
		Key         string
		BodyHash    [32]byte
		MaxPaceWait time.Duration

		Replayed bool
	}
)

// Story is a status that a caller wants to post. Its JSON encoding is hashed for idempotency keys.
type Story struct {
	To   []string `json:"To"`   // phone numbers or JIDs
	Text string   `json:"Text"` // the caption, if File is set
	File *File    `json:"File"` // an image or a video

	// These fields apply only to a text.
	Background uint32 `json:"Background"` // ARGB
	TextColor  uint32 `json:"TextColor"`  // ARGB
	Font       int32  `json:"Font"`       // a value of StoryFonts
}

// StoryFonts maps the names of fonts in the API to their numbers in WhatsApp's protocol.
var StoryFonts = map[string]int32{
	"system": 0, "system_text": 1, "script": 2, "bold": 6, "morning_breeze": 7, "calistoga": 8, "exo2": 9, "courier": 10,
}

// PostedStory describes a status that WhatsApp has acknowledged.
type PostedStory struct {
	Replayed   bool // an earlier request with the same key posted the status
	ID         string
	Timestamp  time.Time
	Recipients int // the number of different people to whom it was sent
	LeftOut    []LeftOut
}

// LeftOut is an entry of Story.To to which a status was not sent.
type LeftOut struct {
	To string // as the caller wrote it
	address.Person
	Reason LeftOutReason
}

// LeftOutReason says why a person didn't get a status. Its value appears in the API.
type LeftOutReason string

// The reasons for leaving a person out.
const (
	LeftOutNotSaved      LeftOutReason = "not_saved"
	LeftOutNotOnWhatsApp LeftOutReason = "not_on_whatsapp"
	LeftOutHidden        LeftOutReason = "hidden" // on the phone's deny list
	LeftOutOptedOut      LeftOutReason = "opted_out"
	LeftOutRestricted    LeftOutReason = "restricted"  // a new person, while WhatsApp limits the account's new chats
	LeftOutUnreachable   LeftOutReason = "unreachable" // the person's number is unknown, or encryption failed for all their devices
)

// StoredStory is what the store keeps about a status. The zero value means that the status is unknown.
type StoredStory struct {
	Found   bool
	Deleted bool     // a deletion has begun
	LIDs    []string // the JIDs of the people who may have received it, except those whose data was erased
}

// Errors about statuses, after which nothing was sent.
var (
	// ErrStoryPrivacy means that the status privacy on the account's phone would change who gets a status or its deletion.
	ErrStoryPrivacy = codes.StoryPrivacy.New("the status privacy on the phone overrides the recipients")
	// ErrStoryNoRecipients means that everyone was left out. The wrapping error gives the reasons.
	ErrStoryNoRecipients = codes.StoryNoRecipients.New("none of the recipients can get the status")
	// ErrStoryNotFound means that the account has posted no status with this ID through the API, or that it has expired.
	ErrStoryNotFound = codes.StoryNotFound.New("status not found")
)

// StoryLimitError means that a status was not posted because it would exceed MaxStoryAudience. The same request fits from Until on.
type StoryLimitError struct{ Until time.Time }

func (e *StoryLimitError) Error() string {
	return fmt.Sprintf("the account's statuses would reach more than %d different contacts in 24 hours; retry at %s, or name fewer people",
		MaxStoryAudience, e.Until.UTC().Format(time.RFC3339))
}
