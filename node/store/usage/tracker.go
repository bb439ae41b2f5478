package usage

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/account"
	"session-manager/node/lib/lograte"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

const (
	// steps is the number of measurements while an account writes as much as the limit.
	steps = 10
	// firstStep is how many bytes a new owner stores before it measures an account that doesn't send. It exceeds the events of a login,
	// so that a failover doesn't measure every account.
	firstStep = 64 << 10
	// stepPerRow is the minimum number of bytes written between two measurements, per row that the last one has read. It matters for an
	// account with many rows that don't count, such as the hashes of received messages.
	stepPerRow = 10

	// A measurement is reused for longer the more rows it has read, so that polling a large account can't keep the database busy. One
	// that may reject requests is repeated sooner.
	reusePerRow     = 20 * time.Millisecond
	reusePerRowFull = 100 * time.Microsecond
	minReuse        = time.Second
	maxReuse        = time.Hour

	// maxWait is how long after the start of a measurement requests still wait for it.
	maxWait = 250 * time.Millisecond
	// retryDelay is the pause after a measurement or a deletion has failed.
	retryDelay = 5 * time.Second
)

// Tracker knows the usage of the accounts that this node owns or is asked about. It is safe for concurrent use.
type Tracker struct {
	db           *database.Client
	webhooks     Webhooks
	defaultLimit int64         // bytes per account whose plan has no limit; 0 means unlimited
	slot         chan struct{} // capacity 1; held for each statement, so that accounts take turns and together use one connection

	pruned, rejected prometheus.Counter
	failureLog       lograte.Limiter

	ctx     context.Context // ends with Close
	cancel  context.CancelFunc
	updates sync.WaitGroup

	mu        sync.Mutex // guards the fields below, and all entries
	accounts  map[ownership.Cliente]*entry
	lastSweep time.Time
}

// entry is what this node knows about one account.
type entry struct {
	usage   account.Storage
	items   int64 // bytes of unfinished outbox items, without their files
	rows    int64 // the cost of the last measurement
	current bool  // false until the first measurement, and again once this node has acquired the account
	added   int64 // estimated bytes that this node has written since that measurement began
	owner   *Meter
	resets  int // the number of calls to Forget and changes of the limit, each of which voids the measurement in progress

	running chan struct{} // closed when the update in progress ends; nil if there is none
	started time.Time     // when that update began
	retryAt time.Time
}

// NewTracker returns a Tracker that limits each account to limit bytes, unless its plan has another limit. 0 means unlimited. The caller
// must call Close.
func NewTracker(db *database.Client, webhooks Webhooks, limit int64, metrics prometheus.Registerer) *Tracker {
	t := &Tracker{
		db: db, webhooks: webhooks, defaultLimit: limit, slot: make(chan struct{}, 1), accounts: make(map[ownership.Cliente]*entry),
		pruned: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_account_storage_pruned_bytes_total",
			Help: "Bytes of events, sent messages and file references that were deleted early because of --account-storage.",
		}),
		rejected: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "session_manager_account_storage_full_total",
			Help: "Sends and new outbox items that found their account full (--account-storage). Retries and replies still pass.",
		}),
	}
	metrics.MustRegister(t.pruned, t.rejected)
	t.ctx, t.cancel = context.WithCancel(context.Background())
	return t
}

// Close stops the measurements and deletions in progress, and waits for them.
func (t *Tracker) Close() {
	t.mu.Lock()
	t.cancel()
	t.mu.Unlock()
	t.updates.Wait()
}

// Usage returns an account's usage. If the last measurement is old, it starts another and waits briefly for it.
func (t *Tracker) Usage(ctx context.Context, c ownership.Cliente) account.Storage {
	_ = t.refreshLimit(ctx, c) // like a failed measurement, a failure leaves the previous result
	return t.read(ctx, c, true)
}

// check returns account.ErrStorageFull if an account is full.
func (t *Tracker) check(ctx context.Context, c ownership.Cliente, expires bool) error {
	if !t.isLimited(c) || !t.read(ctx, c, expires).Full {
		return nil
	}
	t.rejected.Inc()
	return account.ErrStorageFull
}

// read returns the latest measurement. expires is false if the caller sees the account's writes, so that age alone is no reason to
// measure again.
func (t *Tracker) read(ctx context.Context, c ownership.Cliente, expires bool) account.Storage {
	t.mu.Lock()
	e := t.entryOf(c)
	isStale := !e.current || (expires || e.usage.Full) && time.Since(e.usage.MeasuredAt) >= e.reuse()
	if isStale {
		t.start(c, e)
	}
	// An account that writes faster than it is measured waits too, which keeps it near the limit.
	isFarOver := e.usage.Limit > 0 && !e.usage.Full && e.usage.Used+e.added >= e.usage.Limit+e.step()
	usage, running, deadline := e.usage, e.running, e.started.Add(maxWait)
	t.mu.Unlock()
	if running == nil || !isStale && !isFarOver {
		return usage
	}
	ctx, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	select {
	case <-running:
	case <-ctx.Done():
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return e.usage
}

// Add records that this node has stored about n bytes for an account. It doesn't block.
func (t *Tracker) Add(c ownership.Cliente, n int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	e := t.entryOf(c)
	if e.usage.Limit == 0 {
		return
	}
	if e.added += n; e.added >= e.step() {
		t.start(c, e)
	}
}

// IsEmpty reports whether the Tracker has no measurement, finished or in progress.
func (t *Tracker) IsEmpty() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, e := range t.accounts {
		if e.running != nil || !e.usage.MeasuredAt.IsZero() {
			return false
		}
	}
	return true
}

// Forget discards the measurements of deleted accounts, so that the next account with the same ID doesn't inherit one.
func (t *Tracker) Forget(accounts []ownership.Cliente) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, c := range accounts {
		if e := t.accounts[c]; e != nil { // the entry stays, because the next account may already have an owner
			e.usage, e.current = account.Storage{Limit: e.usage.Limit}, false
			e.items = 0
			e.resets++
		}
	}
}

// step returns after how many written bytes an account is measured again.
func (e *entry) step() int64 {
	if !e.current {
		return min(firstStep, e.usage.Limit/steps)
	}
	return max(e.usage.Limit/steps, e.rows*stepPerRow)
}

// reuse returns for how long the last measurement is valid.
func (e *entry) reuse() time.Duration {
	perRow := reusePerRow
	hasLargeOutbox := e.usage.Limit > 0 && e.items > e.usage.Limit/steps
	if e.usage.Full || hasLargeOutbox {
		perRow = reusePerRowFull
	}
	return min(max(time.Duration(e.rows)*perRow, minReuse), maxReuse)
}

// entryOf returns an account's entry, and creates it if necessary. The caller holds mu.
func (t *Tracker) entryOf(c ownership.Cliente) *entry {
	if e := t.accounts[c]; e != nil {
		return e
	}
	if time.Since(t.lastSweep) > maxReuse {
		t.lastSweep = time.Now()
		maps.DeleteFunc(t.accounts, func(_ ownership.Cliente, e *entry) bool {
			return e.owner == nil && e.running == nil && time.Since(e.usage.MeasuredAt) > maxReuse
		})
	}
	e := &entry{usage: account.Storage{Limit: t.defaultLimit}}
	t.accounts[c] = e
	return e
}

// start updates an account in the background, unless that is in progress or has just failed. The caller holds mu.
func (t *Tracker) start(c ownership.Cliente, e *entry) {
	if e.running != nil || t.ctx.Err() != nil || time.Now().Before(e.retryAt) {
		return
	}
	e.running, e.started = make(chan struct{}), time.Now()
	owner, added, resets := e.owner, e.added, e.resets
	mayPrune := owner != nil && e.usage.Limit > 0
	t.updates.Go(func() {
		if mayPrune {
			owner.saveCursors()
		}
		err := t.update(c, e, owner, added, resets)
		if err != nil && !errors.Is(err, errNoAccount) && t.ctx.Err() == nil && (owner == nil || owner.guard.Check() == nil) {
			t.failureLog.Log(t.db.Logger, slog.LevelWarn, "measuring or pruning an account's storage failed", err, "cliente", c)
		}
		t.mu.Lock()
		defer t.mu.Unlock()
		close(e.running)
		e.running = nil
		switch {
		case errors.Is(err, errNoAccount):
			if e.usage = (account.Storage{Limit: e.usage.Limit}); e.owner == nil {
				delete(t.accounts, c)
			}
		case err != nil:
			e.retryAt = time.Now().Add(retryDelay)
		case e.usage.Limit > 0 && (e.added >= e.step() || e.resets != resets):
			t.start(c, e)
		}
	})
}

// update measures an account, and prunes it if it exceeds the limit and owner isn't nil. added is the part of e.added that the measurement
// includes, and resets is e.resets at its start.
func (t *Tracker) update(c ownership.Cliente, e *entry, owner *Meter, added int64, resets int) error {
	m := &measurement{tracker: t, cliente: int64(c)}
	if err := m.measure(t.ctx); err != nil {
		return err
	}
	usage := account.Storage{Used: m.used, Limit: m.limit, Full: m.limit > 0 && m.kept >= m.limit, MeasuredAt: time.Now()}
	t.mu.Lock()
	if e.resets != resets {
		t.mu.Unlock()
		return nil
	}
	wasFull := e.usage.Full
	e.usage, e.rows, e.current, e.added = usage, m.rows, e.owner == owner, e.added-added
	e.items = m.items
	t.mu.Unlock()
	if usage.Full && !wasFull {
		t.db.Logger.Warn("account is at its storage limit; rejecting its sends", "cliente", c, "bytes", m.kept, "limit", m.limit)
	}

	markErr := m.markFull(t.ctx, usage.Full) // a failure must not prevent pruning
	if owner == nil || m.limit == 0 || m.used <= m.limit {
		return markErr
	}
	freed, err := m.prune(t.ctx, owner.guard, m.used-m.limit+m.limit/steps)
	t.pruned.Add(float64(freed))
	t.mu.Lock()
	defer t.mu.Unlock()
	e.usage.Used = max(e.usage.Used-freed, 0)
	return errors.Join(markErr, err)
}

// inTurn runs one statement when it is the account's turn.
func (t *Tracker) inTurn(ctx context.Context, run func(ctx context.Context) error) error {
	select {
	case t.slot <- struct{}{}:
		defer func() { <-t.slot }()
	case <-ctx.Done():
		return ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, t.db.Timeout)
	defer cancel()
	return run(database.Typed(ctx))
}
