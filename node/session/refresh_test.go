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

// refreshingWorld returns a world in which WhatsApp refreshes codes, with the account's phone.
func refreshingWorld(t *testing.T) *world {
	t.Helper()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{FewPrekeys: true, RefreshCodes: true})
	if _, err := w.emu.AddPhone(mine, "phone"); err != nil {
		t.Fatal(err)
	}
	return w
}

// WhatsApp refuses the first scan and retires the code's secret. The session shows the same reference with a new secret
// at once, and that code links the device.
func TestRefreshedCodeLinks(t *testing.T) {
	t.Parallel()
	w := refreshingWorld(t)
	s := w.start(newMemory(t))
	first := w.waitFor(s, account.QRRequired)
	if _, err := w.emu.Scan(t.Context(), mine, first.QR); !errors.Is(err, server.ErrConflict) {
		t.Fatal("the first scan:", err)
	}
	var next account.Snapshot
	w.eventually("another code", func() bool { next = s.Snapshot(); return next.QR != first.QR })
	reference := func(code string) string { ref, _, _ := strings.Cut(code, ","); return ref }
	if reference(next.QR) != reference(first.QR) || !next.QRExpires.Equal(first.QRExpires) {
		t.Errorf("a reference was used up: %q until %v, then %q until %v", first.QR, first.QRExpires, next.QR, next.QRExpires)
	}
	if _, err := w.emu.Scan(t.Context(), mine, next.QR); err != nil {
		t.Fatal("the next scan:", err)
	}
	w.waitFor(s, account.Ready)
}

// Once the phone and the device have agreed on a secret, a refresh doesn't replace it.
func TestRefreshAfterTypedCode(t *testing.T) {
	t.Parallel()
	w := refreshingWorld(t)
	s := w.start(newMemory(t))
	w.waitFor(s, account.QRRequired)
	code, err := s.pairer.PairByCode(t.Context(), mine)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := w.emu.EnterCode(t.Context(), mine, code.Code); err != nil {
		t.Fatal(err)
	}
	w.waitFor(s, account.Ready)
}

// conn/refresh.go handles a notification that whatsmeow ignores. If this test fails, whatsmeow handles it: delete conn/refresh.go
// with its tests, and let translate take whatsmeow's event.
func TestWhatsmeowIgnoresRefreshes(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	if _, err := w.emu.AddPhone(mine, "phone"); err != nil {
		t.Fatal(err)
	}
	device, err := newMemory(t).Device(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	lines := make(chan string, 1)
	client := whatsmeow.NewClient(device, refreshes{waLog.Noop, lines})
	client.SetPreLoginHTTPClient(&http.Client{Transport: w.engine.node.HTTP.Transport})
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
	if err := w.emu.Refresh(mine, (<-codes)[0]); err != nil {
		t.Fatal(err)
	}
	select {
	case <-lines:
	case <-ctx.Done():
		t.Fatal("whatsmeow doesn't log the notification as unhandled any more")
	}
}

// refreshes reports log lines about an unhandled refresh.
type refreshes struct {
	waLog.Logger
	lines chan string
}

func (r refreshes) Debugf(msg string, args ...any) {
	if msg == conn.UnhandledFormat && len(args) == 1 && args[0] == conn.RefreshType {
		r.lines <- msg
	}
}
