package emulator

import (
	"bytes"
	"encoding/base64"
	"errors"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
)

// After a refresh, the same reference links with the new secret, and never with the old one.
func TestRefreshedCodeLinksOnlyWithNewSecret(t *testing.T) {
	t.Parallel()
	e := start(t, Options{RefreshCodes: true})
	addPhones(t, e, ana)
	c := newClient(t, e, nil)
	c.connect()
	code := await[*events.QR](c, nil).Codes[0]
	for range 3 { // this client ignores the refresh
		if _, err := e.Scan(t.Context(), ana, code); !errors.Is(err, server.ErrConflict) {
			t.Fatal("scanning a code with a retired secret:", err)
		}
	}
	if n := countRefreshes(e); n != 3 {
		t.Errorf("%d refreshes, want one for each scan", n)
	}
	old := base64.StdEncoding.EncodeToString(c.Store.AdvSecretKey)
	secret := bytes.Repeat([]byte{7}, 32)
	c.Store.AdvSecretKey = secret // whatsmeow doesn't read it before the scan
	renewed := strings.Replace(code, old, base64.StdEncoding.EncodeToString(secret), 1)
	if _, err := e.Scan(t.Context(), ana, renewed); err != nil {
		t.Fatal("scanning the code with the new secret:", err)
	}
	await[*events.Connected](c, nil)
}

// A refresh can be requested before any scan.
func TestRefreshBeforeScan(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	if err := e.Refresh(ana, ""); !errors.Is(err, server.ErrConflict) {
		t.Error("refresh without an unpaired client:", err)
	}
	c := newClient(t, e, nil)
	c.connect()
	code := await[*events.QR](c, nil).Codes[0]
	if err := e.Refresh(ana, code); err != nil {
		t.Fatal(err)
	}
	if _, err := e.Scan(t.Context(), ana, code); !errors.Is(err, server.ErrConflict) {
		t.Error("scanning the retired code:", err)
	}
	if err := e.Refresh(ana, ""); err != nil {
		t.Error("refresh without a code:", err)
	}
	if n := countRefreshes(e); n != 3 {
		t.Errorf("%d refreshes, want 3", n)
	}
}

func countRefreshes(e *Emulator) (n int) {
	for _, ev := range e.Events(0) {
		if ev.Kind == referee.KindRefresh {
			n++
		}
	}
	return n
}
