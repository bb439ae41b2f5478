package conn

import (
	"context"
	"log/slog"
	"net/http"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/lib/lograte"
	"session-manager/node/lib/netguard"
	"session-manager/node/lib/tally"
	"session-manager/node/ownership"
	"session-manager/node/sendlimit"
	"session-manager/node/session/internal/metrics"
)

// Node holds what the connections of all accounts of a node share. Its fields don't change once a Conn uses it.
type Node struct {
	HTTP       *http.Client   // HTTP client for accounts without a proxy of their own
	Guard      netguard.Guard // restricts the addresses of tenants' proxies
	Emulator   string         // address of an emulator; "" for the real WhatsApp
	PublicURL  string         // base URL of the API, for links in events
	KeepAlives *KeepAliveSchedule
	Sends      *sendlimit.Limit
	Incoming   *sendlimit.Limit
	Metrics    *metrics.Metrics
	Results    *tally.Tally   // may be nil
	Work       sync.WaitGroup // background goroutines, which the engine waits for when it closes

	CountMessages func(ownership.Cliente, account.MessageCounts, error) // may be nil

	LastDirectSend atomic.Pointer[time.Time] // when a send that is not from an outbox last began; nil if none has

	QueryTimeout, AckTimeout, BlobTimeout TimeoutOverride // replace the constants of the same names in tests

	warnings lograte.Limiter // of whatsmeow's warnings
}

// SettingsStore returns the account's settings from memory.
type SettingsStore interface {
	Settings() account.Settings
}

// Conn is an account's connection to WhatsApp. It lasts as long as the session, across clients and sockets. It is safe for concurrent
// use.
type Conn struct {
	Node       *Node
	Hold       *ownership.Hold
	Sends      *sendlimit.Account
	HTTP       *http.Client // follows the account's proxy setting
	Log        *slog.Logger
	LogLimiter lograte.Limiter // suppresses repeated log lines
	Labels     context.Context // pprof labels for the goroutines that work for the account
	Events     chan any        // events for the session's run loop
	Offline    OfflineQueue
	Unhandled  atomic.Bool // a message was left for WhatsApp to redeliver on the next connection

	settings SettingsStore
	turn     *sendlimit.Turn // of incoming messages
	ctx      context.Context
	cancel   context.CancelCauseFunc
	drained  chan struct{} // closed once the session is stopping and admitted is 0

	queryWatch atomic.Pointer[queryWatch] // of the message in flight, or nil

	mu            sync.Mutex // guards the fields below; no other lock is acquired while it is held
	current       Current
	proxy         string          // the proxy setting when the connection began
	admitted      int             // operations between Admit and Leave
	changed       chan struct{}   // closed by the next SetStatus; nil if there are no waiters
	stopCtx       context.Context // canceled when the session begins to stop; nil until UntilStop needs it
	cancelStopCtx context.CancelFunc
}

// Current is a consistent view of a Conn at one moment.
type Current struct {
	// These fields mirror the session's snapshot. See SetStatus.
	State       account.State
	ConnectedAt time.Time
	Stopped     bool
	Phone, LID  string

	Stopping error             // why the session is ending; nil while it runs
	Client   *whatsmeow.Client // nil if there is none
	ConnCtx  context.Context   // canceled when the latest connection ends
	Own      []types.JID       // the device's phone number and LID; nil before the first login
	Name     string            // the account's name, which only whatsmeow's goroutines may read from the device
}

// New returns a Conn without a client. Its context is canceled when the ownership ends, if not before.
func New(node *Node, hold *ownership.Hold, settings SettingsStore, log *slog.Logger) *Conn {
	c := &Conn{
		Node: node, Hold: hold, HTTP: &http.Client{Transport: &proxyTransport{node: node, account: settings}},
		Log: log.With("cliente", hold.Cliente()), Labels: accountLabels(hold.Cliente().String()), Events: make(chan any, 16),
		settings: settings, drained: make(chan struct{}), Sends: node.Sends.Account(int64(hold.Cliente())),
		turn: node.Incoming.Turn(int64(hold.Cliente())),
	}
	c.ctx, c.cancel = context.WithCancelCause(hold.Context())
	c.current.ConnCtx = c.ctx
	return c
}

// Context returns the session's context, under which all connections and writes run.
func (c *Conn) Context() context.Context { return c.ctx }

// Cancel ends the session's context.
func (c *Conn) Cancel(cause error) { c.cancel(cause) }

// Settings returns the account's settings.
func (c *Conn) Settings() account.Settings { return c.settings.Settings() }

// Current returns the state, the client and the connection as they are now.
func (c *Conn) Current() Current {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.current
}

// SetStatus records a change of the session's snapshot. The caller must still hold the lock under which it made the change, so that no
// goroutine sees the session leave READY and is admitted afterwards.
func (c *Conn) SetStatus(snapshot account.Snapshot) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.current.State, c.current.ConnectedAt, c.current.Stopped = snapshot.State, snapshot.ConnectedAt, snapshot.Stopped
	c.current.Phone, c.current.LID = snapshot.Phone, snapshot.LID
	if c.changed != nil {
		close(c.changed)
		c.changed = nil
	}
}

// BeginConnection records the context of a new connection, and the proxy that it will use.
func (c *Conn) BeginConnection(connCtx context.Context) {
	c.Unhandled.Store(false)
	proxy := c.Settings().Proxy
	c.mu.Lock()
	defer c.mu.Unlock()
	c.current.ConnCtx, c.proxy = connCtx, proxy
}

// ProxyChanged reports whether the proxy setting has changed since the connection began.
func (c *Conn) ProxyChanged() bool {
	proxy := c.Settings().Proxy
	c.mu.Lock()
	defer c.mu.Unlock()
	return proxy != c.proxy
}

// SameConnection reports whether the client has been READY on one connection since the given time.
func (c *Conn) SameConnection(client *whatsmeow.Client, since time.Time) bool {
	current := c.Current()
	return current.State == account.Ready && !current.ConnectedAt.After(since) && client.IsConnected()
}

// WaitReady waits until the session is READY again. It gives up when ctx or the session ends and, unless persist is set, as soon as the
// session is known not to be READY.
func (c *Conn) WaitReady(ctx context.Context, persist bool) bool {
	c.Sends.Pause()

	for {
		c.mu.Lock()
		if c.changed == nil {
			c.changed = make(chan struct{})
		}
		current, changed := c.current, c.changed
		c.mu.Unlock()
		ready := current.State == account.Ready
		if current.Stopping != nil || current.Stopped || !ready && !persist {
			return false
		}
		if ready && current.Client.IsConnected() {
			return true
		}
		select {
		case <-changed:
		case <-time.After(100 * time.Millisecond): // the state may lag behind the socket
		case <-ctx.Done():
			return false
		case <-c.ctx.Done():
			return false
		}
	}
}

// AccountLabel is the pprof label that identifies a goroutine's account in profiles and crash reports. Package crash
// reads it.
const AccountLabel = "cliente"

// accountLabels returns a context with the pprof labels of an account. whatsmeow's goroutines inherit them from the
// goroutine that connects or sends, so if one of them panics, the crash report names the account.
func accountLabels(cliente string) context.Context {
	return pprof.WithLabels(context.Background(), pprof.Labels(AccountLabel, cliente))
}
