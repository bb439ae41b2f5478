package app

import (
	"context"
	"time"

	"session-manager/node/events"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/eventlog"
	"session-manager/router"
)

// streams are what the router streams: the feeds of this node's clientes, and what the store has of all.
type streams struct {
	*eventlog.Store
	*contacts.Directory
	db    *database.Client
	feeds *events.Feeds
	keep  time.Duration // for which events are kept; 0: for ever
}

// Events returns nil while this node is starting.
func (b *backend) Events() router.Events {
	a := b.assembly.Load()
	if a == nil {
		return nil
	}
	return streams{a.store.Events, a.store.Contacts, a.store.DB, &a.feeds, a.o.EventsRetention}
}

// Feed returns the feed of a cliente that this node owns.
func (s streams) Feed(c ownership.Cliente) (*events.Feed, bool) { return s.feeds.Of(c) }

// Kept returns since when no event was deleted for its age, and the present time, after which all further events are stored.
func (s streams) Kept(ctx context.Context) (since, now time.Time, err error) {
	now, err = s.db.Now(ctx)
	if s.keep > 0 {
		since = now.Add(-s.keep)
	}
	return since, now, err
}
