package eventlog

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"encoding/hex"
	"sync/atomic"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

var (
	//go:embed statements/events.sql
	eventsSQL string
	//go:embed statements/fenced/add_event.sql
	addEventSQL string
)

// Events returns up to limit events with a sequence greater than after, in order. The result is empty only if there are
// none. Messages stored by release 5496dd9 are left out: they count as delivered.
func (l *Log) Events(ctx context.Context, after int64, limit int) ([]account.Event, error) {
	return fence.Read(ctx, l.guard, func(ctx context.Context) ([]account.Event, error) {
		rows, err := l.guard.DB.Query(ctx, eventsSQL, int64(l.guard.Hold.Cliente()), after, limit)
		return dbutil.ConvertRowFn[account.Event](func(row dbutil.Scannable) (account.Event, error) { return scanEvent(row) }).
			NewRowIter(rows, err).AsList()
	})
}

// scanEvent returns the event in a row. first has the destinations of any columns that precede the event's.
func scanEvent(row dbutil.Scannable, first ...any) (e account.Event, err error) {
	var at, stored int64
	var payload string
	var token ownership.Token
	err = row.Scan(append(first,
		&e.Sequence, &e.ID, &e.Name, &at, &payload, &e.Node, &token.Generation, &token.Revision, &stored)...)
	e.At, e.StoredAt, e.Payload, e.Epoch = database.FromMicros(at), database.FromMicros(stored), []byte(payload), token.String()
	return e, err
}

// Put stores an event other than a message. Storing it again with the same time and payload (JSON) has no effect. Erasures apply to an
// event that precedes them, except to a change of the opt-out list, which they keep.
func (l *Log) Put(ctx context.Context, name string, at time.Time, payload []byte) error {
	sum := sha256.Sum256(append([]byte(at.UTC().Format(time.RFC3339Nano)), payload...))

	defer l.marks.BeginWrite()()
	if name != account.EventOptedOut && name != account.EventOptedIn {
		in := account.Incoming{Timestamp: at, JSON: payload}
		if erasedJID, err := l.marks.Redact(ctx, &in); err != nil || erasedJID != "" {
			return err
		}
		payload = in.JSON
	}

	return l.AppendOnce(ctx, account.Event{Name: name, At: at, Payload: payload}, func(ctx context.Context, e account.Event) (int64, error) {
		return l.Insert(ctx, e, name+":"+hex.EncodeToString(sum[:16]))
	})
}

// PutWith runs change in a fenced transaction, which also stores an event for each payload that it returns. change may run more than once.
func (l *Log) PutWith(ctx context.Context, name string, change func(ctx context.Context) (payloads [][]byte, err error)) error {
	insert := func(ctx context.Context, e account.Event) (int64, error) { return l.Insert(ctx, e, name+":"+e.ID) }

	return l.AppendAll(ctx, func(ctx context.Context) (events []NewEvent, _ error) {
		payloads, err := change(ctx)
		for _, payload := range payloads {
			events = append(events, NewEvent{account.Event{Name: name, At: time.Now(), Payload: payload}, insert})
		}
		return events, err
	})
}

// NewEvent is an event with the function that writes it, as for AppendOnce.
type NewEvent struct {
	Event account.Event
	Put   func(ctx context.Context, e account.Event) (int64, error)
}

// AppendAll runs list in a fenced transaction, which also stores the events that it returns. list may run more than once.
func (l *Log) AppendAll(ctx context.Context, list func(ctx context.Context) ([]NewEvent, error)) error {
	if err := l.lock(ctx); err != nil {
		return err
	}
	defer l.unlock()

	var stored []account.Event
	err := l.guard.Transact(ctx, func(ctx context.Context) error {
		events, err := list(ctx)
		stored = nil
		for i := 0; err == nil && i < len(events); i++ {
			e := l.stamp(events[i].Event, l.last+1+int64(len(stored)), l.guard.Hold.Token())

			var rows int64
			if rows, err = events[i].Put(ctx, e); rows > 0 {
				stored = append(stored, e)
			}
		}
		return err
	})
	if err != nil {
		l.markUncertain()
		return err
	}

	for _, e := range stored {
		l.last = e.Sequence
		if l.listener != nil {
			l.listener.Publish(e)
		}
	}
	return nil
}

// SentIdentity returns the identity of the event of a sent message. send.sql builds it too.
func SentIdentity(messageID string) string { return "sent:" + messageID }

// Insert stores an event that isn't a message, and returns the number of rows written.
func (l *Log) Insert(ctx context.Context, e account.Event, identity string) (int64, error) {
	return l.insert(ctx, e, identity, false)
}

// InsertSent stores and indexes the event of a sent message on SQLite, and returns the number of events written. ctx must belong to a
// transaction.
func (l *Log) InsertSent(ctx context.Context, e account.Event, messageID string, entry *chatindex.Entry) (int64, error) {
	n, err := l.insert(ctx, e, SentIdentity(messageID), true)
	if err != nil || n == 0 {
		return 0, err
	}
	return n, entry.Put(ctx, l.guard, e.Sequence)
}

func (l *Log) insert(ctx context.Context, e account.Event, identity string, indexed bool) (int64, error) {
	return l.guard.ExecRaw(ctx, addEventSQL, e.Sequence, e.ID, e.Name, identity, database.Micros(e.At), string(e.Payload), e.Node, indexed)
}

// Announce publishes an event to the listener without storing it.
func (l *Log) Announce(name string, payload []byte) {
	if l.listener == nil {
		return
	}
	now := time.Now()
	l.listener.Publish(account.Event{
		ID: newEventID(now), Name: name, At: database.FromMicros(database.Micros(now)), StoredAt: database.FromMicros(database.Micros(now)),
		Node: l.guard.DB.Process.Node, Epoch: l.guard.Hold.Token().String(), Payload: payload,
	})
}

// AppendOnce stores an event. put executes its statement and returns the number of rows written.
func (l *Log) AppendOnce(ctx context.Context, e account.Event, put func(ctx context.Context, e account.Event) (int64, error)) error {
	stored, err := l.Append(ctx, e, func(ctx context.Context, e account.Event) (bool, error) {
		if l.guard.DB.HasWritableCTEs() {
			n, err := put(ctx, e)
			return n > 0, err
		}
		var rows atomic.Int64 // atomic, because the job may still run after ctx has ended
		err := l.guard.RunInGroup(ctx, func(ctx context.Context) error {
			n, err := put(ctx, e)
			rows.Store(n)
			return err
		})
		return rows.Load() > 0, err
	})
	if err == nil && !stored {
		return l.guard.CheckFence(ctx) // either the event exists already, or we are fenced
	}
	return err
}

// ExtendPast ensures that the log has an event after sequence, which is about to be deleted, because the next owner
// continues from the last event that it finds. The added event is blank. Its ID is as long as those of events moved
// from the legacy table, so it is never delivered.
func (l *Log) ExtendPast(ctx context.Context, sequence int64) error {
	if err := l.lock(ctx); err != nil {
		return err
	}
	defer l.unlock()
	if l.last > sequence {
		return nil
	}
	last, now := l.last+1, time.Now()
	err := l.guard.Transact(ctx, func(ctx context.Context) error {
		token, id := l.guard.Hold.Token(), newEventID(now)+"-blank"
		_, err := l.guard.DB.Exec(ctx, `INSERT INTO events
			(cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at)
			VALUES ($1, $2, $3, 'blank', $3, $4, '{}', $5, $6, $7, $4)`,
			int64(l.guard.Hold.Cliente()), last, id, database.Micros(now), l.guard.DB.Process.Node, token.Generation, token.Revision)
		return err
	})
	if err != nil {
		l.markUncertain()
		return err
	}
	l.advanceTo(last)
	return nil
}
