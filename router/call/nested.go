package call

import (
	"time"

	"session-manager/node/ownership"
)

// Caller lets an action with the flag Nests run other actions on behalf of its caller. It is valid until the action returns, and is not
// safe for concurrent use.
type Caller interface {
	// Header returns a header of the outer request, or "" if it is absent.
	Header(name string) string
	// DefaultAccount returns the account that the outer request names or implies, or 0 if there is none.
	DefaultAccount() ownership.Cliente
	// Run authorizes and runs a request as if the caller had sent it over HTTP. The action must close the response's File, and run its
	// Stream.
	Run(n Nested) Response
}

// Nested is a request that one action makes to another.
type Nested struct {
	Route   string // such as "GET /chats/{chat}/messages"
	Cliente ownership.Cliente
	Args    []Arg  // path and query parameters
	Key     string // Idempotency-Key
	Body    []byte
	Timeout time.Duration // shortens the action's timeout, unless it is 0
}
