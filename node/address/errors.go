package address

import "session-manager/node/codes"

// ErrInvalid means that a text doesn't name a chat that the request can use.
var ErrInvalid = codes.InvalidRecipient.New("invalid recipient")
