package outbox

import (
	"context"
	"log/slog"
	"maps"
	"math"
	"runtime"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/time/rate"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/lograte"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
)

const (
	// pollInterval is how often a node looks for due outboxes. It is the longest delay of an item that is due on acceptance. Each poll also
	// finds what becomes due before the next one, so a scheduled item is sent on time.
	pollInterval = 500 * time.Millisecond
	// pollTimeout limits one poll.
	pollTimeout = 5 * time.Second
	// StuckAfter is how long an outbox must be overdue to count as stuck. A failover or a reconnection takes far less.
	StuckAfter = 5 * time.Minute
	// stuckPollInterval is how often a poll also reads the stuck outboxes. A large cluster has many, and they stay stuck for hours. It is
	// the longest delay when the account of such an outbox comes back online.
	stuckPollInterval = 5 * time.Second

	// maxTurns limits the accounts that work on their outbox at a time. If WhatsApp takes 200 ms, it allows 300 messages per second.
	maxTurns = 64
	// maxFileTurns limits the accounts that are sending a file, which can take minutes. They don't count toward maxTurns meanwhile.
	maxFileTurns = 64
	// maxFileMemory limits the bytes of the uploaded files that are being sent.
	maxFileMemory = 4 * account.MaxOutboxFile
	// yieldRate is how many items a node sends per second and CPU while it also serves direct sends. A first message to a person takes
	// several milliseconds of CPU, so this leaves most of it to the callers who are waiting.
	yieldRate = 25
	// yieldWindow is how long yieldRate applies after a direct send.
	yieldWindow = 2 * time.Second
)

// Store finds the outboxes that have work.
type Store interface {
	// Due returns the outboxes of all accounts that need their owner within the given time, the most overdue first. It leaves out those
	// that are overdue by more than maxOverdue.
	Due(ctx context.Context, within, maxOverdue time.Duration) ([]account.DueOutbox, error)
}

// Config holds the dependencies of a Scheduler.
type Config struct {
	Store Store
	// Describe returns what the API would report for the error of a send. ok is false if the error means that the ownership has ended.
	Describe func(err error) (f account.SendFailure, ok bool)
	// IsRevoked reports whether the API key that created an item has been revoked, or may no longer send for the account.
	IsRevoked func(ctx context.Context, key string, c ownership.Cliente) (bool, error)
	// IsWithdrawn reports whether the help desk that created an item no longer wants it sent.
	IsWithdrawn func(ctx context.Context, hold *ownership.Hold, item string) (bool, error)
	// TenantOf returns the name of the API key that created an item, or "" if that key has no share of its own.
	TenantOf func(key string) string
	// ParseChat returns the JIDs that a phone number or JID may mean.
	ParseChat func(text string) (address.Chat, error)
	// LastDirectSend returns when this node last began to send a message for a waiting caller.
	LastDirectSend func() time.Time
	Metrics        prometheus.Registerer
	Log            *slog.Logger
}

// Scheduler works on the outboxes of the accounts that this node owns.
type Scheduler struct {
	cfg        Config
	metrics    *metrics
	logLimiter lograte.Limiter
	turns      *fair.Pool
	fileTurns  *fair.Pool
	fileMemory *fair.Pool
	yield      *rate.Limiter
	workers    sync.WaitGroup // one goroutine for each account that is due

	nextStuckPoll time.Time // only Run uses it

	mu       sync.Mutex // guards the fields below
	accounts map[ownership.Cliente]*Account
	nudged   map[*Account]struct{} // accounts whose held items may be free to go
}

// New returns a Scheduler, which does nothing until Run is called.
func New(cfg Config) *Scheduler {
	return &Scheduler{
		cfg: cfg, metrics: newMetrics(cfg.Metrics),
		turns: fair.NewPool(maxTurns), fileTurns: fair.NewPool(maxFileTurns), fileMemory: fair.NewPool(maxFileMemory),
		yield:    rate.NewLimiter(rate.Limit(yieldRate*runtime.GOMAXPROCS(0)), 1),
		accounts: make(map[ownership.Cliente]*Account), nudged: make(map[*Account]struct{}),
	}
}

// Run sends due items until ctx ends, and returns when no turn is in progress.
func (s *Scheduler) Run(ctx context.Context) {
	defer s.workers.Wait()
	timer := time.NewTimer(0)
	defer timer.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-timer.C:
		}
		s.poll(ctx)
		timer.Reset(tick.Second().Within(pollInterval))
	}
}

// poll starts a worker for each of this node's accounts that is due. An outbox stays due until a turn has ended, so the next poll makes
// up for a worker that was about to stop, or that failed.
//
// The query returns other nodes' outboxes too, because looking up their owners would cost the database more than returning them.
func (s *Scheduler) poll(ctx context.Context) {
	now, maxOverdue := time.Now(), StuckAfter
	withStuck := !now.Before(s.nextStuckPoll)
	if withStuck {
		maxOverdue = math.MaxInt64
	} else if !s.hasAccounts() {
		return
	}
	queryCtx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	due, err := s.cfg.Store.Due(queryCtx, pollInterval, maxOverdue)
	if err != nil {
		if ctx.Err() == nil {
			s.logLimiter.Log(s.cfg.Log, slog.LevelWarn, "looking for due outbox items failed; retrying", err)
		}
		return
	}
	stuck := 0
	for _, d := range due {
		if d.Wait <= -StuckAfter && !d.IsSuspended {
			stuck++
		}
		if a := s.account(d.Cliente); a != nil && !a.isParked(d.Version) {
			s.start(ctx, a, d.Wait)
		}
	}
	if withStuck {
		s.nextStuckPoll = now.Add(stuckPollInterval)
		s.metrics.stuck.Set(float64(stuck))
	}
	for a := range s.takeNudged() {
		if !s.start(ctx, a, 0) {
			s.nudge(a)
		}
	}
}

// start runs the account's turns on a new goroutine, the first one after wait. It returns false if they are running already.
func (s *Scheduler) start(ctx context.Context, a *Account, wait time.Duration) bool {
	if !a.working.CompareAndSwap(false, true) {
		return false
	}
	s.workers.Go(func() {
		defer a.working.Store(false)
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		defer context.AfterFunc(a.hold.Context(), cancel)()
		if err := a.work(ctx, wait); err != nil && ctx.Err() == nil && a.hold.Context().Err() == nil {
			s.logLimiter.Log(s.cfg.Log, slog.LevelWarn, "working on an outbox failed; retrying", err, "cliente", a.hold.Cliente())
		}
	})
	return true
}

// yieldToDirectSends delays an item if callers are using the node.
func (s *Scheduler) yieldToDirectSends(ctx context.Context) error {
	if time.Since(s.cfg.LastDirectSend()) >= yieldWindow {
		return nil
	}
	return s.yield.Wait(ctx)
}

func (s *Scheduler) hasAccounts() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.accounts) > 0
}

func (s *Scheduler) account(c ownership.Cliente) *Account {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.accounts[c]
}

// add makes polls find an account until its ownership ends.
func (s *Scheduler) add(a *Account) {
	c := a.hold.Cliente()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.accounts[c] = a
	context.AfterFunc(a.hold.Context(), func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		if s.accounts[c] == a { // otherwise the entry belongs to a newer ownership
			delete(s.accounts, c)
		}
	})
}

// nudge gives the account a turn at the next poll, even if its outbox isn't due.
func (s *Scheduler) nudge(a *Account) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.nudged[a] = struct{}{}
}

// takeNudged returns the nudged accounts that this node owns, and forgets all.
func (s *Scheduler) takeNudged() map[*Account]struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	nudged := s.nudged
	s.nudged = make(map[*Account]struct{})
	maps.DeleteFunc(nudged, func(a *Account, _ struct{}) bool { return s.accounts[a.hold.Cliente()] != a })
	return nudged
}
