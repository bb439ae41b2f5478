package sse

import (
	"context"
	"errors"
	"io"
	"strconv"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Log is the stored log of all accounts.
type Log interface {
	// Tail returns up to limit events after a position, in the order in which they were stored.
	Tail(ctx context.Context, after account.Position, limit int) ([]account.PositionedEvent, error)
}

const (
	// Overlap is how far back the log is read again, because an event can become visible some time after its timestamp.
	Overlap = 2 * time.Second
	// tailPause is the interval between reads of the log.
	tailPause = 250 * time.Millisecond
	// tailBatch is the maximum number of events per read.
	tailBatch = 500
	// settledAge is the age at which an event has certainly been read, however much the machines' clocks differ. It is less than
	// the shortest retention time of events.
	settledAge = 10 * time.Minute
)

// ErrNoCursor means that a string isn't an ID of a stream of all accounts.
var ErrNoCursor = errors.New("not an event ID from a stream of all accounts")

// Cursor returns the ID of an event that was stored at the given time. The time is enough to resume a stream.
func Cursor(at time.Time) string { return "t" + strconv.FormatInt(at.UnixMicro(), 36) }

// ParseCursor returns the time in an ID.
func ParseCursor(id string) (time.Time, error) {
	if len(id) < 2 || id[0] != 't' {
		return time.Time{}, ErrNoCursor
	}
	micros, err := strconv.ParseInt(id[1:], 36, 64)
	if err != nil || micros < 0 {
		return time.Time{}, ErrNoCursor
	}
	return time.UnixMicro(micros), nil
}

// tail is the position of one stream in the log of all accounts.
type tail struct {
	log  Log
	last time.Time            // timestamp of the latest event that was read
	seen map[string]time.Time // timestamps of the events read within the overlap, by event ID
}

// Tail returns a stream of the stored events of all accounts from the given time on, in order for each account. resume
// means that a client continues an earlier stream: then events may be repeated, but none is left out.
func (m *Metrics) Tail(log Log, since time.Time, resume bool, types Types) Source {
	return func(ctx context.Context, to io.Writer) error {
		out := writer{to: to, types: types, sent: m.sent}
		t := tail{log: log, last: since, seen: make(map[string]time.Time)}
		if resume {
			out.writeStart(Cursor(since))
		} else { // skip existing events, but send all that come after the client has seen the stream start
			for t.read(ctx, func([]item) {}) != nil && ctx.Err() == nil {
				out.keepAlive()
				pause(ctx, retryDelay)
			}
			out.writeStart(t.resumeID())
		}
		for out.err == nil && ctx.Err() == nil {
			wait := tailPause
			if t.read(ctx, out.writeEvents) == nil {
				out.id = t.resumeID()
			} else {
				wait = retryDelay
			}
			out.keepAlive()
			pause(ctx, wait)
		}
		return out.err
	}
}

// resumeID returns the ID to resume from after everything read so far. While no events come, it advances with the time, because an
// ID older than the oldest stored event would be rejected.
func (t *tail) resumeID() string {
	if settled := time.Now().Add(-settledAge); settled.After(t.last) {
		return Cursor(settled)
	}
	return Cursor(t.last)
}

// read passes all new events to put.
func (t *tail) read(ctx context.Context, put func([]item)) error {
	at := account.Position{Time: t.last.Add(-Overlap)}
	for {
		list, err := t.log.Tail(ctx, at, tailBatch)
		if err != nil {
			return err
		}
		put(t.unseen(list))
		if len(list) < tailBatch {
			return nil
		}
		at = list[len(list)-1].Position
	}
}

// unseen returns the events of a list that were not read before.
func (t *tail) unseen(list []account.PositionedEvent) []item {
	var fresh []item
	for i := range list {
		e := &list[i]
		_, again := t.seen[e.ID]
		t.seen[e.ID] = e.Time
		if e.Time.After(t.last) {
			t.last = e.Time
		}
		if !again {
			fresh = append(fresh, item{cliente: ownership.Cliente(e.Cliente), id: Cursor(e.Time), event: &e.Event})
		}
	}
	for id, at := range t.seen {
		if t.last.Sub(at) > 2*Overlap {
			delete(t.seen, id)
		}
	}
	return fresh
}
