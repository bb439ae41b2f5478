package chatindex

import "session-manager/node/store/database"

// Index is the index of all accounts, whoever owns them. It is safe for concurrent use.
type Index struct {
	db *database.Client
}

// New returns the index in db.
func New(db *database.Client) *Index { return &Index{db: db} }
