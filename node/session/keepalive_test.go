package session

import (
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/lifecycle"
)

// Keep-alives go on while they are answered. The first that isn't ends the connection.
func TestKeepAlivesFindADeafSocket(t *testing.T) {
	w := newWorld(t)
	schedule := w.engine.keepAlives
	schedule.least, schedule.most = 20*time.Millisecond, 40*time.Millisecond
	s := w.pair(newMemory(t))
	connected := s.Snapshot().ConnectedAt
	time.Sleep(10 * schedule.most)
	if now := s.Snapshot(); now.State != account.Ready || now.ConnectedAt != connected || schedule.connections.Load() != 1 {
		t.Fatalf("while WhatsApp answers: %+v, and %d connections", now, schedule.connections.Load())
	}

	w.fault(fault.Fault{Kind: fault.Deaf})
	w.eventually("the connection ends", func() bool { return s.Snapshot().LastError.Code == lifecycle.CodeDeaf })
	s.Stop(ownership.ErrReleased) // still deaf, so that no answer meets the stop: see awaitFetches
	<-s.Done()
	if n := schedule.connections.Load(); n != 0 {
		t.Errorf("%d connections are left in the schedule", n)
	}
}

// Connections share the moments of their keep-alives, in lots that don't grow with the node.
func TestKeepAlivesGoInLots(t *testing.T) {
	for connections, want := range map[int64]time.Duration{1: time.Second, 400: time.Second, 1000: 250 * time.Millisecond,
		10_000: time.Second / 32} {
		bubble.Test(t, func(t *testing.T) {
			schedule := &keepAlives{least: minKeepAlive, most: maxKeepAlive, phase: 123 * time.Millisecond}
			schedule.connections.Store(connections)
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
