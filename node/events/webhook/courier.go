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

	"session-manager/node/lib/lograte"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
)

// maxReads limits how many backlogs read the log at once, so that a large one leaves the store responsive for sessions.
const maxReads = 4

// Config holds the dependencies and settings of a Courier.
type Config struct {
	Ledger    Ledger
	Registry  *Registry
	Transport http.RoundTripper // nil: HTTP connections that Gate allows
	Gate      netguard.Gate
	Files     int // limit of open connections: half for calls, half idle; 0: 1024
	Timing    Timing
	Metrics   prometheus.Registerer
	Log       *slog.Logger
}

// Courier delivers the events of all accounts that this node owns.
type Courier struct {
	ledger    Ledger
	registry  *Registry
	transport http.RoundTripper
	timing    Timing
	metrics   *metrics
	log       *slog.Logger
	throttle  lograte.Lines

	maxCalls     int             // concurrent calls per webhook and per URL: an eighth of all, in case it hangs
	ctx          context.Context // parent of all calls
	cancel       context.CancelFunc
	workers      sync.WaitGroup // running workers
	slots        chan struct{}  // one per running worker
	readSlots    chan struct{}  // one per running read of the log
	drains       chan struct{}  // one per response body that is being read
	staleCursors chan struct{}  // capacity 1: signals that cursors may have to be read

	mu        sync.Mutex // guards the fields below, and all posts, backlogs and endpoints
	closed    bool
	posts     map[*Post]struct{}
	endpoints map[key]*endpoint  // only those with waiting events or a pause
	failing   map[string]failure // as stored, by ID of the webhook
	hooks     *hooks
	version   int // counts changes of hooks
	queued    int // bytes of events queued in memory
	unsaved   unsaved
}

// New returns a courier. It delivers while Run runs.
func New(cfg Config) *Courier {
	files := cmp.Or(cfg.Files, 1024)
	calls := max(files/2, 1)
	c := &Courier{
		ledger: cfg.Ledger, registry: cfg.Registry, transport: cfg.Transport, timing: cfg.Timing.complete(), log: cfg.Log,
		slots: make(chan struct{}, calls), readSlots: make(chan struct{}, maxReads), staleCursors: make(chan struct{}, 1),
		posts: make(map[*Post]struct{}), endpoints: make(map[key]*endpoint), hooks: new(hooks), unsaved: newUnsaved(),
		failing:  make(map[string]failure),
		maxCalls: max(calls/8, 1), drains: make(chan struct{}, maxDrains),
	}
	if c.transport == nil {
		c.transport = transport(cfg.Gate, files-calls)
	}
	c.ctx, c.cancel = context.WithCancel(context.Background())
	c.metrics = newMetrics(cfg.Metrics, c)
	return c
}

// Run delivers events until ctx ends. It returns when no call is in flight.
func (c *Courier) Run(ctx context.Context) {
	var loops sync.WaitGroup
	loops.Go(func() { c.registry.follow(ctx, c.setWebhooks) })
	loops.Go(func() { c.readCursors(ctx) })
	loops.Go(func() { c.write(ctx) })
	<-ctx.Done()
	c.mu.Lock()
	c.closed = true
	for _, e := range c.endpoints {
		e.stop()
	}
	c.mu.Unlock()
	c.cancel()
	c.workers.Wait()
	loops.Wait()
	for range maxDrains { // later answers find no slot
		c.drains <- struct{}{}
	}
	if t, ok := c.transport.(*http.Transport); ok {
		t.CloseIdleConnections()
	}
}

// goOn runs f in the background, and reports whether it could: not after the courier has stopped. Run waits for f.
func (c *Courier) goOn(f func(context.Context)) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.closed {
		c.workers.Go(func() { f(c.ctx) })
	}
	return !c.closed
}

// Own returns the Post for an account that this node has acquired. Delivery starts with Attach and ends with Finish or with the
// hold.
func (c *Courier) Own(hold *ownership.Hold) *Post { return &Post{courier: c, hold: hold} }

// endpointOf returns the endpoint for a lane of a webhook and creates it if needed. Holds mu.
func (c *Courier) endpointOf(k key) *endpoint {
	e := c.endpoints[k]
	if e == nil {
		e = &endpoint{key: k, courier: c, limit: max(c.maxCalls/8, 1)}
		if k.lane == transient {
			e.limit = c.maxCalls
		}
		c.endpoints[k] = e
	}
	return e
}

// oldest returns the age of the oldest undelivered event, as far as it is known, or 0 if none waits.
func (c *Courier) oldest() time.Duration {
	now := time.Now()
	c.mu.Lock()
	defer c.mu.Unlock()
	var oldest time.Duration
	for p := range c.posts {
		for _, l := range p.backlogs {
			if !l.oldest.IsZero() {
				oldest = max(oldest, now.Sub(l.oldest))
			}
			for _, m := range l.deferred {
				if m.blamed.IsZero() { // the event waits for the endpoint
					oldest = max(oldest, now.Sub(m.firstFailure()))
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
