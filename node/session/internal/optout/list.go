// Package optout keeps the list of people who must get no messages from an account. Callers edit the list through the API (list.go), and
// people edit their own entry by writing a keyword (keyword.go). Package send enforces it.
package optout

import (
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/payload"
	"session-manager/node/session/internal/conn"
)

// Store stores an account's opt-out list. jids are the addresses of one person without devices, the likeliest first.
type Store interface {
	// OptOut returns a person's entry. It makes no query while Settings().HasOptOuts is false.
	OptOut(ctx context.Context, jids address.Chat) (entry account.OptOut, found bool, err error)
	// PutOptOut adds a person, and sets HasOptOuts. It keeps an existing entry, adding an address that it lacked.
	PutOptOut(ctx context.Context, jids address.Chat, source account.OptOutSource) (account.OptOut, error)
	// ImportOptOuts adds those people who aren't listed yet, and returns each person's entry.
	ImportOptOuts(ctx context.Context, people []address.Chat) ([]account.ImportedOptOut, error)
	// DeleteOptOut removes a person, if they are listed.
	DeleteOptOut(ctx context.Context, jids address.Chat) error
	// LastLiveMessage returns a person's last live message. It is zero if none arrived within account.ReplyWindow.
	LastLiveMessage(ctx context.Context, jids address.Chat) (account.LiveMessage, error)
	// RecentIncoming returns the last few messages that have arrived from a person since a time, readable or not, in no particular order.
	RecentIncoming(ctx context.Context, jids address.Chat, since time.Time) ([]account.LiveMessage, error)
}

// EventStore stores the events that report a change of the list.
type EventStore interface {
	// Put stores an event that doesn't belong to a message, unless one with the same name, time and payload is stored.
	Put(ctx context.Context, event string, at time.Time, payload []byte) error
	// PutWith runs change in a transaction, which also stores an event for each payload that it returns. change may run more than once.
	PutWith(ctx context.Context, event string, change func(ctx context.Context) (payloads [][]byte, err error)) error
}

// List is the opt-out list of one account. It is safe for concurrent use.
type List struct {
	conn   *conn.Conn
	store  Store
	events EventStore

	restoredAt time.Time // when the store was last restored from a backup; may be zero

	busy    chan struct{} // capacity 1; held during a change, and guards version
	version int
}

// NewList returns the List of an account.
func NewList(c *conn.Conn, store Store, events EventStore, restoredAt time.Time) *List {
	return &List{conn: c, store: store, events: events, restoredAt: restoredAt, busy: make(chan struct{}, 1)}
}

// Version waits for a change in progress, and returns a number that grows with each change. Call it before Check, so that a send that
// responds to the event of a change sees that change.
func (l *List) Version(ctx context.Context) (int, error) {
	if err := l.lock(ctx); err != nil {
		return 0, err
	}
	defer l.unlock()
	return l.version, nil
}

// Check returns ErrOptedOut if the person with these addresses is listed.
func (l *List) Check(ctx context.Context, jids address.Chat) error {
	_, found, err := l.store.OptOut(ctx, jids)
	if err == nil && found {
		return account.ErrOptedOut
	}
	return err
}

// Add lists the person with these addresses, and returns the entry. It stores contact.opted_out unless they were listed already.
func (l *List) Add(ctx context.Context, jids address.Chat) (entry account.OptOut, err error) {
	err = l.change(ctx, jids, func(_ account.OptOut, listed bool) (err error) {
		ctx := l.conn.Context() // a caller that gives up must not separate the change from its event
		if entry, err = l.store.PutOptOut(ctx, jids, account.OptOutByAPI); err != nil || listed {
			return err
		}
		return l.events.Put(ctx, account.EventOptedOut, time.Now(), payload.OptOutByAPI(entry))
	})
	return entry, err
}

// importStep is the number of people that one transaction adds. The account's sends wait meanwhile.
const importStep = 200

// Import lists many people, and returns their entries. It stores contact.opted_out for the new ones.
// If it fails, some people may be listed.
func (l *List) Import(ctx context.Context, people []address.Chat) (imported []account.ImportedOptOut, err error) {
	for step := range slices.Chunk(people, importStep) {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		entries, err := l.importSome(ctx, step)
		if err != nil {
			return nil, err
		}
		imported = append(imported, entries...)
	}
	return imported, nil
}

func (l *List) importSome(ctx context.Context, people []address.Chat) (entries []account.ImportedOptOut, err error) {
	if err := l.lock(ctx); err != nil {
		return nil, err
	}
	defer l.unlock()
	l.version++

	err = l.events.PutWith(l.conn.Context(), account.EventOptedOut, func(ctx context.Context) (payloads [][]byte, err error) {
		entries, err = l.store.ImportOptOuts(ctx, people)
		for _, entry := range entries {
			if entry.IsNew {
				payloads = append(payloads, payload.OptOutByAPI(entry.OptOut))
			}
		}
		return payloads, err
	})
	return entries, err
}

// Remove takes the person with these addresses off the list. It stores contact.opted_in if they were listed.
func (l *List) Remove(ctx context.Context, jids address.Chat) error {
	return l.change(ctx, jids, func(entry account.OptOut, listed bool) error {
		if !listed {
			return nil
		}
		ctx := l.conn.Context() // as in Add
		if err := l.store.DeleteOptOut(ctx, jids); err != nil {
			return err
		}
		return l.events.Put(ctx, account.EventOptedIn, time.Now(), payload.OptOutByAPI(entry))
	})
}

// change calls apply with a person's current entry. Changes run one at a time, so that each has one event, in the right order.
func (l *List) change(ctx context.Context, jids address.Chat, apply func(entry account.OptOut, listed bool) error) error {
	if err := l.lock(ctx); err != nil {
		return err
	}
	defer l.unlock()
	entry, listed, err := l.store.OptOut(ctx, jids)
	if err != nil {
		return err
	}
	l.version++ // even a write that fails may have taken effect
	return apply(entry, listed)
}

func (l *List) lock(ctx context.Context) error {
	select {
	case l.busy <- struct{}{}: // a free lock wins over a context that has ended
		return nil
	default:
	}
	select {
	case l.busy <- struct{}{}:
		return nil
	case <-ctx.Done():
		return account.ErrBusy
	}
}

func (l *List) unlock() { <-l.busy }
