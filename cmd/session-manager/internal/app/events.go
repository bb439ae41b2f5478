package app

import (
	"context"
	"time"

	"session-manager/node/events"
	"session-manager/node/ownership"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/eventlog"
	"session-manager/router"
)

// eventSource implements router.Events with the live feeds of this node's accounts and the stored events of all
// accounts.
type eventSource struct {
	*eventlog.Store
	*contacts.Directory
	*chatindex.Index
	db        *database.Client
	feeds     *events.Feeds
	retention time.Duration // how long events are kept; 0 means forever
}

// Events returns nil while this node is starting.
func (b *backend) Events() router.Events {
	a := b.app.Load()
	if a == nil {
		return nil
	}
	return a.eventSource()
}

func (a *app) eventSource() eventSource {
	return eventSource{a.store.Events, a.store.Contacts, a.store.Index, a.store.DB, &a.feeds, a.retentionPolicy.Events()}
}

// Feed returns the feed of an account that this node owns.
func (s eventSource) Feed(c ownership.Cliente) (*events.Feed, bool) { return s.feeds.Of(c) }

// RetainedSince returns the time since which the node's retention has pruned no event, and the store's current time. All future events
// are stored after that time. Plans don't count, or one account's short retention would keep the streams of all accounts from resuming.
func (s eventSource) RetainedSince(ctx context.Context) (since, now time.Time, err error) {
	now, err = s.db.Now(ctx)
	if s.retention > 0 {
		since = now.Add(-s.retention)
	}
	return since, now, err
}
