package account

import (
	"time"

	"session-manager/node/codes"
)

// Change modifies an earlier message.
type Change struct {
	Kind  ChangeKind `json:"Kind"`
	Of    Reference  `json:"Of"`
	Emoji string     `json:"Emoji"` // for React; empty removes the reaction

	// These fields are omitted if empty, so that hashes stored without them still match.
	Seconds int      `json:"Seconds,omitempty"` // for Pin; one of PinDay, PinWeek and PinMonth
	Options []string `json:"Options,omitempty"` // for Vote: the names of the chosen options; empty withdraws the vote
}

// ChangeKind is the kind of a Change.
type ChangeKind uint8

// The kinds of changes. Their numbers are hashed, so new ones go at the end.
const (
	React       ChangeKind = iota
	Edit                   // replace the text
	Revoke                 // delete the message for everyone
	EditCaption            // replace the file's caption
	Pin                    // pin the message for everyone in the chat
	Unpin                  // remove the message's pin
	Vote                   // replace the account's vote in a poll
)

// The durations of a pin, in seconds. Phones accept no others.
const (
	PinDay   = 24 * 60 * 60
	PinWeek  = 7 * PinDay
	PinMonth = 30 * PinDay
)

// EditWindow is how long a message can be edited. Phones ignore later edits.
const EditWindow = 15 * time.Minute

// DeleteWindow is how long a message can be deleted for everyone. Phones ignore a later deletion.
const DeleteWindow = 60 * time.Hour

// Errors for a change that would have no effect. Nothing was sent.
var (
	// ErrDeleteClosed means that a message is too old to be deleted for everyone.
	ErrDeleteClosed = codes.DeleteClosed.New("the message is too old to be deleted for everyone")
	// ErrMessageDeleted means that a message has already been deleted for everyone.
	ErrMessageDeleted = codes.MessageDeleted.New("the message has been deleted")
)
