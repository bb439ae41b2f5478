package ownership

import (
	"slices"
	"sort"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// drain returns the accounts that may start at now if acquisitions take no time.
func drain(q *Queue, now time.Time) (out []Cliente) {
	for {
		c, ok, _ := q.Pop(now, false)
		if !ok {
			return out
		}
		q.Done(c)
		out = append(out, c)
	}
}

func TestQueueOrder(t *testing.T) {
	q := NewQueue(0, at(0))
	q.Push(1, Restored, 30)
	q.Push(2, Restored, 20)
	q.Push(3, Restored, 10)
	q.Push(4, Polled, 9)
	q.Push(5, Polled, 8)
	q.Push(6, Polled, 7)
	q.Push(7, Urgent, 90)
	q.Push(5, Urgent, 0) // an account that moves up comes after those that were already there
	q.Push(1, Urgent, 0)
	q.Push(7, Urgent, 0)   // a second request keeps the place of the first
	q.Push(7, Restored, 0) // the priority is never lowered
	q.Push(8, Restored, 5)
	q.Remove(8)
	q.Remove(99)
	if q.Len() != 7 {
		t.Fatalf("Len() = %d, want 7", q.Len())
	}
	if got, want := drain(q, at(0)), []Cliente{7, 5, 1, 4, 6, 3, 2}; !slices.Equal(got, want) {
		t.Fatalf("order %v, want %v", got, want)
	}
}

func TestQueueLimitsConcurrentAcquisitions(t *testing.T) {
	for name, tt := range map[string]struct {
		priority Priority
		backOff  bool
		want     int
	}{
		"restored":            {Restored, false, maxAcquiring},
		"restored, back off":  {Restored, true, maxAcquiringBackedOff},
		"polled, back off":    {Polled, true, maxAcquiringBackedOff},
		"urgent is unchanged": {Urgent, true, maxAcquiring},
	} {
		t.Run(name, func(t *testing.T) {
			q := NewQueue(0, at(0))
			for c := Cliente(1); c <= 100; c++ {
				q.Push(c, tt.priority, uint64(c))
			}
			popAll := func() (n int) {
				for ; ; n++ {
					if _, ok, _ := q.Pop(at(0), tt.backOff); !ok {
						return n
					}
				}
			}
			if n := popAll(); n != tt.want {
				t.Errorf("%d concurrent acquisitions, want %d", n, tt.want)
			}
			q.Done(1)
			q.Done(1)
			if n := popAll(); n != 1 {
				t.Errorf("%d more after one has ended, want 1", n)
			}
		})
	}
}

func TestQueueLimitsStartRate(t *testing.T) {
	q := NewQueue(10, at(0))
	for c := Cliente(1); c <= 30; c++ {
		q.Push(c, Restored, uint64(c))
	}
	if n := len(drain(q, at(0))); n != 10 {
		t.Fatalf("%d accounts in the first burst, want 10", n)
	}
	if _, ok, wait := q.Pop(at(30), false); ok || wait != 70*time.Millisecond {
		t.Fatalf("ok %v, wait %v; want the rest of the interval", ok, wait)
	}
	if n := len(drain(q, at(350))); n != 3 {
		t.Fatalf("%d after 350 ms, want 3", n)
	}
	if n := len(drain(q, at(60_000))); n != 10 {
		t.Fatalf("%d after a minute, want the burst and no more", n)
	}
	drain(q, at(120_000))
	if _, ok, wait := q.Pop(at(120_000), false); ok || wait != 0 {
		t.Fatal("Pop on an empty queue returned an account or a wait")
	}
}

// Every account that was pushed and not removed is popped once, in order of priority.
func TestQueueLosesNothing(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		q := NewQueue(0, at(0))
		best := map[Cliente]Priority{}
		for _, step := range rapid.SliceOf(rapid.IntRange(0, 199)).Draw(t, "steps") {
			c, p := Cliente(step%20+1), Priority(step/20%3)
			if step >= 160 {
				q.Remove(c)
				delete(best, c)
				continue
			}
			if old, ok := best[c]; !ok || p < old {
				best[c] = p
			}
			q.Push(c, p, uint64(step))
		}
		got := drain(q, at(0))
		if len(got) != len(best) {
			t.Fatalf("popped %d accounts, want %d", len(got), len(best))
		}
		if !sort.SliceIsSorted(got, func(i, j int) bool { return best[got[i]] < best[got[j]] }) {
			t.Fatalf("order %v with priorities %v", got, best)
		}
	})
}
