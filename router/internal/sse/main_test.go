package sse

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"go.uber.org/goleak"

	"session-manager/node/account"
	"session-manager/node/events"
	"session-manager/node/ownership"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

func newTestMetrics() *Metrics {
	return NewMetrics(prometheus.NewRegistry(), func() int { return 0 })
}

// fakeLog is an in-memory log of all accounts.
type fakeLog struct {
	mu     sync.Mutex // guards the fields below
	rows   []account.PositionedEvent
	broken bool
}

func (m *fakeLog) put(c ownership.Cliente, sequence int64, name string, at time.Time) account.Event {
	m.mu.Lock()
	defer m.mu.Unlock()
	e := account.Event{ID: "evt_" + c.String() + "_" + string(rune('a'+sequence-1)), Sequence: sequence, Name: name, Payload: []byte(`{}`)}
	m.rows = append(m.rows, account.PositionedEvent{Position: account.Position{Time: at, Cliente: int64(c), Sequence: sequence}, Event: e})
	return e
}

func (m *fakeLog) Tail(_ context.Context, after account.Position, limit int) ([]account.PositionedEvent, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.broken {
		return nil, errors.New("the database is away")
	}
	rows := slices.Clone(m.rows)
	slices.SortStableFunc(rows, func(a, b account.PositionedEvent) int { return a.Time.Compare(b.Time) })
	rows = slices.DeleteFunc(rows, func(p account.PositionedEvent) bool {
		return !p.Time.After(after.Time) && p.Position != after || p.Position == after
	})
	return rows[:min(len(rows), limit)], nil
}

// Events returns nothing: the tests of Follow get their events from memory.
func (m *fakeLog) Events(context.Context, int64, int) ([]account.Event, error) { return nil, nil }

// newTestFeed returns the feed of account 51, whose log ends at sequence last.
func newTestFeed(t *testing.T, last int64) (*events.Feed, *ownership.Hold) {
	t.Helper()
	lease := ownership.NewLease(1, time.Now(), 24*time.Hour, time.Second)
	hold := ownership.NewHold(t.Context(), 51, ownership.Token{Generation: 1, Revision: 7}, lease)
	feed := events.NewFeed(hold)
	feed.Attach(&fakeLog{})
	feed.Advance(last)
	return feed, hold
}

// connect starts a stream and returns the client's end of the connection.
func connect(t *testing.T, r *Receivers, allowed func() bool, source Source) *bufio.Reader {
	t.Helper()
	here, there := net.Pipe()
	t.Cleanup(func() { _ = here.Close() })
	r.Serve(there, []byte("head\n\n"), Credential{Valid: allowed}, source)
	in := bufio.NewReader(here)
	if got := block(t, in); got != "head\n" {
		t.Errorf("%q", got)
	}
	return in
}

// block returns the lines up to the next empty one.
func block(t *testing.T, in *bufio.Reader) string {
	t.Helper()
	var all strings.Builder
	for {
		line, err := in.ReadString('\n')
		if errors.Is(err, io.EOF) {
			return "the end"
		}
		if err != nil {
			t.Fatal(err)
		}
		if line == "\n" {
			return all.String()
		}
		all.WriteString(line)
	}
}

func always() bool { return true }
