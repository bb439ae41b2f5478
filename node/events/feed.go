package events

import (
	"context"
	"errors"
	"sync"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// ErrMoved means that this node no longer owns the account. Its events continue at the next owner.
var ErrMoved = errors.New("the account has moved to another owner")

// Log is the stored event log of one account, read under this node's ownership.
type Log interface {
	// Events returns up to limit events with a sequence number above after, in order. It returns none only if there are none.
	Events(ctx context.Context, after int64, limit int) ([]account.Event, error)
}

// Listener is notified of new events in a log. Its methods don't block.
type Listener interface {
	Publish(e account.Event) // every stored event, in order, and every transient one
	Advance(last int64)      // the log has reached sequence last; events up to there may not have been published
}

// Listeners notifies each of its listeners in turn.
type Listeners []Listener

// Publish implements Listener.
func (l Listeners) Publish(e account.Event) {
	for _, one := range l {
		one.Publish(e)
	}
}

// Advance implements Listener.
func (l Listeners) Advance(last int64) {
	for _, one := range l {
		one.Advance(last)
	}
}

// Feed is the live tail of the log of an account that this node owns.
//
// Invariants:
//   - The owner calls Publish for each event that it stores, before it stores the next one. If the outcome of a write is unknown,
//     it calls Advance instead.
//   - Events stored under earlier owners are in the log before the feed exists.
//
// An event that a reader hasn't returned yet is therefore in its queue, or in the log with the reader marked as behind.
type Feed struct {
	hold      *ownership.Hold
	log       Log
	lastKnown chan struct{} // closed once last is known

	mu       sync.Mutex // guards the fields below
	last     int64      // highest sequence number that the owner knows to be in the log, or unknown
	lastRead int64      // highest sequence number that a reader found in the log, perhaps before the owner knows of it
	readers  map[*Reader]struct{}
}

// unknown is the value of Feed.last until the first Publish or Advance.
const unknown = -1

// NewFeed returns a feed for an owned account. The feed ends with the hold.
func NewFeed(hold *ownership.Hold) *Feed {
	return &Feed{hold: hold, lastKnown: make(chan struct{}), last: unknown}
}

// Attach sets the log that readers fall back to. Call it before any reader starts.
func (f *Feed) Attach(log Log) { f.log = log }

// Hold returns the ownership that the feed is bound to.
func (f *Feed) Hold() *ownership.Hold { return f.hold }

// Publish hands a stored or transient event to all readers. It doesn't block.
func (f *Feed) Publish(e account.Event) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !e.IsTransient() {
		f.setLast(e.Sequence)
	}
	for r := range f.readers {
		r.enqueue(e)
	}
}

// Advance records that the log has reached sequence last. Readers fetch events that were not published from the log.
func (f *Feed) Advance(last int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if last <= f.last {
		return
	}
	f.setLast(last)
	for r := range f.readers {
		r.advance(last)
	}
}

// setLast raises last. The caller must hold mu.
func (f *Feed) setLast(last int64) {
	if f.last == unknown {
		close(f.lastKnown)
	}
	f.last = max(f.last, last)
}

// Last returns the highest sequence number known to be in the log. It waits until the owner has read the log's end,
// until ctx ends, or until the account moves to another owner (ErrMoved).
func (f *Feed) Last(ctx context.Context) (int64, error) {
	select {
	case <-f.lastKnown:
	case <-f.hold.Context().Done():
		return 0, ErrMoved
	case <-ctx.Done():
		return 0, context.Cause(ctx)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return max(f.last, f.lastRead), nil
}

// Continues reports whether this is the same log that a client has read up to sequence. After the store is restored
// from a backup, the log may end earlier, and new events reuse the same numbers under a greater epoch. epoch is that of
// the event or of a later owner; the zero Token matches any epoch.
func (f *Feed) Continues(ctx context.Context, sequence int64, epoch ownership.Token) (bool, error) {
	last, err := f.Last(ctx)
	if err != nil || sequence > last {
		return false, err
	}
	if sequence == 0 || epoch == (ownership.Token{}) {
		return true, nil
	}
	found, err := f.log.Events(ctx, sequence-1, 1)
	if err != nil || len(found) == 0 || found[0].Sequence != sequence { // numbers have gaps, and old events are deleted
		return err == nil, err
	}
	stored, err := ownership.ParseToken(found[0].Epoch)
	return !epoch.Less(stored), err
}

// Read returns a reader of the events with a sequence number above after. The caller must close it.
func (f *Feed) Read(after int64) *Reader {
	r := &Reader{feed: f, after: after, ready: make(chan struct{}, 1)}
	f.mu.Lock()
	defer f.mu.Unlock()
	r.behind = f.last == unknown || after < f.last
	if f.readers == nil {
		f.readers = make(map[*Reader]struct{})
	}
	f.readers[r] = struct{}{}
	return r
}
