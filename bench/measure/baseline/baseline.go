package baseline

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"runtime"
	"strings"
	"sync"
	"sync/atomic"

	"go.mau.fi/libsignal/logger"
	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"
	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/control"
	"session-manager/bench/emulator/server"
)

// Pool is a set of whatsmeow clients in one process.
type Pool struct {
	container *sqlstore.Container
	phones    *control.Client
	http      *http.Client // shared by all clients
	received  atomic.Int64 // number of messages received

	mu       sync.Mutex          // guards accounts
	accounts map[string]*account // by number
}

// account is one whatsmeow client.
type account struct {
	client   *whatsmeow.Client
	codes    chan string   // the first code of a QR event
	loggedIn chan struct{} // closed at the first Connected event
	once     sync.Once     // closes loggedIn
}

// Open opens the store and points whatsmeow at the emulator whose control API is at emulatorURL. This sets whatsmeow's
// root key, which is a global variable.
func Open(ctx context.Context, store, emulatorURL string) (*Pool, error) {
	var silent logger.Loggable = discardLogger{}
	logger.Setup(&silent)
	p := &Pool{phones: control.Dial(emulatorURL), accounts: make(map[string]*account)}
	about, err := p.phones.About(ctx)
	if err != nil {
		return nil, err
	}
	endpoint, err1 := url.Parse(about.Endpoint)
	key, err2 := hex.DecodeString(about.RootKey)
	if err := errors.Join(err1, err2); err != nil || len(key) != 32 {
		return nil, fmt.Errorf("invalid emulator description %+v: %w", about, err)
	}
	whatsmeow.WACertPubKey = [32]byte(key)
	p.http = &http.Client{Transport: &http.Transport{DialTLSContext: func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, endpoint.Host) // the emulator uses neither TLS nor compression
	}}}
	db, dialect, err := OpenDB(store)
	if err != nil {
		return nil, err
	}
	p.container = sqlstore.NewWithDB(db, dialect, nil)
	if err := p.container.Upgrade(ctx); err != nil {
		return nil, errors.Join(err, db.Close())
	}
	return p, nil
}

// Close disconnects all clients and closes the store.
func (p *Pool) Close() error {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, a := range p.accounts {
		a.client.Disconnect()
	}
	p.http.CloseIdleConnections()
	p.phones.Close()
	return p.container.Close()
}

func (p *Pool) newAccount(device *store.Device) *account {
	a := &account{client: whatsmeow.NewClient(device, nil), codes: make(chan string, 1), loggedIn: make(chan struct{})}
	a.client.SetWebsocketHTTPClient(p.http)
	a.client.SetPreLoginHTTPClient(p.http)
	a.client.SetMediaHTTPClient(p.http)
	a.client.AddEventHandler(func(event any) {
		switch e := event.(type) {
		case *events.QR:
			select {
			case a.codes <- e.Codes[0]:
			default: // the previous code is still unread
			}
		case *events.Connected:
			a.once.Do(func() { close(a.loggedIn) })
		case *events.Message:
			p.received.Add(1)
			if strings.HasPrefix(e.Message.GetConversation(), Question) {
				a.reply(e)
			}
		}
	})
	return a
}

func (p *Pool) add(number string, a *account) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.accounts[number] = a
}

func (p *Pool) account(number string) (*account, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if a, ok := p.accounts[number]; ok {
		return a, nil
	}
	return nil, fmt.Errorf("account %s not found", number)
}

// waitConnected waits for the login to complete.
func (a *account) waitConnected(ctx context.Context) error {
	select {
	case <-a.loggedIn:
		return nil
	case <-ctx.Done():
		return fmt.Errorf("%s is not connected: %w", a.client.Store.GetJID(), context.Cause(ctx))
	}
}

// Connect logs in the stored devices of the given numbers, or all devices if there are no numbers, and waits for them.
// It skips those that are already connected.
func (p *Pool) Connect(ctx context.Context, numbers []string, concurrency int) error {
	devices, err := p.storedDevices(ctx, numbers)
	if err != nil {
		return err
	}
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(max(1, concurrency))
	for _, device := range devices {
		if _, err := p.account(device.ID.User); err == nil {
			continue
		}
		g.Go(func() error {
			a := p.newAccount(device)
			p.add(device.ID.User, a)
			if err := a.client.Connect(); err != nil {
				return fmt.Errorf("connect %s: %w", device.ID, err)
			}
			return a.waitConnected(ctx)
		})
	}
	return g.Wait()
}

func (p *Pool) storedDevices(ctx context.Context, numbers []string) (devices []*store.Device, err error) {
	if len(numbers) == 0 {
		return p.container.GetAllDevices(ctx)
	}
	for _, number := range numbers {
		d, err := p.container.GetDevice(ctx, types.JID{User: number, Device: 1, Server: types.DefaultUserServer})
		if err == nil && d == nil {
			err = errors.New("not found in the database")
		}
		if err != nil {
			return nil, fmt.Errorf("load device for %s: %w", number, err)
		}
		devices = append(devices, d)
	}
	return devices, nil
}

// Pair links a new device to each number's phone by QR code, and waits until all are connected.
func (p *Pool) Pair(ctx context.Context, numbers []string, concurrency int) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(max(1, concurrency))
	for _, number := range numbers {
		g.Go(func() error {
			if err := p.pair(ctx, number); err != nil {
				return fmt.Errorf("pair %s: %w", number, err)
			}
			return nil
		})
	}
	return g.Wait()
}

func (p *Pool) pair(ctx context.Context, number string) error {
	if _, err := p.phones.AddPhone(ctx, number, "Account "+number); err != nil && !errors.Is(err, server.ErrConflict) {
		return err
	}
	a := p.newAccount(p.container.NewDevice())
	p.add(number, a)
	if err := a.client.Connect(); err != nil {
		return err
	}
	select {
	case code := <-a.codes:
		if _, err := p.phones.Scan(ctx, number, code); err != nil {
			return err
		}
	case <-ctx.Done():
		return fmt.Errorf("no QR code: %w", context.Cause(ctx))
	}
	return a.waitConnected(ctx) // whatsmeow logs in automatically after pairing
}

// Report describes the state of the process.
type Report struct {
	Accounts   int   `json:"accounts"`
	Connected  int   `json:"connected"`
	Received   int64 `json:"received"` // messages received since the start
	Goroutines int   `json:"goroutines"`
}

// Report returns the current state of the process.
func (p *Pool) Report() Report {
	p.mu.Lock()
	defer p.mu.Unlock()
	r := Report{Accounts: len(p.accounts), Received: p.received.Load(), Goroutines: runtime.NumGoroutine()}
	for _, a := range p.accounts {
		if a.client.IsConnected() {
			r.Connected++
		}
	}
	return r
}

// discardLogger drops libsignal's log lines, which would otherwise go to standard output.
type discardLogger struct{}

func (discardLogger) Debug(string, string)   {}
func (discardLogger) Info(string, string)    {}
func (discardLogger) Warning(string, string) {}
func (discardLogger) Error(string, string)   {}
func (discardLogger) Configure(string)       {}
