package chatindex

import (
	lru "github.com/hashicorp/golang-lru/v2"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// Index holds the messages and chats of all accounts, and works on any node. It is safe for concurrent use.
type Index struct {
	// OnBackfilled, if set, is called when this node has indexed the last queued events of an account. It must not block, and must be set
	// before the index is used.
	OnBackfilled func(c ownership.Cliente)

	db        *database.Client
	sentChats *lru.Cache[sentMessage, []string]
}

// New returns the index in db.
func New(db *database.Client) *Index {
	sentChats, err := lru.New[sentMessage, []string](maxSentChats)
	if err != nil {
		panic(err) // the size is a constant above 0
	}
	return &Index{db: db, sentChats: sentChats}
}
