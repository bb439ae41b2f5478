package events

import (
	"context"
	"sync"

	"session-manager/node/ownership"
)

// Feeds holds the feeds of all accounts that this node owns. The zero value is empty and ready to use.
type Feeds struct {
	mu   sync.Mutex // guards open
	open map[ownership.Cliente]*Feed
}

// Open returns a new feed, which Of finds until the ownership ends.
func (f *Feeds) Open(hold *ownership.Hold) *Feed {
	feed := NewFeed(hold)
	f.mu.Lock()
	if f.open == nil {
		f.open = make(map[ownership.Cliente]*Feed)
	}
	f.open[hold.Cliente()] = feed
	f.mu.Unlock()
	context.AfterFunc(hold.Context(), func() { f.remove(feed) })
	return feed
}

func (f *Feeds) remove(feed *Feed) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.open[feed.hold.Cliente()] == feed { // otherwise it belongs to a newer ownership
		delete(f.open, feed.hold.Cliente())
	}
}

// Of returns the feed of an account if this node owns it.
func (f *Feeds) Of(c ownership.Cliente) (feed *Feed, ok bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	feed, ok = f.open[c]
	return feed, ok
}
