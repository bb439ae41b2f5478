package sse

import (
	"errors"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

// A stream of all accounts contains events that become visible late and those stored while the database was unavailable, each of
// them once. A client that reconnects gets all that it may have missed, even after a long silence.
func TestTail(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		log, start := &fakeLog{}, time.Now()
		log.put(51, 1, "message", start.Add(-time.Second))
		log.put(52, 1, "message", start)
		r := NewReceivers(func(p any) { t.Error(p) })
		defer r.Close()
		in := connect(t, r, always, newTestMetrics().Tail(log, start, false, nil))
		next := func(want string) (id string) {
			t.Helper()
			got := block(t, in)
			if !strings.Contains(got, want) {
				t.Errorf("%q, want %q", got, want)
			}
			id, _, _ = strings.Cut(strings.TrimPrefix(got, "id: "), "\n")
			return id
		}
		next("retry: ")
		time.Sleep(time.Second)
		log.put(50, 1, "message", start) // right after the stream has started
		next(`"id":"evt_50_a"`)
		log.put(52, 2, "message", start.Add(time.Second))
		next(`"id":"evt_52_b"`)
		log.put(53, 1, "message", start.Add(500*time.Millisecond)) // became visible late
		id := next(`"id":"evt_53_a"`)
		log.mu.Lock()
		log.broken = true
		log.mu.Unlock()
		for range 4 { // wait for a minute
			next(":")
		}
		log.put(53, 2, "message", start.Add(time.Minute))
		log.mu.Lock()
		log.broken = false
		log.mu.Unlock()
		next(`"id":"evt_53_b"`)

		since, err := ParseCursor(id)
		if err != nil {
			t.Fatal(err)
		}
		in = connect(t, r, always, newTestMetrics().Tail(log, since, true, nil))
		next("retry: ")
		// The first two lie within the overlap.
		for _, want := range []string{"evt_51_a", "evt_52_a", "evt_50_a", "evt_53_a", "evt_52_b", "evt_53_b"} {
			next(want)
		}
	})
	bubble.Test(t, func(t *testing.T) {
		log, start := &fakeLog{}, time.Now()
		r := NewReceivers(func(p any) { t.Error(p) })
		defer r.Close()
		in := connect(t, r, always, newTestMetrics().Tail(log, time.Time{}, false, nil)) // the log is empty
		for time.Since(start) < 2*time.Hour {
			_, id, _ := strings.Cut(strings.TrimSuffix(block(t, in), "\n"), "\nid: ")
			if at, err := ParseCursor(id); err != nil || time.Since(at) > settledAge+KeepAliveInterval {
				t.Fatalf("after %s of silence the id is %q, of %s: %v", time.Since(start), id, at, err)
			}
		}
		log.put(51, 1, "message", time.Now())
		if got := block(t, in); !strings.Contains(got, "evt_51_a") {
			t.Errorf("%q", got)
		}
	})
	for _, id := range []string{"", "t", "1042", "t-1", "t!"} {
		if _, err := ParseCursor(id); !errors.Is(err, ErrNoCursor) {
			t.Errorf("%q: %v", id, err)
		}
	}
}
