package events

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// Every reader gets each event once and in order, however slow it is and whenever events are stored. The test makes 300
// runs; a seed reproduces its run.
func TestEachEventOnceInOrder(t *testing.T) {
	for seed := range uint64(300) {
		bubble.Test(t, func(t *testing.T) {
			rng := rand.New(rand.NewPCG(seed, 1))
			f, log, _ := newTestFeed(t)
			stored := []int64{}
			next := int64(1)
			put := func() {
				next += int64(rng.IntN(10) / 9) // leave a gap in the numbers
				e := log.store(next)
				stored = append(stored, next)
				next++
				if rng.IntN(20) == 0 {
					time.Sleep(time.Duration(rng.IntN(5)) * time.Millisecond)
					f.Advance(e.Sequence) // as if the outcome of the write were unknown
				} else {
					f.Publish(e)
				}
			}
			for range rng.IntN(300) { // stored by earlier owners
				log.store(next)
				stored = append(stored, next)
				next++
			}
			got := make(chan []int64)
			readers := 1 + rng.IntN(4)
			for range readers {
				after := rng.Int64N(next)
				pace := time.Duration(rng.IntN(4)) * time.Millisecond
				go func() { got <- read(t, f, after, pace) }()
			}
			if rng.IntN(2) == 0 {
				time.Sleep(time.Duration(rng.IntN(5)) * time.Millisecond)
			}
			f.Advance(next - 1) // the owner has loaded the device
			log.mu.Lock()
			log.failNext = rng.IntN(3)
			log.mu.Unlock()
			for range 50 + rng.IntN(300) {
				put()
				if rng.IntN(3) == 0 {
					time.Sleep(time.Duration(rng.IntN(3)) * time.Millisecond)
				}
			}
			for range readers {
				list := <-got
				after := list[0]
				want := stored[slices.IndexFunc(append(stored, next), func(n int64) bool { return n > after }):]
				if !slices.Equal(list[1:], want) {
					t.Fatalf("seed %d: a reader after %d got\n%v, want\n%v", seed, after, list[1:], want)
				}
			}
		})
	}
}

// read returns after, followed by the sequence numbers of all events that arrive before the feed has been idle for a
// minute.
func read(t *testing.T, f *Feed, after int64, pace time.Duration) []int64 {
	r := f.Read(after)
	defer r.Close()
	list := []int64{after}
	for {
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		events, err := r.Next(ctx)
		cancel()
		switch {
		case errors.Is(err, context.DeadlineExceeded):
			return list
		case err != nil && !errors.Is(err, errUnavailable):
			t.Error(err)
			return list
		}
		list = append(list, numbers(events)...)
		time.Sleep(pace * time.Duration(len(events)))
	}
}

// Last waits until the owner has read the log's end, and returns ErrMoved if the ownership ends first.
func TestLastWaitsForEndOfLog(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f, _, hold := newTestFeed(t)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if _, err := f.Last(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("Last before the end of the log is known: got %v, want a timeout", err)
		}
		time.AfterFunc(time.Second, func() { f.Advance(0) })
		if last, err := f.Last(t.Context()); last != 0 || err != nil {
			t.Errorf("%d, %v", last, err)
		}
		other := NewFeed(hold)
		time.AfterFunc(time.Second, func() { hold.End(ownership.ErrReleased) })
		if _, err := other.Last(t.Context()); !errors.Is(err, ErrMoved) {
			t.Errorf("Last after the account moved: got %v, want ErrMoved", err)
		}
	})
}

// A reader may find an event in the log before the owner knows that the write succeeded. Last must count that event,
// because a client may reconnect with its number.
func TestLastIncludesEventsFoundByReaders(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f, log, _ := newTestFeed(t)
		f.Advance(1)
		log.store(1)
		log.store(2)
		r := f.Read(0)
		defer r.Close()
		if events, err := r.Next(t.Context()); err != nil || len(events) != 2 {
			t.Fatalf("%v, %v", numbers(events), err)
		}
		if last, err := f.Last(t.Context()); last != 2 || err != nil {
			t.Errorf("%d, %v", last, err)
		}
	})
}

// Of finds a feed while the account is owned. The end of one ownership must not remove the feed of the next.
func TestFeedsTrackOwnership(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		var feeds Feeds
		_, _, first := newTestFeed(t)
		_, _, second := newTestFeed(t)
		if _, ok := feeds.Of(51); ok {
			t.Error("found a feed before Open")
		}
		feeds.Open(first)
		next := feeds.Open(second)
		first.End(ownership.ErrReleased)
		synctest.Wait()
		if found, ok := feeds.Of(51); !ok || found != next {
			t.Error("the feed of the newer ownership was removed")
		}
		second.End(ownership.ErrReleased)
		synctest.Wait()
		if _, ok := feeds.Of(51); ok {
			t.Error("found a feed after the ownership ended")
		}
	})
}

// A reader that keeps up is served from memory. One that falls behind reads the log and then returns to memory.
func TestSlowReaderReadsTheLog(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f, log, _ := newTestFeed(t)
		f.Advance(0)
		r := f.Read(0)
		defer r.Close()
		next := int64(0)
		publish := func(n int) {
			for range n {
				next++
				f.Publish(log.store(next))
			}
		}
		for _, row := range []struct{ publish, got, reads int }{{maxQueue, maxQueue, 0}, {maxQueue + 1, maxQueue + 1, 1}, {3, 3, 1}} {
			publish(row.publish)
			events, err := r.Next(t.Context())
			if err != nil || len(events) != row.got || events[len(events)-1].Sequence != next || log.reads != row.reads {
				t.Errorf("published %d: got %v, %v after %d reads, want %d reads", row.publish, numbers(events), err, log.reads, row.reads)
			}
		}
	})
}

// After the ownership ends a reader returns nothing more, not even queued events: the next owner delivers them.
func TestOwnershipEndsReaders(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f, log, hold := newTestFeed(t)
		f.Advance(0)
		waiting, busy := f.Read(0), f.Read(0)
		defer waiting.Close()
		defer busy.Close()
		ended := make(chan error)
		go func() {
			_, err := waiting.Next(t.Context())
			ended <- err
		}()
		synctest.Wait()
		hold.End(ownership.ErrReleased)
		if err := <-ended; !errors.Is(err, ErrMoved) {
			t.Errorf("blocked reader: got %v, want ErrMoved", err)
		}
		f.Publish(log.store(1))
		if events, err := busy.Next(t.Context()); !errors.Is(err, ErrMoved) {
			t.Errorf("reader with a queued event: got %v, %v, want ErrMoved", numbers(events), err)
		}
	})
}

// Transient events are delivered once and never delay stored ones. When too many wait, the oldest are dropped.
func TestTransientEvents(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		f, log, _ := newTestFeed(t)
		f.Advance(0)
		r := f.Read(0)
		defer r.Close()
		for i := range maxTransient + 2 {
			f.Publish(account.Event{Name: "session.qr", ID: string(rune('a' + i))})
		}
		f.Publish(log.store(1))
		events, err := r.Next(t.Context())
		if err != nil || len(events) != 1+maxTransient || events[0].Sequence != 1 || events[1].ID != "c" {
			t.Errorf("%+v, %v", events, err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if events, err := r.Next(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("second Next: got %+v, %v, want a timeout", events, err)
		}
	})
}
