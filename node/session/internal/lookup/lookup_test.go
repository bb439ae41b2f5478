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

// wire is a Line to a WhatsApp that answers after a while.
type wire struct {
	mu      sync.Mutex // guards what follows
	people  map[string]Person
	queries [][]string
	at      []time.Time
	refuse  error // returned by the next query
	takes   time.Duration
	kept    map[string]Person
}

func (w *wire) Ask(ctx context.Context, numbers []string) (map[string]Answer, error) {
	w.mu.Lock()
	w.queries, w.at = append(w.queries, numbers), append(w.at, time.Now())
	refuse, takes := w.refuse, w.takes
	w.refuse = nil
	w.mu.Unlock()
	select {
	case <-time.After(takes):
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if refuse != nil {
		return nil, refuse
	}
	found := make(map[string]Answer)
	for _, n := range numbers {
		found[n] = Answer{Person: w.people[n]}
	}
	return found, nil
}

func (w *wire) Keep(_ context.Context, found map[string]Person) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	for asked, p := range found {
		if w.kept == nil {
			w.kept = make(map[string]Person)
		}
		w.kept[asked] = p
	}
	return nil
}

func desk(t *testing.T, test func(t *testing.T, w *wire, d *Resolver)) {
	bubble.Test(t, func(t *testing.T) {
		w := &wire{people: map[string]Person{}, takes: 100 * time.Millisecond}
		for i := range 200 {
			n := fmt.Sprint(4900000 + i)
			w.people[n] = Person{Phone: n, LID: "9" + n}
		}
		test(t, w, NewResolver(NewCache(), w))
	})
}

// Callers that wait during a query share the next one, with at most 50 numbers. Cached numbers are not queried.
func TestLookupsShareQueries(t *testing.T) {
	desk(t, func(t *testing.T, w *wire, d *Resolver) {
		var all sync.WaitGroup
		for i := range 120 {
			all.Go(func() {
				n := fmt.Sprint(4900000 + i/2)
				if p, err := d.Find(t.Context(), n); err != nil || p.Phone != n {
					t.Error(p, err)
				}
			})
		}
		all.Wait()
		if len(w.queries) != 3 || len(w.queries[0]) > batch || len(w.queries[1]) > batch {
			t.Errorf("%d queries: %v", len(w.queries), w.queries)
		}
		if _, err := d.Find(t.Context(), "4900000"); err != nil || len(w.queries) != 3 {
			t.Error("asked again", err)
		}
	})
}

// Background queries are a second apart. An urgent one is sent at once.
func TestLookupsArePaced(t *testing.T) {
	desk(t, func(t *testing.T, w *wire, d *Resolver) {
		var numbers []string
		for i := range 120 {
			numbers = append(numbers, fmt.Sprint(4900000+i))
		}
		begun := time.Now()
		found := make(chan error, 1)
		go func() { _, err := d.Check(t.Context(), numbers); found <- err }()
		time.Sleep(300 * time.Millisecond) // the first query has ended
		if _, err := d.Find(t.Context(), "4900199"); err != nil || time.Since(begun) != 400*time.Millisecond {
			t.Errorf("%v after %v", err, time.Since(begun))
		}
		if err := <-found; err != nil {
			t.Fatal(err)
		}
		if took := time.Since(begun); len(w.queries) != 3 || took != 1500*time.Millisecond {
			t.Errorf("%d queries in %v, at %v", len(w.queries), took, w.at)
		}
	})
}

// WhatsApp's backoff fails all waiting look-ups, and no query is sent until it is over.
func TestLookupsHeedWhatsApp(t *testing.T) {
	desk(t, func(t *testing.T, w *wire, d *Resolver) {
		var throttled *ThrottledError
		for _, c := range []struct{ named, left time.Duration }{{7 * time.Second, 7 * time.Second}, {0, pause}, {1000 * time.Hour, maxPause}} {
			w.refuse = &Refusal{Code: 429, Backoff: c.named}
			asked := len(w.queries)
			var all sync.WaitGroup
			for i := range 70 {
				all.Go(func() {
					_, err := d.Find(t.Context(), fmt.Sprint(4900000+i))
					if throttled := (*ThrottledError)(nil); !errors.As(err, &throttled) || throttled.Left != c.left {
						t.Error(err)
					}
				})
			}
			all.Wait()
			time.Sleep(c.left / 2)
			_, err := d.Check(t.Context(), []string{"4900000"})
			if !errors.As(err, &throttled) || throttled.Left != c.left/2 || len(w.queries) != asked+1 {
				t.Error(err, len(w.queries)-asked)
			}
			time.Sleep(c.left / 2)
			d.since = time.Time{}
		}
		if p, err := d.Find(t.Context(), "4900000"); err != nil || !p.Exists() {
			t.Error(p, err)
		}
	})
}

// If one caller gives up, the others still get their answers. No answer from WhatsApp doesn't mean that a number has no
// account.
func TestLookupsOutliveWhoAsked(t *testing.T) {
	desk(t, func(t *testing.T, w *wire, d *Resolver) {
		w.takes = 5 * time.Second
		short, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var all sync.WaitGroup
		all.Go(func() {
			if _, err := d.Find(short, "4900000"); !errors.Is(err, context.DeadlineExceeded) {
				t.Error(err)
			}
		})
		all.Go(func() { // this caller gives up during the query
			shorter, cancel := context.WithTimeout(t.Context(), time.Second/2)
			defer cancel()
			if _, err := d.Find(shorter, "4900003"); !errors.Is(err, context.DeadlineExceeded) {
				t.Error(err)
			}
		})
		synctest.Wait()
		all.Go(func() {
			if p, err := d.Find(t.Context(), "4900001"); err != nil || !p.Exists() {
				t.Error(p, err)
			}
		})
		all.Wait()
		w.takes = time.Hour
		if _, err := d.Find(t.Context(), "4900002"); !errors.Is(err, ErrNoAnswer) {
			t.Error(err)
		}
		if len(d.waiting) != 0 {
			t.Errorf("%d wait", len(d.waiting))
		}
	})
}

// The daily limit applies only to background look-ups. An absent account is cached for an hour, and a present one for a
// week.
func TestLookupsOfADay(t *testing.T) {
	desk(t, func(t *testing.T, w *wire, d *Resolver) {
		for i := 0; i < daily; i += batch {
			var some []string
			for n := range batch {
				some = append(some, fmt.Sprint(3300000+i+n))
			}
			if _, err := d.Check(t.Context(), some); err != nil {
				t.Fatal(err)
			}
		}
		var spent *SpentError
		_, err := d.Check(t.Context(), []string{"4900000"})
		if !errors.As(err, &spent) || spent.Left > 24*time.Hour || spent.Left < 23*time.Hour {
			t.Error(err)
		}
		if _, err := d.Check(t.Context(), []string{"3300999"}); err != nil {
			t.Error("it is known", err)
		}
		if _, err := d.Find(t.Context(), "4900000"); err != nil {
			t.Error(err)
		}
		asked := len(w.queries)
		time.Sleep(24 * time.Hour)
		_, err = d.Check(t.Context(), []string{"4900000", "3300000"})
		if err != nil || len(w.queries) != asked+1 || len(w.queries[asked]) != 1 {
			t.Error(err, w.queries[asked:])
		}
	})
}

// An account pays for its lookups with a query and a share of its daily limit, even if another account has asked for the number, or if it
// has forgotten the person or was linked again.
func TestAccountsShareNoLookups(t *testing.T) {
	desk(t, func(t *testing.T, w *wire, first *Resolver) {
		second := NewResolver(first.book, w)
		for i, step := range []struct {
			d      *Resolver
			before func()
		}{
			{first, func() {}}, {second, func() {}}, {second, func() { second.Forget("94900001") }}, {first, first.Reset},
		} {
			step.before()
			for range 2 {
				if _, err := step.d.Check(t.Context(), []string{"4900001"}); err != nil || len(w.queries) != i+1 {
					t.Fatalf("step %d: %d queries, %v", i, len(w.queries), err)
				}
			}
		}
		if first.spent != 1 || second.spent != 2 {
			t.Errorf("%d and %d lookups were counted, want 1 and 2", first.spent, second.spent)
		}
	})
}

// The size of a Cache is bounded, and it keeps the numbers in use.
func TestCacheIsBounded(t *testing.T) {
	b := NewCache()
	d := NewResolver(b, nil)
	for i := range 3 * cacheSize {
		d.cache(fmt.Sprint(i), Person{Phone: "1"})
		if _, ok := d.cached("0"); !ok {
			t.Fatalf("forgotten after %d", i)
		}
	}
	if n := b.entries.Len(); n > cacheSize {
		t.Errorf("%d entries", n)
	}
	d.Drop("0")
	if _, ok := d.cached("0"); ok {
		t.Error("dropped, and there")
	}
}
