package session

import (
	"context"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

// A new owner knows since when a stopped account has been offline, even if a node of the previous release stored that.
func TestOfflineSinceIsKnownToTheNextOwner(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	first := w.pair(m)
	if err := first.operator.Halt(context.Background()); err != nil {
		t.Fatal(err)
	}
	w.waitFor(first, account.NotInitialized)
	if away := time.Since(first.state.peek().OfflineSince); away < 0 || away > time.Minute {
		t.Errorf("it has been away for %v", away)
	}
	first.Stop(ownership.ErrReleased)
	<-first.Done()
	long := time.Now().Add(-20 * 24 * time.Hour)
	for _, last := range []account.Snapshot{{OfflineSince: long}, {Stopped: true, DisconnectedAt: long}} {
		m.last, m.desired = last, account.Running
		if err := w.emu.SetFault(fault.Fault{Kind: fault.Refuse, Number: mine}); err != nil {
			t.Fatal(err)
		}
		s := w.start(m)
		w.waitFor(s, account.DisconnectedRecoverable)
		if got := s.state.peek().OfflineSince; !got.Equal(long) {
			t.Errorf("%+v: away since %v", last, got)
		}
		w.emu.ClearFaults()
		w.waitFor(s, account.Ready)
		if got := s.state.peek().OfflineSince; !got.IsZero() {
			t.Errorf("%+v: connected, and away since %v", last, got)
		}
		s.Stop(ownership.ErrReleased)
		<-s.Done()
	}
}
