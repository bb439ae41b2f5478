package session

import (
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/lifecycle"
)

// Keep-alives go on while they are answered. The first that isn't ends the connection.
func TestKeepAlivesFindADeafSocket(t *testing.T) {
	w := newWorld(t)
	schedule := w.engine.node.KeepAlives
	schedule.Min, schedule.Max = 20*time.Millisecond, 40*time.Millisecond
	s := w.pair(newMemory(t))
	connected := s.Snapshot().ConnectedAt
	time.Sleep(10 * schedule.Max)
	if now := s.Snapshot(); now.State != account.Ready || now.ConnectedAt != connected || schedule.Connections.Load() != 1 {
		t.Fatalf("while WhatsApp answers: %+v, and %d connections", now, schedule.Connections.Load())
	}

	w.fault(fault.Fault{Kind: fault.Deaf})
	w.eventually("the connection ends", func() bool { return s.Snapshot().LastError.Code == lifecycle.CodeDeaf })
	s.Stop(ownership.ErrReleased) // still deaf, so that no answer meets the stop: see awaitFetches
	<-s.Done()
	if n := schedule.Connections.Load(); n != 0 {
		t.Errorf("%d connections are left in the schedule", n)
	}
}
