package session

import (
	"bytes"
	"context"
	"runtime/pprof"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// unlabelledGoroutines returns the stacks of whatsmeow's goroutines that lack the label of their cliente.
func unlabelledGoroutines(t *testing.T, cliente string) (unlabelled []string, all int) {
	t.Helper()
	var profile bytes.Buffer
	if err := pprof.Lookup("goroutine").WriteTo(&profile, 1); err != nil {
		t.Fatal(err)
	}
	for _, stack := range strings.Split(profile.String(), "\n\n") {
		if !strings.Contains(stack, "go.mau.fi/whatsmeow.(*Client)") && !strings.Contains(stack, "go.mau.fi/whatsmeow/socket.") {
			continue
		}
		all++
		if !strings.Contains(stack, `"`+conn.AccountLabel+`":"`+cliente+`"`) {
			unlabelled = append(unlabelled, stack)
		}
	}
	return unlabelled, all
}

// All of whatsmeow's goroutines carry the label of their cliente: those of a pairing, of a login, and those that a send
// starts. The goroutine of a send's caller loses it again.
//
// The test inspects all goroutines of the process, so it must not run in parallel.
func TestFaultB1Labels(t *testing.T) {
	w := newWorld(t)
	m := newMemory(t)
	look := func(when string) {
		t.Helper()
		unlabelled, all := unlabelledGoroutines(t, "51")
		if all == 0 || len(unlabelled) > 0 {
			t.Errorf("%s: of %d, without a label:\n%s", when, all, strings.Join(unlabelled, "\n\n"))
		}
	}
	for _, number := range []string{mine, friend} {
		if _, err := w.emu.AddPhone(number, "phone"); err != nil {
			t.Fatal(err)
		}
	}
	s := w.start(m)
	qr := w.waitFor(s, account.QRRequired)
	look("while a code is shown")
	if _, err := w.emu.Scan(context.Background(), mine, qr.QR); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
	look("when it is ready")
	if _, err := s.Send(context.Background(), message("k", "hola")); err != nil {
		t.Fatal(err)
	}
	look("after a send")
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
		case strings.Contains(stack, "TestFaultB1Labels.func2.1") && !strings.Contains(stack, conn.AccountLabel),
			strings.Contains(stack, "TestFaultB1Labels.func3") && strings.Contains(stack, conn.AccountLabel):
			t.Error(stack)
		}
	}
}

// A panic in a caller's send doesn't leave the session, which restarts.
func TestFaultB1PanicInSend(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	if err := s.conn.SafeCall(func() error { panic("on purpose") }); err == nil {
		t.Error("no error")
	}
	if now := w.waitFor(s, account.Error); now.LastError.Code != "PANIC" {
		t.Errorf("%+v", now.LastError)
	}
	s.Wake()
	w.waitFor(s, account.Ready)
	if _, err := s.Send(context.Background(), message("k", "hola")); err != nil {
		t.Error(err)
	}
}

// An account that crashed a node rests, whatever callers do, until the rest is over or an operator ends it.
func TestFaultB1Rest(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	rest := func(left time.Duration) {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.loadErr = &account.RestError{Left: left, Cause: "panic: poison"}
	}
	rest(time.Hour)
	s := w.start(m)
	for range 3 {
		if now := w.waitFor(s, account.Error); now.LastError.Code != "CRASHED" || !strings.Contains(now.LastError.Message, "poison") {
			t.Errorf("%+v", now.LastError)
		}
		s.Wake()
		if err := s.pairer.RenewQR(context.Background()); err != nil {
			t.Error(err)
		}
		if s.Snapshot().Pending {
			t.Error("callers are not told of the rest")
		}
	}
	if stats := w.emu.Stats(); s.Snapshot().State != account.Error || stats.Logins != 0 {
		t.Errorf("%s, %+v", s.Snapshot().State, stats)
	}
	if err := s.operator.Restart(context.Background()); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.QRRequired)

	rest(time.Millisecond)
	over := w.start(m)
	w.waitFor(over, account.Error)
	m.mu.Lock()
	m.loadErr = nil
	m.mu.Unlock()
	w.waitFor(over, account.QRRequired)
}
