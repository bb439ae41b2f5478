package chatindex

import (
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// Index holds the messages and chats of all accounts, and works on any node. It is safe for concurrent use.
type Index struct {
	// OnBackfilled, if set, is called when this node has indexed the last queued events of an account. It must not block, and must be set
	// before the index is used.
	OnBackfilled func(c ownership.Cliente)

	db *database.Client
}

// New returns the index in db.
func New(db *database.Client) *Index { return &Index{db: db} }
