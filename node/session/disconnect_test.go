package session

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"time"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
)

func TestUnlinkedThenPairedAgain(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	if err := w.emu.Unlink(mine, w.emu.Devices()[0].Device); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.DisconnectedLogout)
	if _, err := s.Send(context.Background(), message("k", "x")); !errors.Is(err, account.ErrNotReady) {
		t.Errorf("send after logout: %v", err)
	}
	s.Wake()
	qr := w.waitFor(s, account.QRRequired)
	if why := qr.Trouble(); why.Code != codes.LoggedOut.Name || why == account.LoggedOut {
		t.Errorf("the next pairing has made callers forget why it is needed: %+v", why)
	}
	m.last = qr
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	s = w.start(m) // by the next owner
	qr = w.waitFor(s, account.QRRequired)
	if why := qr.Trouble(); why.Code != codes.LoggedOut.Name || qr.LastPhone != "+"+mine {
		t.Errorf("the next owner has forgotten it: %+v, number %q", why, qr.LastPhone)
	}
	if _, err := w.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		t.Fatal(err)
	}
	ready := w.waitFor(s, account.Ready)
	if why := ready.Trouble(); why.Code != "" || ready.LastPhone != "" {
		t.Errorf("a linked account has %+v, former number %q", why, ready.LastPhone)
	}
}

// TestGuessedAccounts: an account that was never linked counts as meant once its QR code has been fetched twice.
func TestGuessedAccounts(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.start(newMemory(t))
	for i := range account.FewFetches {
		if now := w.waitFor(s, account.QRRequired); !now.IsGuess() {
			t.Errorf("after %d fetches: %+v", i, now)
		}
		if err := s.Do(t.Context(), &account.CodeFetched{}); err != nil {
			t.Fatal(err)
		}
	}
	if now := s.Snapshot(); now.IsGuess() {
		t.Errorf("%+v", now)
	}
}

// If the owner dies right after the phone has linked a device, WhatsApp may not know that device. That is no logout:
// the session pairs again at once, and callers see the reason.
func TestUnfinishedPairing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	first := w.pair(m)
	first.Stop(ownership.ErrReleased)
	<-first.Done()
	if err := w.emu.Unlink(mine, w.emu.Devices()[0].Device); err != nil {
		t.Fatal(err)
	}
	m.unproven = true
	s := w.start(m)
	qr := w.waitFor(s, account.QRRequired)
	if qr.LastError != account.Interrupted {
		t.Errorf("%+v, want %+v", qr.LastError, account.Interrupted)
	}
	if _, err := w.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
}

// Callers see a logout at least once before a request starts another pairing.
func TestLogoutIsSeen(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	if err := w.emu.Unlink(mine, w.emu.Devices()[0].Device); err != nil {
		t.Fatal(err)
	}
	w.eventually("the logout", func() bool {
		return s.state.peek().State == account.DisconnectedLogout
	})
	s.Wake()
	if state := s.Snapshot().State; state != account.DisconnectedLogout {
		t.Errorf("the first request sees %s", state)
	}
}

func TestDroppedSocketComesBack(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	w.fault(fault.Fault{Kind: fault.Refuse}) // otherwise it might reconnect before the test looks
	w.fault(fault.Fault{Kind: fault.Drop})
	w.waitFor(s, account.DisconnectedRecoverable)
	w.emu.ClearFaults()
	w.waitFor(s, account.Ready)
	if _, err := s.Send(context.Background(), message("k", "back")); err != nil {
		t.Error(err)
	}
}

func TestBan(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	if err := w.emu.SetFault(fault.Fault{Kind: "ban", Number: mine}); err != nil {
		t.Fatal(err)
	}
	if err := w.emu.SetFault(fault.Fault{Kind: "drop", Number: mine, ForMS: 1}); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.DisconnectedBanned)
}

func TestConflict(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	first := w.pair(m)
	second := w.start(m) // the same credentials elsewhere, as after a pause of the process
	if code := w.waitFor(first, account.DisconnectedRecoverable).LastError.Code; code != "STREAM_REPLACED" {
		t.Errorf("code %s", code)
	}
	first.conn.Hold.End(ownership.ErrFenced)
	<-first.Done()
	w.waitFor(second, account.Ready)
}

// TestConflictWithTheFormerGateway checks that an imported account stops when the gateway that it came from connects, because each
// connection steps ratchets that the other side doesn't know of. Requests don't start it, and POST /session/start does.
func TestConflictWithTheFormerGateway(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	m.shared = time.Now().Add(time.Hour)
	s := w.pair(m)
	other, hold := w.startHeld(m) // the other gateway
	now := w.waitFor(s, account.NotInitialized)
	if now.LastError.Code != "STREAM_REPLACED" || !now.Stopped || !slices.Equal(m.desires, []account.Desired{account.Stopped}) {
		t.Errorf("%+v; stored %v", now, m.desires)
	}
	s.Wake()
	if err := s.pairer.RenewQR(t.Context()); err != nil {
		t.Error(err)
	}
	if now := s.Snapshot(); now.State != account.NotInitialized || now.Pending {
		t.Errorf("a request starts it: %+v", now)
	}
	hold.End(ownership.ErrReleased)
	<-other.Done()
	if err := s.operator.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
}

func TestCorruptCredentials(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	m.loadErr = fmt.Errorf("row: %w", account.ErrCorrupt)
	s := w.start(m)
	if now := w.waitFor(s, account.Error); now.LastError.Code != "CREDENTIALS_CORRUPT" {
		t.Errorf("%+v", now.LastError)
	}
	m.mu.Lock()
	m.loadErr = nil
	m.mu.Unlock()
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.QRRequired)
}

func TestPanicStaysInside(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	m.panics = 1
	s := w.start(m)
	if now := w.waitFor(s, account.Error); now.LastError.Code != "PANIC" {
		t.Errorf("%+v", now.LastError)
	}
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.QRRequired)
}

// The test measures the Stop budget on the real clock, so it doesn't run in parallel.
func TestOwnershipEndsTheSession(t *testing.T) {
	w := newWorld(t)
	least := time.Hour // the shortest of several, because the machine may stall
	for range 10 {
		s, hold := w.startHeld(newMemory(t))
		w.waitFor(s, account.QRRequired)
		begun := time.Now()
		hold.End(ownership.ErrLeaseLost)
		<-s.Done()
		if least = min(least, time.Since(begun)); !errors.Is(s.Err(), ownership.ErrLeaseLost) {
			t.Errorf("ended with %v", s.Err())
		}
		if least <= w.engine.cfg.Timing.Stop { // the next owner relies on this budget
			return
		}
	}
	t.Errorf("took %v at least", least)
}

func TestUnreachable(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	_ = w.emu.Close()
	s := w.start(newMemory(t))
	if now := w.waitFor(s, account.Error); now.LastError.Code != "CONNECT_FAILED" {
		t.Errorf("%+v", now.LastError)
	}
	if w.engine.Reachable() == nil {
		t.Error("the engine thinks that it can be reached")
	}
}

// WhatsApp sends an account's name after the first login. The session keeps it across connections.
func TestNameComesLater(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{})
	s := w.pair(newMemory(t))
	named := func() bool { return s.state.peek().Name == "phone" }
	w.eventually("the name", named)
	logins := w.emu.Stats().Logins
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Drop, Number: mine}); err != nil {
		t.Fatal(err)
	}
	w.eventually("another login", func() bool { return w.emu.Stats().Logins > logins && s.state.peek().State == account.Ready })
	if !named() {
		t.Errorf("after it: %+v", s.state.peek())
	}
}
