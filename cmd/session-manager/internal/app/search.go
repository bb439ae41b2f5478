package app

import (
	"session-manager/node/events/chats"
	"session-manager/node/events/search"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/eventlog"
)

// buildSearch creates the search index. Besides searches, three things give it work: a new block in the log of an account that this node
// owns, the end of an account's backfill, and the deletion of a person.
func (a *app) buildSearch() {
	log := struct {
		*eventlog.Store
		*contacts.Directory
		*chatindex.Index
	}{a.store.Events, a.store.Contacts, a.store.Index}
	a.search = search.New(search.Config{Store: a.store.Search, Messages: chats.Reader{Log: log}, CatchUp: log.CatchUp, Log: a.opts.Log})
	a.store.Index.OnBackfilled = a.search.Notify
}
