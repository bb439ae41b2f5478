package session

import (
	"context"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// gatedAccount is an account whose Device method blocks until gate is closed.
type gatedAccount struct {
	*fakeAccount
	gate chan struct{}
}

func (g gatedAccount) Device(ctx context.Context) (*wastore.Device, error) {
	select {
	case <-g.gate:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return g.fakeAccount.Device(ctx)
}

// The next owner reports no state until it has loaded the account, so a paired account never looks new.
func TestStateIsPendingUntilAccountIsLoaded(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	stopNow(t, fx.pair(acct))
	g := gatedAccount{acct, make(chan struct{})}
	s := fx.start(g)
	if now := s.Snapshot(); !now.Pending {
		t.Errorf("before loading: got %+v, want a pending snapshot", now)
	}
	close(g.gate)
	for {
		changed := s.Changed()
		now := s.Snapshot()
		if !now.Pending && (now.State != account.Reconnecting && now.State != account.Ready || now.Phone == "") {
			t.Fatalf("a paired account is %s, phone %q", now.State, now.Phone)
		}
		if now.State == account.Ready {
			break
		}
		select {
		case <-changed:
		case <-time.After(testwait.Timeout):
			t.Fatal("timed out waiting for READY")
		}
	}
}

func TestSessionEndWakesWaiters(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	for _, end := range []func(*Session, *ownership.Hold){
		func(s *Session, _ *ownership.Hold) { s.Stop(ownership.ErrReleased) },
		func(_ *Session, h *ownership.Hold) { h.End(ownership.ErrLeaseLost) },
	} {
		s, hold := fx.startWithHold(gatedAccount{newFakeAccount(t), make(chan struct{})})
		changed := s.Changed()
		end(s, hold)
		select {
		case <-changed:
		case <-time.After(testwait.Timeout):
			t.Fatal("timed out waiting for Changed")
		}
		fx.eventually("the end", func() bool { return s.Snapshot().Ending })
	}
}

func TestFirstQRRequestAfterLogoutStartsPairing(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	if err := fx.emu.Unlink(mine, fx.emu.Devices()[0].Device); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the logout", func() bool { return s.state.peek().State == account.DisconnectedLogout })
	if err := s.pairer.RenewQR(context.Background()); err != nil {
		t.Fatal(err)
	}
	if now := s.Snapshot(); !now.Pending && now.State == account.DisconnectedLogout {
		t.Errorf("the first request sees the old state: %+v", now)
	}
	if now := fx.waitState(s, account.QRRequired); now.LastError.Code != "" {
		t.Errorf("got last error %+v with a QR code, want none", now.LastError)
	}
}
