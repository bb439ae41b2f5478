// Package optout keeps the list of people who must get no messages from an account.
package optout

import (
	"context"

	"session-manager/node/account"
)

// Store stores an account's opt-out list. jids are the addresses of one person without devices, the likeliest first.
type Store interface {
	// OptOut returns a person's entry. It makes no query while Settings().HasOptOuts is false.
	OptOut(ctx context.Context, jids []string) (entry account.OptOut, found bool, err error)
	// PutOptOut adds a person, and sets HasOptOuts. It keeps an existing entry, adding an address that it lacked.
	PutOptOut(ctx context.Context, jids []string, source account.OptOutSource) (account.OptOut, error)
	// DeleteOptOut removes a person, if they are listed.
	DeleteOptOut(ctx context.Context, jids []string) error
}
