package emulator

import (
	"errors"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/server"
)

// setRevision makes a client report the version 2.3000.revision.
func setRevision(c *client, revision uint32) {
	c.GetClientPayload = func() *clientPayload {
		payload := c.Store.GetClientPayload()
		payload.UserAgent.AppVersion.Tertiary = &revision
		return payload
	}
}

// An outdated client gets QR codes, but phones can't link it. It can still log in if it is already linked.
func TestOldVersionsCannotBeLinked(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	linked := pair(t, e, ana)
	linked.Disconnect()
	oldest := e.Versions().LinksFrom

	old := newClient(t, e, nil)
	setRevision(old, oldest-1)
	old.connect()
	code := await[*events.QR](old, nil).Codes[0]
	for range 2 { // the phone can retry
		if _, err := e.Scan(t.Context(), beto, code); !errors.Is(err, server.ErrConflict) || !strings.Contains(err.Error(), "could not link") {
			t.Fatalf("scanning: got %v, want ErrConflict", err)
		}
	}
	typed, err := old.PairPhone(t.Context(), beto, false, whatsmeow.PairClientChrome, "Chrome (Linux)")
	if err != nil {
		t.Fatal(err)
	}
	if _, err := e.EnterCode(t.Context(), beto, typed); !errors.Is(err, server.ErrConflict) {
		t.Fatalf("entering the code: got %v, want ErrConflict", err)
	}
	old.mu.Lock()
	if seen := old.seen; len(seen) != 1 || !old.IsConnected() {
		t.Errorf("want only the QR event and an open socket, got %v", seen)
	}
	old.mu.Unlock()

	current := newClient(t, e, nil)
	setRevision(current, oldest)
	link(t, e, current, beto)

	again := reopened(t, e, linked)
	setRevision(again, oldest-1)
	again.connect()
	await[*events.Connected](again, nil)
}

func TestVersionPageServesCurrentVersion(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	for _, released := range []uint32{server.ClientRevision, server.ClientRevision + 7} {
		v, err := whatsmeow.GetLatestVersion(t.Context(), redirect(t, e))
		if err != nil || v[2] != released {
			t.Fatal(v, err)
		}
		e.SetVersions(server.Versions{Current: server.ClientRevision + 7})
	}
	if e.Versions().LinksFrom == 0 {
		t.Error("SetVersions cleared an omitted field")
	}
}
