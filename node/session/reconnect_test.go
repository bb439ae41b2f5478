package session

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/session/internal/lifecycle"
)

// A failure that retries can't fix leaves the session in ERROR until a restart, regardless of requests.
func TestPermanentLoginFailureNeedsRestart(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Fail, Code: 409})
	fx.setFault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	if last := fx.waitState(s, account.Error).LastError; last.Code != lifecycle.CodeLoginRefused || !strings.Contains(last.Message, "409") {
		t.Errorf("%+v", last)
	}
	fx.emu.ClearFaults()
	for range 5 {
		s.Wake()
		if now := s.Snapshot(); now.State != account.Error {
			t.Fatalf("after a request: got state %s, want ERROR", now.State)
		}
	}
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
}

func TestReportedAttemptsAreCapped(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	at := time.Now().Add(-100 * time.Second)
	machine := lifecycle.New(at, MaxReconnections)
	machine.Step(at, lifecycle.Begin{})
	for range 40 { // connections that end soon after READY, except the last
		for _, e := range []lifecycle.Event{
			lifecycle.Found{Phone: "+" + mine}, lifecycle.LoggedIn{},
			lifecycle.Ended{How: lifecycle.Lost{Err: errors.New("dropped")}}, lifecycle.Elapsed{},
		} {
			machine.Step(at, e)
		}
		at = at.Add(2200 * time.Millisecond)
	}
	machine.Step(at, lifecycle.Found{Phone: "+" + mine})
	machine.Step(at, lifecycle.LoggedIn{})
	s.state.mu.Lock()
	s.state.machine = machine // the run loop uses it when the current connection ends
	s.state.mu.Unlock()
	s.conn.Post(&events.KeepAliveTimeout{ErrorCount: 1})
	if now := fx.waitState(s, account.DisconnectedRecoverable); now.Attempts != MaxReconnections {
		t.Errorf("got %d attempts, want %d", now.Attempts, MaxReconnections)
	}
	if err := s.operator.Restart(context.Background()); err != nil { // ends the backoff
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
}

// If connections keep dropping right after READY, only the first reconnect is immediate.
func TestFlappingConnectionBacksOff(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	const span = 3 * time.Second
	start := time.Now()
	for ; time.Since(start) < span; time.Sleep(5 * time.Millisecond) {
		if s.Snapshot().State == account.Ready {
			fx.setFault(fault.Fault{Kind: fault.Drop})
		}
	}
	fx.emu.ClearFaults()
	logins := 0
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindLogin && e.At.After(start) && e.At.Before(start.Add(span)) { // the loop may overrun span
			logins++
		}
	}
	if logins > 4 {
		t.Errorf("got %d logins in %v, want at most 4", logins, span)
	}
}

// A restart ends any backoff, but the account still opens no more connections than WhatsApp tolerates. The caller sees
// immediately when the next one starts.
func TestRestartsAreRateLimited(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	start := time.Now()
	s := fx.pair(newFakeAccount(t))
	fx.setFault(fault.Fault{Kind: fault.Fail, Code: 429})
	fx.setFault(fault.Fault{Kind: fault.Drop, ForMS: 1})
	restart := func() account.Snapshot {
		if err := s.operator.Restart(context.Background()); err != nil {
			t.Fatal(err)
		}
		return s.Snapshot()
	}
	fx.eventually("a delay that a restart doesn't end", func() bool { return restart().LastError.Code == lifecycle.CodePaced })
	tried := fx.loginAttempts()
	for range 100 { // no restart waits for the next connection, or it would find the account connecting
		if now := restart(); now.State != account.Reconnecting || now.Pending || now.LastError.Code != lifecycle.CodePaced {
			// On a stalled machine the delay may be over. The check below fails if it ended too early.
			fx.eventually(fmt.Sprintf("the next connection after snapshot %+v", now), func() bool { return fx.loginAttempts() > tried })
			break
		}
	}
	const maxConnections, connectionWindow = 5, 10 * time.Second
	var attempts []time.Time
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindLogin || e.Kind == referee.KindRefused {
			attempts = append(attempts, e.At)
		}
	}
	// The emulator sees each connection after a varying delay, so the gap between two of them proves nothing. Package lifecycle tests
	// the exact window.
	for i, at := range attempts {
		if span := at.Sub(start); span < time.Duration(i/maxConnections)*connectionWindow {
			t.Errorf("%d connections in %v", i+1, span)
		}
	}
}

// An unreachable proxy causes a backoff of several minutes. A new proxy setting ends it, because the user is waiting.
func TestNewProxyEndsBackoff(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	acct.settings.Proxy = "http://127.0.0.1:1"
	s := fx.start(acct)
	if now := fx.waitState(s, account.Error); now.LastError.Code != account.CodeProxy {
		t.Errorf("%+v", now.LastError)
	}
	if err := s.ReadSettings(testContext(t)); err != nil || s.Snapshot().State != account.Error {
		t.Errorf("the same proxy: %s, %v", s.Snapshot().State, err)
	}
	acct.mu.Lock()
	acct.settings.Proxy = ""
	acct.mu.Unlock()
	if err := s.ReadSettings(testContext(t)); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.QRRequired)
}

// The same connection error is logged once per state, however often the session retries.
func TestRepeatedConnectionErrorIsLoggedOnce(t *testing.T) {
	t.Parallel()
	var log syncbuffer.Buffer
	fx := newFixtureWithLog(t, slog.New(slog.NewTextHandler(&log, nil)))
	s := fx.pair(newFakeAccount(t))
	// Closing the emulator would free its port for a parallel test.
	fx.must(fx.emu.SetFault(fault.Fault{Kind: fault.Refuse, Number: fault.Everyone}))
	fx.dropSockets()
	fx.eventually("a few failures", func() bool {
		now := s.Snapshot()
		return now.Attempts >= MaxReconnections && now.State == account.DisconnectedRecoverable
	})
	if n := strings.Count(log.String(), "connect to WhatsApp"); n == 0 || n > 2 { // one per state
		t.Errorf("got %d lines for one error, want 1 or 2:\n%s", n, log.String())
	}
}
