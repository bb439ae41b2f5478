package emulator

import (
	"context"
	"database/sql"
	"encoding/base64"
	"errors"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"sync"
	"testing"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waWa6"
	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types/events"
	_ "modernc.org/sqlite"
	"rsc.io/qr"

	"session-manager/node/lib/testwait"
)

// start runs an emulator with Options.FewPrekeys. Storing 812 prekeys under the race detector takes longer than most
// tests.
func start(t *testing.T, options Options) *Emulator {
	t.Helper()
	options.FewPrekeys = true
	return startFull(t, options)
}

// startFull runs an emulator whose devices upload all their prekeys and get the initial sync.
func startFull(t *testing.T, options Options) *Emulator {
	t.Helper()
	options.RootKeySeed = testSeed
	options.PairTimeout = testwait.Timeout
	e, err := New(options)
	if err != nil {
		t.Fatal(err)
	}
	if err := e.Start("127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := e.Close(); err != nil {
			t.Error(err)
		}
	})
	return e
}

// addPhones registers phones with the push name "phone NUMBER".
func addPhones(t *testing.T, e *Emulator, numbers ...string) {
	t.Helper()
	for _, n := range numbers {
		if _, err := e.AddPhone(n, "phone "+n); err != nil {
			t.Fatal(err)
		}
	}
}

// redirect returns an HTTP client that makes an unmodified whatsmeow connect to the emulator. whatsmeow's URL is a
// constant, so its TLS dials are replaced by plain connections to the emulator.
func redirect(t *testing.T, e *Emulator) *http.Client {
	t.Helper()
	return redirectTo(t, e.Addr())
}

func redirectTo(t *testing.T, addr string) *http.Client {
	t.Helper()
	transport := &http.Transport{DialTLSContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "tcp", addr)
	}}
	t.Cleanup(transport.CloseIdleConnections)
	return &http.Client{Transport: transport}
}

// openStore opens a SQLite store. An empty file name creates a temporary one.
func openStore(t *testing.T, file string) *sqlstore.Container {
	t.Helper()
	if file == "" {
		file = filepath.Join(t.TempDir(), "wa.db")
	}
	const pragmas = "?_pragma=foreign_keys(1)&_pragma=journal_mode(WAL)&_pragma=busy_timeout(5000)&_pragma=synchronous(OFF)"
	db, err := sql.Open("sqlite", "file:"+file+pragmas)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { testwait.CloseDB(t, db) })

	c := sqlstore.NewWithDB(db, "sqlite", nil)
	if err := c.Upgrade(t.Context()); err != nil {
		t.Fatal(err)
	}
	return c
}

// retainingContainer keeps a device after a logout. Otherwise whatsmeow would clear the device while its other goroutines read it, which is
// a data race.
type retainingContainer struct{ store.DeviceContainer }

var errDeviceRetained = errors.New("tests don't delete devices")

func (retainingContainer) DeleteDevice(context.Context, *store.Device) error {
	return errDeviceRetained
}

func (c retainingContainer) PutDevice(ctx context.Context, device *store.Device) error {
	first := !device.Initialized
	err := c.DeviceContainer.PutDevice(ctx, device)
	if first { // the first save has replaced the container
		device.Container = c
	}
	return err
}

// client is a whatsmeow client that records its events.
type client struct {
	*whatsmeow.Client
	t  *testing.T
	mu sync.Mutex // guards the fields below
	// seen holds the events so far. changed is closed and replaced on each new event.
	seen    []any
	changed chan struct{}
}

// newClient returns a client for a stored device, or for a new one if device is nil.
func newClient(t *testing.T, e *Emulator, device *store.Device) *client {
	t.Helper()
	if device == nil {
		device = openStore(t, "").NewDevice()
	}
	return newClientWithHTTP(t, redirect(t, e), device)
}

func newClientWithHTTP(t *testing.T, h *http.Client, device *store.Device) *client {
	t.Helper()
	device.Container = retainingContainer{device.Container}
	c := &client{Client: whatsmeow.NewClient(device, nil), t: t, changed: make(chan struct{})}
	c.SetWebsocketHTTPClient(h)
	c.SetPreLoginHTTPClient(h)
	c.SetMediaHTTPClient(h)
	c.AddEventHandler(func(event any) {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.seen = append(c.seen, event)
		close(c.changed)
		c.changed = make(chan struct{})
	})
	t.Cleanup(c.disconnect)
	return c
}

// disconnect disconnects the client. If the emulator is closing the connection, it first waits for the client to
// notice, because whatsmeow's Disconnect races with that (NoiseSocket.Stop, FrameSocket.Close).
func (c *client) disconnect() {
	c.t.Helper()
	canceled, cancel := context.WithCancel(context.Background())
	cancel()
	testwait.Eventually(c.t, "the client to notice the disconnect", func() bool {
		return c.IsConnected() && !c.closedByServer() || errors.Is(c.SetPassive(canceled, false), whatsmeow.ErrNotConnected)
	})
	c.Disconnect()
}

// closedByServer reports whether the last connection event is one after which the emulator closes the socket.
func (c *client) closedByServer() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, event := range slices.Backward(c.seen) {
		switch event.(type) {
		case *events.Connected:
			return false
		case *events.LoggedOut, *events.StreamReplaced, *events.StreamError, *events.TemporaryBan,
			*events.ClientOutdated, *events.ConnectFailure:
			return true
		}
	}
	return false
}

func (c *client) connect() {
	c.t.Helper()
	if err := c.Connect(); err != nil {
		c.t.Fatal(err)
	}
}

// await returns the first event of type T that matches, and waits for one if necessary. A nil match accepts any.
func await[T any](c *client, match func(T) bool) T {
	c.t.Helper()
	timeout := time.After(testwait.Timeout)
	for {
		c.mu.Lock()
		seen, changed := slices.Clone(c.seen), c.changed
		c.mu.Unlock()
		for _, event := range seen {
			if e, ok := event.(T); ok && (match == nil || match(e)) {
				return e
			}
		}
		select {
		case <-changed:
		case <-timeout:
			var zero T
			kinds := make([]string, len(seen))
			for i, event := range seen {
				kinds[i] = fmt.Sprintf("%T", event)
			}
			c.t.Fatalf("no %T in %v; events: %v; connected: %v", zero, testwait.Timeout, kinds, c.IsConnected())
		}
	}
}

// clearEvents discards the recorded events, so that await waits for new ones.
func (c *client) clearEvents() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.seen = nil
}

// qrImage renders a QR code as the product does.
func qrImage(t *testing.T, code string) string {
	t.Helper()
	drawn, err := qr.Encode(code, qr.M)
	if err != nil {
		t.Fatal(err)
	}
	drawn.Scale = 4
	return "data:image/png;base64," + base64.StdEncoding.EncodeToString(drawn.PNG())
}

// pair links a new client to a phone and waits until it is connected. It scans the text of the QR code, since decoding an image is slow.
func pair(t *testing.T, e *Emulator, number string) *client {
	t.Helper()
	c := newClient(t, e, nil)
	link(t, e, c, number)
	return c
}

func link(t *testing.T, e *Emulator, c *client, number string) {
	t.Helper()
	c.connect()
	code := await[*events.QR](c, nil).Codes[0]
	if _, err := e.Scan(t.Context(), number, code); err != nil {
		t.Fatal(err)
	}
	await[*events.Connected](c, nil)
}

type clientPayload = waWa6.ClientPayload

// nopContainer keeps a copied device from deleting the original's row.
type nopContainer struct{}

func (nopContainer) PutDevice(context.Context, *store.Device) error    { return nil }
func (nopContainer) DeleteDevice(context.Context, *store.Device) error { return nil }

// internals exposes whatsmeow's internals, to send stanzas that only other clients would.
//
//lint:ignore SA1019 they are marked deprecated so that nobody uses them by accident
func internals(c *client) *whatsmeow.DangerousInternalClient { return c.DangerousInternals() }
