package events

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var errUnavailable = errors.New("database unavailable")

// fakeLog is an in-memory log. Each read takes two milliseconds.
type fakeLog struct {
	mu       sync.Mutex // guards the fields below
	rows     []account.Event
	reads    int
	failNext int // how many of the next reads fail
}

func (l *fakeLog) store(sequence int64) account.Event {
	l.mu.Lock()
	defer l.mu.Unlock()
	e := account.Event{Sequence: sequence, Name: "message"}
	l.rows = append(l.rows, e)
	return e
}

func (l *fakeLog) Events(ctx context.Context, after int64, limit int) ([]account.Event, error) {
	time.Sleep(time.Millisecond)
	found, err := l.read(after, limit)
	time.Sleep(time.Millisecond) // the result misses events stored in the meantime
	return found, errors.Join(err, ctx.Err())
}

func (l *fakeLog) read(after int64, limit int) ([]account.Event, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reads++
	if l.failNext > 0 {
		l.failNext--
		return nil, errUnavailable
	}
	from, _ := slices.BinarySearchFunc(l.rows, after+1, func(e account.Event, n int64) int { return int(e.Sequence - n) })
	return slices.Clone(l.rows[from:min(len(l.rows), from+limit)]), nil
}

// newTestFeed returns a feed that lasts until the returned hold ends.
func newTestFeed(t *testing.T) (*Feed, *fakeLog, *ownership.Hold) {
	t.Helper()
	lease := ownership.NewLease(1, time.Now(), 24*time.Hour, time.Second)
	hold := ownership.NewHold(t.Context(), 51, ownership.Token{Generation: 1, Revision: 7}, lease)
	f, l := NewFeed(hold), &fakeLog{}
	f.Attach(l)
	return f, l, hold
}

// numbers returns the sequence numbers of events; a transient event has 0.
func numbers(events []account.Event) []int64 {
	list := make([]int64, len(events))
	for i, e := range events {
		list[i] = e.Sequence
	}
	return list
}
