package webhook

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/lograte"
	"session-manager/node/ownership"
)

// Bridge makes the calls to Chatwoot. chatwoot.Bridge documents the methods.
type Bridge interface {
	Deliver(ctx context.Context, hold *ownership.Hold, w *account.Webhook, e *account.Event, tries int) error
	Check(ctx context.Context, w *account.Webhook) error
	Connect(ctx context.Context, w, old *account.Webhook) error
}

// Config holds the dependencies and settings of a Dispatcher.
type Config struct {
	Node       string // the node's name in the results of calls; "" if it runs alone
	Deliveries DeliveryStore
	BotPauses  BotPauses
	Messages   Messages
	Bridge     Bridge
	Files      Files
	Suspended  func() bool // reports whether test calls are forbidden too; may be nil
	Registry   *Registry
	Transport  http.RoundTripper // usually from NewTransport, with half of MaxConns
	MaxConns   int               // limit of open connections: half for calls, half idle; 0: 1024
	Timing     Timing
	Metrics    prometheus.Registerer
	Log        *slog.Logger
}

// Dispatcher delivers the events of all accounts that this node owns.
type Dispatcher struct {
	node       string
	deliveries DeliveryStore
	botPauses  BotPauses
	messages   Messages
	bridge     Bridge
	files      Files
	suspended  func() bool
	registry   *Registry
	transport  http.RoundTripper
	timing     Timing
	metrics    *metrics
	log        *slog.Logger
	throttle   lograte.Limiter

	maxCalls     int             // concurrent calls per webhook and per URL: an eighth of the total, in case the endpoint hangs
	ctx          context.Context // parent of all calls
	cancel       context.CancelFunc
	workers      sync.WaitGroup // running workers
	staleCursors chan struct{}  // capacity 1: signals that cursors may have to be read
	pools        pools

	mu           sync.Mutex // guards the fields below, and all queues, lanes and endpoints
	closed       bool
	queues       map[*AccountQueue]struct{}
	endpoints    map[laneKey]*endpoint           // only those with waiting events or a pause
	failing      map[string]failure              // the stored failure state, by webhook ID
	latestHealth map[string]failure              // the state to store, while a worker is storing one
	urlPools     map[urlKey]*urlPool             // only those that a worker uses
	gone         map[ownership.Cliente]int       // the numbers of disabled webhooks, which are used for accounts that hooks lacks
	held         map[string]account.HeldAccounts // by the ID of a webhook for all accounts
	hooks        hookIndex
	version      int // counts changes of hooks
	unsaved      unsavedState
}

// New returns a Dispatcher. Call Run to start delivery.
func New(cfg Config) *Dispatcher {
	conns := cmp.Or(cfg.MaxConns, 1024)
	calls := max(conns/2, 1)
	d := &Dispatcher{
		deliveries: cfg.Deliveries, registry: cfg.Registry, transport: cfg.Transport, timing: cfg.Timing.withDefaults(), log: cfg.Log,
		maxCalls: max(calls/8, 1), staleCursors: make(chan struct{}, 1), pools: newPools(calls),
		queues: make(map[*AccountQueue]struct{}), endpoints: make(map[laneKey]*endpoint), failing: make(map[string]failure),
		urlPools: make(map[urlKey]*urlPool), hooks: newHookIndex(), unsaved: newUnsavedState(), botPauses: cfg.BotPauses,
		node: cfg.Node, messages: cfg.Messages, held: make(map[string]account.HeldAccounts),
		bridge: cfg.Bridge, files: cfg.Files, suspended: cfg.Suspended, latestHealth: make(map[string]failure),
	}
	d.ctx, d.cancel = context.WithCancel(context.Background())
	d.metrics = newMetrics(cfg.Metrics, d)
	return d
}

// Run delivers events until ctx ends. It returns when no call is in flight.
func (d *Dispatcher) Run(ctx context.Context) {
	var loops sync.WaitGroup
	loops.Go(func() { d.registry.watch(ctx, d) })
	loops.Go(func() { d.readCursors(ctx) })
	loops.Go(func() { d.writeLoop(ctx) })
	loops.Go(func() { d.watchGone(ctx) })
	<-ctx.Done()
	d.mu.Lock()
	d.closed = true
	for _, e := range d.endpoints {
		e.stop()
	}
	d.mu.Unlock()
	d.cancel()
	d.workers.Wait()
	loops.Wait()
	// This waits for running drains, and leaves no slot for later ones. It can't fail without a deadline.
	_ = d.pools.drains.Acquire(context.Background(), fair.Holder{}, maxDrains)
	if t, ok := d.transport.(*http.Transport); ok {
		t.CloseIdleConnections()
	}
}

// spawn runs f in the background and reports whether it started. It returns false once the dispatcher has stopped. Run
// waits for f.
func (d *Dispatcher) spawn(f func(context.Context)) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	if !d.closed {
		d.workers.Go(func() { f(d.ctx) })
	}
	return !d.closed
}

// Own returns the queue for an account that this node has acquired. Delivery starts with Attach and ends with Finish or
// with the hold.
func (d *Dispatcher) Own(hold *ownership.Hold) *AccountQueue {
	return &AccountQueue{dispatcher: d, hold: hold}
}

// Idle is like Own, but its queue has already ended, and must not be attached. The account's events wait in the log.
func (d *Dispatcher) Idle(hold *ownership.Hold) *AccountQueue {
	return &AccountQueue{dispatcher: d, hold: hold, done: true}
}

// endpointFor returns the endpoint for a lane of a webhook and creates it if needed. The caller must hold mu.
func (d *Dispatcher) endpointFor(k laneKey) *endpoint {
	e := d.endpoints[k]
	if e == nil {
		e = &endpoint{laneKey: k, dispatcher: d, limit: max(d.maxCalls/8, 1)}
		if k.kind == liveKind {
			e.limit = d.maxCalls
		}
		d.endpoints[k] = e
	}
	return e
}

// lag returns the age of the oldest undelivered event, as far as it is known, or 0 if there is none.
func (d *Dispatcher) lag() time.Duration {
	now := time.Now()
	d.mu.Lock()
	defer d.mu.Unlock()
	var oldest time.Duration
	for q := range d.queues {
		for _, l := range q.lanes {
			if l.isHeld() { // like a paused webhook, it isn't late
				continue
			}
			switch content := l.content.(type) {
			case *logLane:
				if !content.oldest.IsZero() {
					oldest = max(oldest, now.Sub(content.oldest))
				}
			case *deliveryLane:
				for _, pending := range content.all {
					isQuietTime := pending.Tries == 0 && pending.due.After(now)
					if pending.blamed.IsZero() && !isQuietTime { // it waits for the endpoint
						oldest = max(oldest, now.Sub(pending.firstFailure()))
					}
				}
			}
		}
	}
	return oldest
}

// isLost reports whether another process may already own the account.
func isLost(cause error) bool {
	return errors.Is(cause, ownership.ErrFenced) || errors.Is(cause, ownership.ErrLeaseLost) || errors.Is(cause, ownership.ErrNotOwner)
}
