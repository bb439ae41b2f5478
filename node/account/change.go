package account

import (
	"errors"
	"time"
)

// DeleteWindow is how long a message can be deleted for everyone. Phones ignore a later deletion.
const DeleteWindow = 60 * time.Hour

// Errors for a change that would have no effect. Nothing was sent.
var (
	// ErrDeleteClosed means that a message is too old to be deleted for everyone.
	ErrDeleteClosed = errors.New("the message is too old to be deleted for everyone")
	// ErrMessageDeleted means that a message has already been deleted for everyone.
	ErrMessageDeleted = errors.New("the message has been deleted")
)
