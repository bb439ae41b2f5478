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

// Keep-alives continue while WhatsApp responds. The first unanswered one ends the connection.
func TestKeepAlivesDetectUnresponsiveSocket(t *testing.T) {
	t.Parallel()
	var pings atomic.Int64
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, Tap: func(n waBinary.Node) {
		if n.Attrs["xmlns"] == "w:p" {
			pings.Add(1)
		}
	}})
	schedule := fx.engine.node.KeepAlives
	schedule.Min, schedule.Max = 20*time.Millisecond, 40*time.Millisecond
	s := fx.pair(newFakeAccount(t))
	connected := s.Snapshot().ConnectedAt
	before := pings.Load()
	fx.eventually("ten keep-alives", func() bool { return pings.Load() >= before+10 })
	if now := s.Snapshot(); now.State != account.Ready || now.ConnectedAt != connected || schedule.Connections.Load() != 1 {
		t.Fatalf("while WhatsApp responds: got %+v and %d connections, want the first connection", now, schedule.Connections.Load())
	}

	fx.setFault(fault.Fault{Kind: fault.Deaf})
	fx.eventually("the connection to end", func() bool { return s.Snapshot().LastError.Code == lifecycle.CodeUnresponsive })
	s.Stop(ownership.ErrReleased) // WhatsApp is still silent, so no response races with the stop; see awaitFetches
	<-s.Done()
	if n := schedule.Connections.Load(); n != 0 {
		t.Errorf("%d connections are left in the schedule", n)
	}
}
