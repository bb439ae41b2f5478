package sendlimit

import (
	"context"
	"sync"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

func TestQuietAccountReceivesAheadOfBacklogs(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		limit := New(8, 0)
		flood, stop := context.WithCancel(t.Context())
		stored := make([]int, 100)
		var backlogs sync.WaitGroup
		for id := range stored {
			backlogs.Go(func() {
				for turn := limit.Turn(int64(id + 1)); flood.Err() == nil && turn.Take(flood) == nil; turn.End() {
					time.Sleep(10 * time.Millisecond)
					stored[id]++
				}
			})
		}
		time.Sleep(2 * time.Second)

		start := time.Now()
		quiet := limit.Turn(999)
		if err := quiet.Take(t.Context()); err != nil || time.Since(start) > 0 {
			t.Errorf("the quiet account waited for %v: %v", time.Since(start), err)
		}
		quiet.End()

		stop()
		backlogs.Wait()
		for id, n := range stored {
			if n < 10 || n > 15 {
				t.Errorf("account %d has stored %d messages, want about 12", id+1, n)
			}
		}
		if limit.slots.InUse() != 0 || limit.pending != 0 {
			t.Errorf("%d slots and %d messages are left", limit.slots.InUse(), limit.pending)
		}
	})
}

func TestTurnOfAStuckMessageExpires(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		limit := New(1, 0)
		stuck := limit.Turn(1)
		other := limit.Turn(2)
		defer other.End()

		start := time.Now()
		for _, turn := range []*Turn{stuck, stuck, other} { // a group's message can have two ciphertexts
			if err := turn.Take(t.Context()); err != nil {
				t.Fatal(err)
			}
		}

		if stuck.End(); time.Since(start) != maxTurn || limit.slots.InUse() != 1 {
			t.Errorf("%d slots are in use after %v", limit.slots.InUse(), time.Since(start))
		}
	})
}
