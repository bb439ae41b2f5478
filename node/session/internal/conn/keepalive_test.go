package conn

import (
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

// Connections share the moments of their keep-alives, in lots that don't grow with the node.
func TestKeepAlivesGoInLots(t *testing.T) {
	for connections, want := range map[int64]time.Duration{1: time.Second, 400: time.Second, 1000: 250 * time.Millisecond,
		10_000: time.Second / 32} {
		bubble.Test(t, func(t *testing.T) {
			schedule := &KeepAliveSchedule{Min: minKeepAlive, Max: maxKeepAlive, phase: 123 * time.Millisecond}
			schedule.Connections.Store(connections)
			begun, isBetween := time.Now(), false
			for range 1000 {
				time.Sleep(7 * time.Millisecond)
				pause := schedule.pause()
				due := time.Since(begun) + pause - schedule.phase
				if pause < minKeepAlive || pause > maxKeepAlive || due%want != 0 {
					t.Fatalf("%d connections: a pause of %v ends at %v, want a multiple of %v", connections, pause, due, want)
				}
				isBetween = isBetween || due%(2*want) != 0
			}
			if !isBetween {
				t.Errorf("%d connections: lots are further apart than %v", connections, want)
			}
		})
	}
}
