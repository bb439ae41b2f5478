package lookup

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/lib/bubble"
)

// fakeSource is a Source that responds after a delay.
type fakeSource struct {
	mu      sync.Mutex // guards the fields below
	people  map[string]Registration
	queries [][]string
	at      []time.Time
	nextErr error // returned by the next query
	delay   time.Duration
	saved   map[string]Registration
}

func (src *fakeSource) Query(ctx context.Context, numbers []string) (map[string]Result, error) {
	src.mu.Lock()
	src.queries, src.at = append(src.queries, numbers), append(src.at, time.Now())
	nextErr, delay := src.nextErr, src.delay
	src.nextErr = nil
	src.mu.Unlock()
	select {
	case <-time.After(delay):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if nextErr != nil {
		return nil, nextErr
	}
	found := make(map[string]Result)
	for _, n := range numbers {
		found[n] = Result{Registration: src.people[n]}
	}
	return found, nil
}

func (src *fakeSource) Save(_ context.Context, found map[string]Registration) error {
	src.mu.Lock()
	defer src.mu.Unlock()
	for number, p := range found {
		if src.saved == nil {
			src.saved = make(map[string]Registration)
		}
		src.saved[number] = p
	}
	return nil
}

func withResolver(t *testing.T, test func(t *testing.T, src *fakeSource, r *Resolver)) {
	bubble.Test(t, func(t *testing.T) {
		src := &fakeSource{people: map[string]Registration{}, delay: 100 * time.Millisecond}
		for i := range 200 {
			n := fmt.Sprint(4900000 + i)
			src.people[n] = Registration{Phone: n, LID: "9" + n}
		}
		test(t, src, NewResolver(NewCache(), src))
	})
}

// Callers that wait during a query share the next one, with at most 50 numbers. Cached numbers are not queried.
func TestLookupsShareQueries(t *testing.T) {
	withResolver(t, func(t *testing.T, src *fakeSource, r *Resolver) {
		var wg sync.WaitGroup
		for i := range 120 {
			wg.Go(func() {
				n := fmt.Sprint(4900000 + i/2)
				if p, err := r.Find(t.Context(), n); err != nil || p.Phone != n {
					t.Error(p, err)
				}
			})
		}
		wg.Wait()
		if len(src.queries) != 3 || len(src.queries[0]) > maxBatch || len(src.queries[1]) > maxBatch {
			t.Errorf("got %d queries, want 3 within the batch size: %v", len(src.queries), src.queries)
		}
		if _, err := r.Find(t.Context(), "4900000"); err != nil || len(src.queries) != 3 {
			t.Error("a cached number was queried again:", err)
		}
	})
}

// Background queries are a second apart. An urgent one is sent immediately.
func TestLookupsArePaced(t *testing.T) {
	withResolver(t, func(t *testing.T, src *fakeSource, r *Resolver) {
		var numbers []string
		for i := range 120 {
			numbers = append(numbers, fmt.Sprint(4900000+i))
		}
		start := time.Now()
		found := make(chan error, 1)
		go func() { _, err := r.Check(t.Context(), numbers); found <- err }()
		time.Sleep(300 * time.Millisecond) // the first query has ended
		if _, err := r.Find(t.Context(), "4900199"); err != nil || time.Since(start) != 400*time.Millisecond {
			t.Errorf("urgent lookup returned %v after %v, want nil after 400ms", err, time.Since(start))
		}
		if err := <-found; err != nil {
			t.Fatal(err)
		}
		if took := time.Since(start); len(src.queries) != 3 || took != 1500*time.Millisecond {
			t.Errorf("got %d queries in %v (at %v), want 3 in 1.5s", len(src.queries), took, src.at)
		}
	})
}

// WhatsApp's backoff fails all pending lookups, and no query is sent until it is over.
func TestLookupsRespectBackoff(t *testing.T) {
	withResolver(t, func(t *testing.T, src *fakeSource, r *Resolver) {
		var throttled *ThrottledError
		for _, c := range []struct{ named, left time.Duration }{
			{7 * time.Second, 7 * time.Second}, {0, defaultBackoff}, {1000 * time.Hour, maxBackoff},
		} {
			src.nextErr = &RejectedError{Code: 429, Backoff: c.named}
			before := len(src.queries)
			var wg sync.WaitGroup
			for i := range 70 {
				wg.Go(func() {
					_, err := r.Find(t.Context(), fmt.Sprint(4900000+i))
					if throttled := (*ThrottledError)(nil); !errors.As(err, &throttled) || throttled.Left != c.left {
						t.Error(err)
					}
				})
			}
			wg.Wait()
			time.Sleep(c.left / 2)
			_, err := r.Check(t.Context(), []string{"4900000"})
			if !errors.As(err, &throttled) || throttled.Left != c.left/2 || len(src.queries) != before+1 {
				t.Error(err, len(src.queries)-before)
			}
			time.Sleep(c.left / 2)
			r.windowStart = time.Time{}
		}
		if p, err := r.Find(t.Context(), "4900000"); err != nil || !p.Exists() {
			t.Error(p, err)
		}
	})
}

// If one caller gives up, the others still get their results. A query that times out doesn't mean that a number has no
// account.
func TestCanceledCallerDoesNotFailOthers(t *testing.T) {
	withResolver(t, func(t *testing.T, src *fakeSource, r *Resolver) {
		src.delay = 5 * time.Second
		short, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var wg sync.WaitGroup
		wg.Go(func() {
			if _, err := r.Find(short, "4900000"); !errors.Is(err, context.DeadlineExceeded) {
				t.Error(err)
			}
		})
		wg.Go(func() { // this caller gives up during the query
			shorter, cancel := context.WithTimeout(t.Context(), time.Second/2)
			defer cancel()
			if _, err := r.Find(shorter, "4900003"); !errors.Is(err, context.DeadlineExceeded) {
				t.Error(err)
			}
		})
		synctest.Wait()
		wg.Go(func() {
			if p, err := r.Find(t.Context(), "4900001"); err != nil || !p.Exists() {
				t.Error(p, err)
			}
		})
		wg.Wait()
		src.delay = time.Hour
		if _, err := r.Find(t.Context(), "4900002"); !errors.Is(err, ErrNoResponse) {
			t.Error(err)
		}
		if len(r.pending) != 0 {
			t.Errorf("%d requests are still pending", len(r.pending))
		}
	})
}

// The daily limit applies only to background lookups. A negative result is cached for an hour, and a found account for
// a week.
func TestDailyLimitAppliesToBackgroundLookups(t *testing.T) {
	withResolver(t, func(t *testing.T, src *fakeSource, r *Resolver) {
		for i := 0; i < dailyLimit; i += maxBatch {
			var some []string
			for n := range maxBatch {
				some = append(some, fmt.Sprint(3300000+i+n))
			}
			if _, err := r.Check(t.Context(), some); err != nil {
				t.Fatal(err)
			}
		}
		var limitErr *DailyLimitError
		_, err := r.Check(t.Context(), []string{"4900000"})
		if !errors.As(err, &limitErr) || limitErr.Left > 24*time.Hour || limitErr.Left < 23*time.Hour {
			t.Error(err)
		}
		if _, err := r.Check(t.Context(), []string{"3300999"}); err != nil {
			t.Error("a cached number counted against the limit:", err)
		}
		if _, err := r.Find(t.Context(), "4900000"); err != nil {
			t.Error(err)
		}
		before := len(src.queries)
		time.Sleep(24 * time.Hour)
		_, err = r.Check(t.Context(), []string{"4900000", "3300000"})
		if err != nil || len(src.queries) != before+1 || len(src.queries[before]) != 1 {
			t.Error(err, src.queries[before:])
		}
	})
}

// A lookup costs a query and counts against the daily limit even if another account has looked up the number, or if the
// account has forgotten the person or was linked again.
func TestAccountsShareNoLookups(t *testing.T) {
	withResolver(t, func(t *testing.T, src *fakeSource, first *Resolver) {
		second := NewResolver(first.cache, src)
		for i, step := range []struct {
			r      *Resolver
			before func()
		}{
			{first, func() {}}, {second, func() {}}, {second, func() { second.Forget("94900001") }}, {first, first.Reset},
		} {
			step.before()
			for range 2 {
				if _, err := step.r.Check(t.Context(), []string{"4900001"}); err != nil || len(src.queries) != i+1 {
					t.Fatalf("step %d: %d queries, %v", i, len(src.queries), err)
				}
			}
		}
		if first.used != 1 || second.used != 2 {
			t.Errorf("%d and %d lookups were counted, want 1 and 2", first.used, second.used)
		}
	})
}

// The size of a Cache is bounded, and it keeps the numbers in use.
func TestCacheIsBounded(t *testing.T) {
	b := NewCache()
	r := NewResolver(b, nil)
	for i := range 3 * cacheSize {
		r.cacheResult(fmt.Sprint(i), Registration{Phone: "1"})
		if _, ok := r.cached("0"); !ok {
			t.Fatalf("a number in use was evicted after %d insertions", i)
		}
	}
	if n := b.entries.Len(); n > cacheSize {
		t.Errorf("the cache has grown to %d entries", n)
	}
	r.Drop("0")
	if _, ok := r.cached("0"); ok {
		t.Error("a dropped number is still cached")
	}
}
