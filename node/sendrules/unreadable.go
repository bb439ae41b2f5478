package sendrules

import "errors"

// Errors of the rule OptOuts for an outbox item whose recipient has written a message that can't be decrypted. Callers see their texts.
var (
	// ErrAwaitingCopy means that the item must wait, because the recipient's phone may repeat the message soon.
	ErrAwaitingCopy = errors.New("a message from the recipient is unreadable and may be an opt-out; waiting for their phone to repeat it")
	// ErrNoCopy means that the item must fail.
	ErrNoCopy = errors.New("a message from the recipient has stayed unreadable and may be an opt-out; read it on the phone")
)
