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
	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
)

func TestUnlinkedThenPairedAgain(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	if err := fx.emu.Unlink(mine, fx.emu.Devices()[0].Device); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.DisconnectedLogout)
	if _, err := s.Send(context.Background(), keyedText("k", "x")); !errors.Is(err, account.ErrNotReady) {
		t.Errorf("send after logout: %v", err)
	}
	s.Wake()
	qr := fx.waitState(s, account.QRRequired)
	if reason := qr.Problem(); reason.Code != codes.LoggedOut.Name || reason == account.LoggedOut {
		t.Errorf("during the next pairing: got reason %+v, want the logout", reason)
	}
	acct.last = qr
	s.Stop(ownership.ErrReleased)
	<-s.Done()
	s = fx.start(acct) // the next owner
	qr = fx.waitState(s, account.QRRequired)
	if reason := qr.Problem(); reason.Code != codes.LoggedOut.Name || qr.LastPhone != "+"+mine {
		t.Errorf("at the next owner: got reason %+v and number %q, want the logout and the previous number", reason, qr.LastPhone)
	}
	if _, err := fx.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		t.Fatal(err)
	}
	ready := fx.waitState(s, account.Ready)
	if reason := ready.Problem(); reason.Code != "" || ready.LastPhone != "" {
		t.Errorf("after linking: got reason %+v and previous number %q, want neither", reason, ready.LastPhone)
	}
}

// An account that was never linked counts as a guessed ID until its QR code has been fetched twice.
func TestAccountIsAGuessUntilQRCodeIsFetched(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.start(newFakeAccount(t))
	for i := range account.ConfirmingFetches {
		if now := fx.waitState(s, account.QRRequired); !now.IsTentative() {
			t.Errorf("after %d fetches: %+v", i, now)
		}
		if err := s.Do(t.Context(), &account.CodeFetched{}); err != nil {
			t.Fatal(err)
		}
	}
	if now := s.Snapshot(); now.IsTentative() {
		t.Errorf("%+v", now)
	}
}

// If the owner dies right after the phone has linked a device, WhatsApp may not know that device. This isn't a logout:
// the session pairs again immediately, and callers see the reason.
func TestInterruptedPairingStartsAgain(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	first := fx.pair(acct)
	first.Stop(ownership.ErrReleased)
	<-first.Done()
	if err := fx.emu.Unlink(mine, fx.emu.Devices()[0].Device); err != nil {
		t.Fatal(err)
	}
	acct.unproven = true
	s := fx.start(acct)
	qr := fx.waitState(s, account.QRRequired)
	if qr.LastError != account.Interrupted {
		t.Errorf("got %+v, want %+v", qr.LastError, account.Interrupted)
	}
	if _, err := fx.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
}

// Callers see a logout at least once before a request starts another pairing.
func TestLogoutIsReportedBeforeNextPairing(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	if err := fx.emu.Unlink(mine, fx.emu.Devices()[0].Device); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the logout", func() bool {
		return s.state.peek().State == account.DisconnectedLogout
	})
	s.Wake()
	if state := s.Snapshot().State; state != account.DisconnectedLogout {
		t.Errorf("the first request sees %s, want the logout", state)
	}
}

func TestReconnectsAfterDroppedSocket(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Refuse}) // otherwise the session might reconnect before the test checks
	fx.setFault(fault.Fault{Kind: fault.Drop})
	fx.waitState(s, account.DisconnectedRecoverable)
	fx.emu.ClearFaults()
	fx.waitState(s, account.Ready)
	if _, err := s.Send(context.Background(), keyedText("k", "back")); err != nil {
		t.Error(err)
	}
}

func TestTemporaryBanIsReported(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	if err := fx.emu.SetFault(fault.Fault{Kind: "ban", Number: mine}); err != nil {
		t.Fatal(err)
	}
	if err := fx.emu.SetFault(fault.Fault{Kind: "drop", Number: mine, ForMS: 1}); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.DisconnectedBanned)
}

func TestReplacedConnectionIsReported(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	first := fx.pair(acct)
	second := fx.start(acct) // the same credentials on another node, as after a process pause
	if code := fx.waitState(first, account.DisconnectedRecoverable).LastError.Code; code != "STREAM_REPLACED" {
		t.Errorf("got code %s, want STREAM_REPLACED", code)
	}
	first.conn.Hold.End(ownership.ErrFenced)
	<-first.Done()
	fx.waitState(second, account.Ready)
}

// An imported account stops when its previous gateway connects, because each connection advances ratchets that the
// other side doesn't know about. Ordinary requests don't start it again, but POST /session/start does.
func TestConflictWithPreviousGatewayStopsAccount(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.sharedUntil = time.Now().Add(time.Hour)
	s := fx.pair(acct)
	other, hold := fx.startWithHold(acct) // the other gateway
	now := fx.waitState(s, account.NotInitialized)
	if now.LastError.Code != "STREAM_REPLACED" || !now.Stopped || !slices.Equal(acct.desires, []account.Desired{account.Stopped}) {
		t.Errorf("%+v; stored %v", now, acct.desires)
	}
	s.Wake()
	if err := s.pairer.RenewQR(t.Context()); err != nil {
		t.Error(err)
	}
	if now := s.Snapshot(); now.State != account.NotInitialized || now.Pending {
		t.Errorf("a request started the account: %+v", now)
	}
	fx.waitState(other, account.Ready) // canceling the queries of its login is a data race; see awaitFetches
	hold.End(ownership.ErrReleased)
	<-other.Done()
	if err := s.operator.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
}

func TestCorruptCredentials(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.loadErr = fmt.Errorf("row: %w", account.ErrCorrupt)
	s := fx.start(acct)
	if now := fx.waitState(s, account.Error); now.LastError.Code != "CREDENTIALS_CORRUPT" {
		t.Errorf("%+v", now.LastError)
	}
	acct.mu.Lock()
	acct.loadErr = nil
	acct.mu.Unlock()
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.QRRequired)
}

func TestPanicWhileLoadingIsContained(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.panics = 1
	s := fx.start(acct)
	if now := fx.waitState(s, account.Error); now.LastError.Code != "PANIC" {
		t.Errorf("%+v", now.LastError)
	}
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.QRRequired)
}

// The test measures the Stop budget on the real clock, so it doesn't run in parallel.
func TestSessionEndsWithinStopBudget(t *testing.T) {
	testbin.Full(t)
	fx := newFixture(t)
	fx.engine.cfg.Timing = ownership.DefaultTiming()
	fastest := time.Hour // the fastest of several attempts counts, because the machine may stall
	for range 10 {
		s, hold := fx.startWithHold(newFakeAccount(t))
		fx.waitState(s, account.QRRequired)
		start := time.Now()
		hold.End(ownership.ErrLeaseLost)
		<-s.Done()
		if fastest = min(fastest, time.Since(start)); !errors.Is(s.Err(), ownership.ErrLeaseLost) {
			t.Errorf("Err() = %v, want ErrLeaseLost", s.Err())
		}
		if fastest <= fx.engine.cfg.Timing.Stop { // the next owner relies on this budget
			return
		}
	}
	t.Errorf("the fastest stop took %v, which exceeds the budget", fastest)
}

func TestUnreachableWhatsAppIsReported(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	// Closing the emulator would free its port for the emulator of another test.
	fx.must(fx.emu.SetFault(fault.Fault{Kind: fault.Refuse, Number: fault.Everyone}))
	s := fx.start(newFakeAccount(t))
	if now := fx.waitState(s, account.Error); now.LastError.Code != "CONNECT_FAILED" {
		t.Errorf("%+v", now.LastError)
	}
	if fx.engine.Reachable() == nil {
		t.Error("Reachable() = nil, want an error")
	}
}

// WhatsApp sends the account's name after the first login. The session keeps it across connections.
func TestNameArrivesAfterFirstLogin(t *testing.T) {
	t.Parallel()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{})
	s := fx.pair(newFakeAccount(t))
	hasName := func() bool { return s.state.peek().Name == "phone" }
	fx.eventually("the name", hasName)
	logins := fx.emu.Stats().Logins
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Drop, Number: mine}); err != nil {
		t.Fatal(err)
	}
	fx.eventually("another login", func() bool { return fx.emu.Stats().Logins > logins && s.state.peek().State == account.Ready })
	if !hasName() {
		t.Errorf("the name was lost after reconnecting: %+v", s.state.peek())
	}
}
