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

// gated is an account whose Device blocks until gate is closed.
type gated struct {
	*memory
	gate chan struct{}
}

func (g gated) Device(ctx context.Context) (*wastore.Device, error) {
	select {
	case <-g.gate:
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return g.memory.Device(ctx)
}

// stopNow stops a session as a handover does, and waits for its end.
func stopNow(t *testing.T, s *Session) {
	t.Helper()
	s.Stop(ownership.ErrReleased)
	select {
	case <-s.Done():
	case <-time.After(testwait.Timeout):
		t.Fatal("the session does not end")
	}
}

// fault sets a fault for the account.
func (w *world) fault(f fault.Fault) {
	w.t.Helper()
	f.Number = mine
	if err := w.emu.SetFault(f); err != nil {
		w.t.Fatal(err)
	}
}

// asked returns how often a device has logged in or tried to.
func (w *world) asked() (n int) {
	for _, e := range w.emu.Events(0) {
		if e.Kind == referee.KindLogin || e.Kind == referee.KindRefused {
			n++
		}
	}
	return n
}

// The next owner shows no state before it has read the account, so a paired account never looks new.
func TestFaultA2UnknownUntilRead(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	stopNow(t, w.pair(m))
	g := gated{m, make(chan struct{})}
	s := w.start(g)
	if now := s.Snapshot(); !now.Pending {
		t.Errorf("before the account is read: %+v", now)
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
			t.Fatal("it does not come to READY")
		}
	}
}

// The end of a session, or of its ownership, wakes callers that wait for a change.
func TestFaultF8EndIsAChange(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	for _, end := range []func(*Session, *ownership.Hold){
		func(s *Session, _ *ownership.Hold) { s.Stop(ownership.ErrReleased) },
		func(_ *Session, h *ownership.Hold) { h.End(ownership.ErrLeaseLost) },
	} {
		s, hold := w.startHeld(gated{newMemory(t), make(chan struct{})})
		changed := s.Changed()
		end(s, hold)
		select {
		case <-changed:
		case <-time.After(testwait.Timeout):
			t.Fatal("the end is no change")
		}
		w.eventually("the end", func() bool { return s.Snapshot().Ending })
	}
}

// After a refused pairing or a logout, the first request for a QR code starts a new pairing.
func TestFaultA13FirstRequestPairs(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	if err := w.emu.Unlink(mine, w.emu.Devices()[0].Device); err != nil {
		t.Fatal(err)
	}
	w.eventually("the logout", func() bool { return s.state.peek().State == account.DisconnectedLogout })
	if err := s.pairer.RenewQR(context.Background()); err != nil {
		t.Fatal(err)
	}
	if now := s.Snapshot(); !now.Pending && now.State == account.DisconnectedLogout {
		t.Errorf("the first request is told of the old state: %+v", now)
	}
	if now := w.waitFor(s, account.QRRequired); now.LastError.Code != "" {
		t.Errorf("last error %+v beside a QR", now.LastError)
	}
}

// The same connection error is logged once, however often the session retries and callers ask.
func TestFaultB8UnchangedReasonIsLoggedRarely(t *testing.T) {
	t.Parallel()
	var log syncbuffer.Buffer
	w := newLoggingWorld(t, slog.New(slog.NewTextHandler(&log, nil)))
	s := w.pair(newMemory(t))
	_ = w.emu.Close()
	w.eventually("a few failures", func() bool {
		now := s.Snapshot()
		return now.Attempts >= MaxReconnections && now.State == account.DisconnectedRecoverable
	})
	if n := strings.Count(log.String(), "connect to WhatsApp"); n > 2 { // one per state
		t.Errorf("%d lines for one reason:\n%s", n, log.String())
	}
}
