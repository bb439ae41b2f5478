package emulator

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

// reopened returns a new client for the same stored device, as after a restart.
func reopened(t *testing.T, e *Emulator, old *client) *client {
	t.Helper()
	device := *old.Store
	return newClient(t, e, &device)
}

func TestOfflineMessagesAreDeliveredAtLogin(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	c.Disconnect()
	testwait.Eventually(t, "the logout", func() bool { return e.Stats().Connected == 0 })
	var ids []string
	for _, text := range []string{"uno", "dos", "tres"} {
		id, err := e.SendMessage(beto, ana, text)
		if err != nil {
			t.Fatal(err)
		}
		ids = append(ids, id)
	}
	again := reopened(t, e, c)
	again.connect()
	preview := await[*events.OfflineSyncPreview](again, nil)
	if preview.Total != 3 || preview.Messages != 3 {
		t.Fatalf("preview: %+v", preview)
	}
	for _, id := range ids {
		await(again, func(m *events.Message) bool { return m.Info.ID == id })
	}
	if done := await[*events.OfflineSyncCompleted](again, nil); done.Count != 3 {
		t.Fatalf("completed: %+v", done)
	}
	testwait.Eventually(t, "the queue to be empty", func() bool { return e.Devices()[0].Queued == 0 })
	if s := e.Stats(); s.Overlaps+s.Conflicts != 0 || s.Logins != 2 {
		t.Fatalf("stats: %+v", s)
	}
}

func TestQuickReconnectIsNotOverlap(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	const rounds = 20
	for i := range rounds {
		c.Disconnect()
		c.clearEvents()
		if i%2 == 1 {
			_ = e.SetFault(fault.Fault{Kind: fault.Drop, Number: ana}) // the server drops the connection too
		}
		c.connect()
		await[*events.Connected](c, nil)
	}
	if s := e.Stats(); s.Overlaps+s.Conflicts != 0 || s.Logins != rounds+1 || s.Connected != 1 {
		t.Fatalf("stats: %+v", s)
	}
}

func TestUnlinkLogsDeviceOutPermanently(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	stale := *c.Store
	if err := e.Unlink(ana, ana+":1@s.whatsapp.net"); err != nil {
		t.Fatal(err)
	}
	if out := await[*events.LoggedOut](c, nil); out.OnConnect {
		t.Fatalf("%+v", out)
	}
	c.disconnect()
	again := newClient(t, e, &stale)
	again.connect()
	if out := await[*events.LoggedOut](again, nil); !out.OnConnect || out.Reason != events.ConnectFailureLoggedOut {
		t.Fatalf("%+v", out)
	}
	if err := e.Unlink(ana, ana+":1@s.whatsapp.net"); !errors.Is(err, server.ErrNotFound) {
		t.Fatalf("a second unlink: %v", err)
	}
	if s := e.Stats(); s.Connected != 0 {
		t.Fatalf("stats: %+v", s)
	}
}

func TestDeviceCanLogOut(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	if err := c.Logout(t.Context()); !errors.Is(err, errDeviceRetained) { // deleting the device is its last step
		t.Fatal(err)
	}
	testwait.Eventually(t, "the device to be unlinked", func() bool { return len(e.Devices()) == 0 && e.Stats().Connected == 0 })
}

func TestLoginWithWrongNoiseKeyIsRejected(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	c.Disconnect()
	impostor := *c.Store
	impostor.NoiseKey = openStore(t, "").NewDevice().NoiseKey
	other := newClient(t, e, &impostor)
	other.connect()
	await[*events.LoggedOut](other, nil)
	if s := e.Stats(); s.Logins != 1 {
		t.Fatalf("stats: %+v", s)
	}
}

func TestCodesExpireAndAreScannedOnce(t *testing.T) {
	t.Parallel()
	e := start(t, Options{QRFirst: time.Nanosecond, QRNext: time.Hour})
	addPhones(t, e, ana, beto)
	c := newClient(t, e, nil)
	c.connect()
	codes := await[*events.QR](c, nil).Codes
	if len(codes) != 6 {
		t.Fatalf("got %d codes, want 6", len(codes))
	}
	if _, err := e.Scan(t.Context(), ana, codes[0]); !errors.Is(err, server.ErrConflict) || !strings.Contains(err.Error(), "expired") {
		t.Fatal("scanning an expired code:", err)
	}
	if _, err := e.Scan(t.Context(), ana, codes[1]); err != nil {
		t.Fatal("scanning the text of a valid code:", err)
	}
	if _, err := e.Scan(t.Context(), beto, codes[2]); !errors.Is(err, server.ErrConflict) {
		t.Fatal("scanning with a second phone:", err)
	}
	await[*events.Connected](c, nil)
	if _, err := e.Scan(t.Context(), beto, codes[3]); !errors.Is(err, server.ErrConflict) {
		t.Fatal("scanning the code of a closed socket:", err)
	}
}

func TestSocketClosesWhenCodesExpire(t *testing.T) {
	t.Parallel()
	e := start(t, Options{QRFirst: time.Millisecond, QRNext: time.Millisecond})
	c := newClient(t, e, nil)
	c.EnableAutoReconnect = false
	c.connect()
	await[*events.Disconnected](c, nil)
}

func TestPairingFailsIfClientRejectsIt(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := newClient(t, e, nil)
	c.connect()
	code := await[*events.QR](c, nil).Codes[0]
	fields := strings.Split(code, ",")
	fields[3] = fields[1] // a wrong secret
	_, err := e.Scan(t.Context(), ana, strings.Join(fields, ","))
	if !errors.Is(err, server.ErrPairing) || !strings.Contains(err.Error(), "hmac-mismatch") {
		t.Fatal(err)
	}
	if len(e.Devices()) != 0 {
		t.Fatal("a device was linked")
	}
}

func TestCloseDisconnectsClientsAndRejectsCalls(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := newClient(t, e, nil)
	c.EnableAutoReconnect = false
	link(t, e, c, ana)
	ctx, cancel := context.WithTimeout(t.Context(), testwait.Timeout)
	defer cancel()
	if err := e.Close(); err != nil {
		t.Fatal(err)
	}
	await[*events.Disconnected](c, nil)
	if _, err := e.Scan(ctx, ana, "x,y"); !errors.Is(err, server.ErrBadInput) {
		t.Fatal(err)
	}
	if _, err := e.AddPhone(beto, ""); !errors.Is(err, server.ErrClosed) {
		t.Fatal(err)
	}
}

// Of any number of concurrent logins, only the last stays connected.
func TestConcurrentLoginsLeaveOneConnection(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	const extraLogins = 6
	var wg sync.WaitGroup
	all := []*client{c}
	for range extraLogins {
		x := reopened(t, e, c)
		all = append(all, x)
		wg.Go(func() { _ = x.Connect() })
	}
	wg.Wait()
	testwait.Eventually(t, "all logins", func() bool { return e.Stats().Logins == extraLogins+1 })
	testwait.Eventually(t, "the evicted clients to disconnect", func() bool {
		return len(slices.DeleteFunc(slices.Clone(all), func(x *client) bool { return !x.IsConnected() })) == 1
	})
	await[*events.StreamReplaced](c, nil)
	if s := e.Stats(); s.Conflicts != extraLogins || s.Overlaps != extraLogins || s.Connected != 1 {
		t.Fatalf("stats: %+v; %+v", s, e.Events(0))
	}
	if d := e.Devices()[0]; d.Conflicts != extraLogins || d.Logins != extraLogins+1 || !d.Connected {
		t.Fatalf("device: %+v", d)
	}
}
