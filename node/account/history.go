package account

import (
	"fmt"
	"time"

	"session-manager/node/codes"
)

// HistoryChunk is a chunk of an account's history that its phone has announced.
type HistoryChunk struct {
	ID           string // ID of the announcing message
	Priority     byte   // chunks with lower values are processed first
	Announcement []byte // protobuf
	IsReupload   bool   // it replaces the stored announcement with this ID
}

// Errors of RequestHistory and RecoverMessage. Nothing was sent to the phone.
var (
	// ErrNoHistoryAnchor means that the event log has no message of the chat from which the phone would go back.
	ErrNoHistoryAnchor = codes.NoHistoryAnchor.New("the chat has no stored message that the phone can start from")
	// ErrNoSuchMessage means that the event log doesn't have the message that a request to the phone names.
	ErrNoSuchMessage = codes.MessageNotFound.New("the chat has no stored message with this ID")
	// ErrMessageReadable means that the event log has the message's content.
	ErrMessageReadable = codes.MessageReadable.New("the message is readable")
	// ErrRecoveryClosed means that a message is too old for the phone to supply a copy.
	ErrRecoveryClosed = codes.RecoveryClosed.New("a message can be recovered for only 14 days")
	// ErrNotRecoverable means that phones never pass this kind of message to linked devices.
	ErrNotRecoverable = codes.NotRecoverable.New("the phone doesn't share this kind of message")
	// ErrNoPhoneSession means that the device has no Signal session with its phone yet.
	ErrNoPhoneSession = codes.PhoneOffline.NewWithMessage("the account has not exchanged any message with its phone yet",
		"The account has no encrypted session with its phone yet; send any message, then retry")
)

// HistoryPendingError means that the phone hasn't answered the account's previous request for history.
type HistoryPendingError struct{ Remaining time.Duration }

func (e *HistoryPendingError) Error() string {
	return fmt.Sprintf("the phone has not answered the previous request for history; retry in %v", e.Remaining.Round(time.Second))
}

// PlacedEvent is the event of a message, with its place in the chat.
type PlacedEvent struct {
	Place
	Payload []byte
}

type (
	// RequestHistory asks the account's phone for older messages of a chat, and sets ID, which the event chat.history repeats. Before is
	// the ID of the message that they precede; if it is empty, that is the chat's oldest stored message.
	RequestHistory struct {
		Chat, Before string
		Key          string
		BodyHash     [32]byte
		ID           string
		Replayed     bool
	}
	// RecoverMessage asks the account's phone for a copy of a message that couldn't be read. Sender is required in a group.
	RecoverMessage struct {
		Chat, Sender, ID string
		Key              string
		BodyHash         [32]byte
		Replayed         bool
	}
)
