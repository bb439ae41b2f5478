package account

import (
	"time"

	"session-manager/node/address"
	"session-manager/node/codes"
)

// WhatsApp's apps enforce these limits. Its server can't, because app state is encrypted.
const (
	MaxPinnedChats = 3
	MaxLabels      = 20
	MaxLabelName   = 100 // characters
	LabelColors    = 20  // colors are numbered from 0
)

// Errors of the commands in this file. Nothing was changed.
var (
	// ErrPinLimit means that MaxPinnedChats other chats are pinned.
	ErrPinLimit = codes.PinLimit.New("too many chats are pinned")
	// ErrLabelLimit means that the account has MaxLabels labels.
	ErrLabelLimit = codes.LabelLimit.New("the account has too many labels")
	// ErrLabelExists means that another label has the same name.
	ErrLabelExists = codes.LabelExists.New("a label with this name exists")
	// ErrLabelUnknown means that the label doesn't exist or was deleted.
	ErrLabelUnknown = codes.LabelNotFound.New("label not found")
)

// MutedForever is the end of a mute that doesn't end. It is later than any other.
var MutedForever = time.Date(9999, time.December, 31, 23, 59, 59, 0, time.UTC)

// ChatID identifies a chat. Person is empty for a group.
type ChatID struct {
	JID string // the address to send messages to
	address.Person
}

// ChatSettings describe how a chat appears in the phone's list of chats.
type ChatSettings struct {
	ChatID
	Archived, Pinned bool
	Unread           bool      // marked as unread, whatever messages the chat has
	MutedUntil       time.Time // zero if the chat isn't muted
	Labels           []Label
}

// Label is a colored tag for chats.
type Label struct {
	ID, Name string
	Color    int
}

// Commands about app state, which the account shares with its phone. Chats and people are identified as in SendMessage. Besides the errors
// that a command lists, each can fail with ErrAppStateNotReady or an error of CheckNumbers.
type (
	// ReadChatSettings reads the settings of a chat.
	ReadChatSettings struct {
		Chat     string
		Settings ChatSettings
	}
	// ChangeChatSettings changes the settings that aren't nil. It can fail with ErrPinLimit.
	ChangeChatSettings struct {
		Chat                     string
		Archived, Pinned, Unread *bool
		MutedUntil               *time.Time // the zero time unmutes the chat

		Applied []string // the API's names of the settings that were changed, also after an error
	}
	// ClearChat deletes the messages of a chat on the account's devices, and with Delete the chat itself. A retry with the same key covers
	// only the messages that the first attempt covered.
	ClearChat struct {
		Chat           string
		Delete         bool
		IncludeStarred bool // implied by Delete
		Key            string
		BodyHash       [32]byte

		Replayed bool
	}
	// StarMessage adds or removes the star of a message. It can fail with ErrInvalidMessage.
	StarMessage struct {
		Chat    string
		Of      Reference
		Starred bool
	}
	// ListLabels reads all labels, in the phone's order.
	ListLabels struct{ Labels []Label }
	// CreateLabel creates a label. A retry with the same key returns the same label. It can fail with ErrLabelLimit or ErrLabelExists.
	CreateLabel struct {
		Name     string
		Color    *int // nil picks an unused color
		Key      string
		BodyHash [32]byte

		Label    Label
		Replayed bool
	}
	// ChangeLabel changes the fields that aren't nil. It can fail with ErrLabelUnknown or ErrLabelExists.
	ChangeLabel struct {
		ID    string
		Name  *string
		Color *int

		Label Label
	}
	// DeleteLabel deletes a label. It fails with ErrLabelUnknown only if the label has never existed, so it is safe to repeat.
	DeleteLabel struct{ ID string }
	// ListLabeledChats reads all chats that have a label, ordered by JID. It can fail with ErrLabelUnknown.
	ListLabeledChats struct {
		ID    string
		Chats []ChatID
	}
	// LabelChat attaches a label to a chat, or detaches it. It can fail with ErrLabelUnknown.
	LabelChat struct {
		Chat, ID string
		Labeled  bool
	}
	// SaveContact adds a person to the account's address book, or renames them.
	SaveContact struct {
		Who, Name string
		Person    address.Person
	}
)
