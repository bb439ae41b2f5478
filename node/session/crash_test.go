package session

import (
	"bytes"
	"context"
	"runtime/pprof"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// whatsmeowStacks returns the stacks, with their labels, of the goroutines that run a whatsmeow client. It leaves out the emulator, which
// runs in the same process and also calls whatsmeow.
func whatsmeowStacks(t *testing.T) (stacks []string) {
	t.Helper()
	var profile bytes.Buffer
	if err := pprof.Lookup("goroutine").WriteTo(&profile, 1); err != nil {
		t.Fatal(err)
	}

	for entry := range strings.SplitSeq(profile.String(), "\n\n") {
		_, stack, _ := strings.Cut(entry, " @ ") // after the number of goroutines
		isClient := strings.Contains(stack, "go.mau.fi/whatsmeow.(*Client)") || strings.Contains(stack, "go.mau.fi/whatsmeow/socket.")
		if isClient && !strings.Contains(stack, "session-manager/bench/emulator") {
			stacks = append(stacks, stack)
		}
	}
	return stacks
}

// All of whatsmeow's goroutines carry their account's label: those of a pairing, of a login and of a send. The caller's goroutine
// loses the label when the call returns.
//
// The test inspects all goroutines of the process, so it must not run in parallel.
func TestGoroutinesHaveAccountLabel(t *testing.T) {
	fx := newFixture(t)
	acct := newFakeAccount(t)
	leftOver := whatsmeowStacks(t) // by earlier tests; see leaks.Whatsmeow
	check := func(when string) {
		t.Helper()
		stacks := whatsmeowStacks(t)
		if len(stacks) == 0 {
			t.Errorf("%s: no goroutine runs whatsmeow", when)
		}
		for _, stack := range stacks {
			if !strings.Contains(stack, `"`+conn.AccountLabel+`":"51"`) && !slices.Contains(leftOver, stack) {
				t.Errorf("%s: this goroutine has no label:\n%s", when, stack)
			}
		}
	}
	for _, number := range []string{mine, friend} {
		if _, err := fx.emu.AddPhone(number, "phone"); err != nil {
			t.Fatal(err)
		}
	}
	s := fx.start(acct)
	qr := fx.waitState(s, account.QRRequired)
	check("while a code is shown")
	if _, err := fx.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
	check("when it is ready")
	if _, err := s.Send(context.Background(), keyedText("k", "hola")); err != nil {
		t.Fatal(err)
	}
	check("after a send")
	within, after := make(chan struct{}), make(chan struct{})
	if err := s.conn.SafeCall(func() error { go func() { <-within }(); return nil }); err != nil {
		t.Fatal(err)
	}
	go func() { <-after }()
	var profile bytes.Buffer
	if err := pprof.Lookup("goroutine").WriteTo(&profile, 1); err != nil {
		t.Fatal(err)
	}
	close(within)
	close(after)
	for _, stack := range strings.Split(profile.String(), "\n\n") {
		switch {
		case strings.Contains(stack, "TestGoroutinesHaveAccountLabel.func2.1") && !strings.Contains(stack, conn.AccountLabel),
			strings.Contains(stack, "TestGoroutinesHaveAccountLabel.func3") && strings.Contains(stack, conn.AccountLabel):
			t.Error(stack)
		}
	}
}

// A panic during a send is contained in the session, which can then restart.
func TestPanicInSendIsContained(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	if err := s.conn.SafeCall(func() error { panic("on purpose") }); err == nil {
		t.Error("no error")
	}
	if now := fx.waitState(s, account.Error); now.LastError.Code != "PANIC" {
		t.Errorf("%+v", now.LastError)
	}
	s.Wake()
	fx.waitState(s, account.Ready)
	if _, err := s.Send(context.Background(), keyedText("k", "hola")); err != nil {
		t.Error(err)
	}
}

// An account that crashed a node stays quarantined despite requests, until the quarantine expires or an operator ends
// it.
func TestCrashedAccountIsQuarantined(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	quarantine := func(left time.Duration) {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		acct.loadErr = &account.QuarantinedError{Remaining: left, Cause: "panic: poison"}
	}
	quarantine(time.Hour)
	s := fx.start(acct)
	for range 3 {
		if now := fx.waitState(s, account.Error); now.LastError.Code != "CRASHED" || !strings.Contains(now.LastError.Message, "poison") {
			t.Errorf("%+v", now.LastError)
		}
		s.Wake()
		if err := s.pairer.RenewQR(context.Background()); err != nil {
			t.Error(err)
		}
		if s.Snapshot().Pending {
			t.Error("the snapshot is pending, so callers don't see the quarantine")
		}
	}
	if stats := fx.emu.Stats(); s.Snapshot().State != account.Error || stats.Logins != 0 {
		t.Errorf("%s, %+v", s.Snapshot().State, stats)
	}
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.QRRequired)

	quarantine(time.Millisecond)
	expiring := fx.start(acct)
	fx.waitState(expiring, account.Error)
	acct.mu.Lock()
	acct.loadErr = nil
	acct.mu.Unlock()
	fx.waitState(expiring, account.QRRequired)
}
