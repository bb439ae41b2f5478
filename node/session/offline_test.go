package session

import (
	"context"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/ownership"
)

// A new owner knows since when a stopped account has been offline, even if the previous release stored the snapshot.
func TestOfflineSinceIsKnownToTheNextOwner(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	first := fx.pair(acct)
	if err := first.operator.Halt(context.Background()); err != nil {
		t.Fatal(err)
	}
	fx.waitState(first, account.NotInitialized)
	if offline := time.Since(first.state.peek().OfflineSince); offline < 0 || offline > time.Minute {
		t.Errorf("offline for %v, want just now", offline)
	}
	first.Stop(ownership.ErrReleased)
	<-first.Done()
	longAgo := time.Now().Add(-20 * 24 * time.Hour)
	for _, last := range []account.Snapshot{{OfflineSince: longAgo}, {Stopped: true, DisconnectedAt: longAgo}} {
		acct.last, acct.desired = last, account.Running
		if err := fx.emu.SetFault(fault.Fault{Kind: fault.Refuse, Number: mine}); err != nil {
			t.Fatal(err)
		}
		s := fx.start(acct)
		fx.waitState(s, account.DisconnectedRecoverable)
		if got := s.state.peek().OfflineSince; !got.Equal(longAgo) {
			t.Errorf("%+v: got OfflineSince %v, want 20 days ago", last, got)
		}
		fx.emu.ClearFaults()
		fx.waitState(s, account.Ready)
		if got := s.state.peek().OfflineSince; !got.IsZero() {
			t.Errorf("%+v: got OfflineSince %v while connected, want zero", last, got)
		}
		s.Stop(ownership.ErrReleased)
		<-s.Done()
	}
}
