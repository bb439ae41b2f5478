package conn

import (
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

// The number of batches grows with the number of connections, so that their size doesn't.
func TestKeepAlivesAreBatched(t *testing.T) {
	for connections, want := range map[int64]time.Duration{1: time.Second, 400: time.Second, 1000: 250 * time.Millisecond,
		10_000: time.Second / 32} {
		bubble.Test(t, func(t *testing.T) {
			schedule := &KeepAliveSchedule{Min: minKeepAlive, Max: maxKeepAlive, phase: 123 * time.Millisecond}
			schedule.Connections.Store(connections)
			start, sawOddTick := time.Now(), false
			for range 1000 {
				time.Sleep(7 * time.Millisecond)
				pause := schedule.nextDelay()
				due := time.Since(start) + pause - schedule.phase
				if pause < minKeepAlive || pause > maxKeepAlive || due%want != 0 {
					t.Fatalf("%d connections: a delay of %v ends at %v, want a multiple of %v", connections, pause, due, want)
				}
				sawOddTick = sawOddTick || due%(2*want) != 0
			}
			if !sawOddTick {
				t.Errorf("%d connections: batches are more than %v apart", connections, want)
			}
		})
	}
}
