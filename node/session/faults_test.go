package session

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/lib/syncbuffer"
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

// stopNow stops a session as a handover does, and waits until it has ended.
func stopNow(t *testing.T, s *Session) {
	t.Helper()
	s.Stop(ownership.ErrReleased)
	select {
	case <-s.Done():
	case <-time.After(testwait.Timeout):
		t.Fatal("timed out waiting for the session to end")
	}
}

// setFault injects a fault for the account.
func (fx *fixture) setFault(f fault.Fault) {
	fx.t.Helper()
	f.Number = mine
	if err := fx.emu.SetFault(f); err != nil {
		fx.t.Fatal(err)
	}
}

// loginAttempts returns the number of accepted and rejected logins.
func (fx *fixture) loginAttempts() (n int) {
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindLogin || e.Kind == referee.KindRefused {
			n++
		}
	}
	return n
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

// The same connection error is logged once per state, however often the session retries.
func TestRepeatedConnectionErrorIsLoggedOnce(t *testing.T) {
	t.Parallel()
	var log syncbuffer.Buffer
	fx := newFixtureWithLog(t, slog.New(slog.NewTextHandler(&log, nil)))
	s := fx.pair(newFakeAccount(t))
	_ = fx.emu.Close()
	fx.eventually("a few failures", func() bool {
		now := s.Snapshot()
		return now.Attempts >= MaxReconnections && now.State == account.DisconnectedRecoverable
	})
	if n := strings.Count(log.String(), "connect to WhatsApp"); n > 2 { // one per state
		t.Errorf("got %d lines for one error, want at most 2:\n%s", n, log.String())
	}
}
