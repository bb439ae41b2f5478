package session

import (
	"log/slog"
	"sync/atomic"
	"testing"
	"time"

	waBinary "go.mau.fi/whatsmeow/binary"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/lifecycle"
)

// Keep-alives go on while they are answered. The first that isn't ends the connection.
func TestKeepAlivesFindADeafSocket(t *testing.T) {
	t.Parallel()
	var pings atomic.Int64
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Tap: func(n waBinary.Node) {
		if n.Attrs["xmlns"] == "w:p" {
			pings.Add(1)
		}
	}})
	schedule := w.engine.node.KeepAlives
	schedule.Min, schedule.Max = 20*time.Millisecond, 40*time.Millisecond
	s := w.pair(newMemory(t))
	connected := s.Snapshot().ConnectedAt
	before := pings.Load()
	w.eventually("ten keep-alives", func() bool { return pings.Load() >= before+10 })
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
