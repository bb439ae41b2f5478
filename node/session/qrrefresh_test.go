package session

import (
	"context"
	"errors"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types/events"
	waLog "go.mau.fi/whatsmeow/util/log"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/server"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/session/internal/conn"
)

// newRefreshFixture returns a fixture that has the account's phone, and in which WhatsApp refreshes codes.
func newRefreshFixture(t *testing.T) *fixture {
	t.Helper()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, RefreshCodes: true})
	if _, err := fx.emu.AddPhone(mine, "phone"); err != nil {
		t.Fatal(err)
	}
	return fx
}

// WhatsApp rejects the first scan and invalidates the code's secret. The session immediately shows the same reference
// with a new secret, and that code links the device.
func TestRefreshedCodeLinks(t *testing.T) {
	t.Parallel()
	fx := newRefreshFixture(t)
	s := fx.start(newFakeAccount(t))
	first := fx.waitState(s, account.QRRequired)
	if _, err := fx.emu.Scan(t.Context(), mine, first.QR); !errors.Is(err, server.ErrConflict) {
		t.Fatal("the first scan:", err)
	}
	var next account.Snapshot
	fx.eventually("another code", func() bool { next = s.Snapshot(); return next.QR != first.QR })
	reference := func(code string) string { ref, _, _ := strings.Cut(code, ","); return ref }
	if reference(next.QR) != reference(first.QR) || !next.QRExpires.Equal(first.QRExpires) {
		t.Errorf("got %q until %v, then %q until %v; want the same reference and expiry", first.QR, first.QRExpires, next.QR, next.QRExpires)
	}
	if _, err := fx.emu.Scan(t.Context(), mine, next.QR); err != nil {
		t.Fatal("the next scan:", err)
	}
	fx.waitState(s, account.Ready)
}

// Once the phone and the device have agreed on a secret, a refresh doesn't replace it.
func TestRefreshAfterTypedCode(t *testing.T) {
	t.Parallel()
	fx := newRefreshFixture(t)
	s := fx.start(newFakeAccount(t))
	fx.waitState(s, account.QRRequired)
	code, err := s.pairer.PairByCode(t.Context(), mine)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := fx.emu.EnterCode(t.Context(), mine, code.Code); err != nil {
		t.Fatal(err)
	}
	fx.waitState(s, account.Ready)
}

// conn/refresh.go handles a notification that whatsmeow ignores. If this test fails, whatsmeow handles it: delete conn/refresh.go
// with its tests, and let translate take whatsmeow's event.
func TestWhatsmeowIgnoresRefreshes(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	if _, err := fx.emu.AddPhone(mine, "phone"); err != nil {
		t.Fatal(err)
	}
	device, err := newFakeAccount(t).Device(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	lines := make(chan string, 1)
	client := whatsmeow.NewClient(device, refreshLogger{waLog.Noop, lines})
	client.SetPreLoginHTTPClient(&http.Client{Transport: fx.engine.node.HTTP.Transport})
	codes := make(chan []string, 1)
	client.AddEventHandler(func(event any) {
		if e, ok := event.(*events.QR); ok {
			codes <- e.Codes
		}
	})
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	if err := client.ConnectContext(ctx); err != nil {
		t.Fatal(err)
	}
	defer client.Disconnect()
	if err := fx.emu.Refresh(mine, (<-codes)[0]); err != nil {
		t.Fatal(err)
	}
	select {
	case <-lines:
	case <-ctx.Done():
		t.Fatal("whatsmeow doesn't log the notification as unhandled any more")
	}
}

// refreshLogger reports log lines about an unhandled refresh.
type refreshLogger struct {
	waLog.Logger
	lines chan string
}

func (r refreshLogger) Debugf(msg string, args ...any) {
	if msg == conn.UnhandledFormat && len(args) == 1 && args[0] == conn.RefreshType {
		r.lines <- msg
	}
}
