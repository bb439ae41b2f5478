package activity

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
)

// checkTimeout limits the statement that reads a failover's accounts.
const checkTimeout = 5 * time.Second

// Config holds the dependencies of a Recorder.
type Config struct {
	Incarnation string
	Timing      ownership.Timing
	Etcd        *etcd.Client
	View        *etcd.View
	Exits       interface {
		Changed() <-chan struct{}
		Ended() []string
	}
	Accounts func(context.Context, []ownership.Cliente) ([]account.Record, error) // reads them with one statement
	MayShare func() bool                                                          // whether this node may write its list to etcd
}

// Recorder keeps a node's history.
type Recorder struct {
	cfg    Config
	shared int // history.changes at the last write to etcd; used only by share

	mu      sync.Mutex // guards history; taken before the view's lock
	history *history
}

// NewRecorder starts observing the view. Call it before the node joins.
func NewRecorder(cfg Config) *Recorder {
	r := &Recorder{cfg: cfg}
	r.locked(func() {
		cfg.View.Observe(func(events []etcd.Event) {
			r.locked(func() { r.history.observe(events, time.Now()) })
		})
		r.history = newHistory(cfg.Incarnation, cfg.Timing, cfg.View.Members(), time.Now())
	})
	return r
}

func (r *Recorder) locked(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

// List returns the recent entries, newest first. It does no I/O.
func (r *Recorder) List() []Entry {
	var shared []Entry
	if json.Unmarshal([]byte(r.cfg.View.Activity()), &shared) != nil {
		shared = nil // no node has written a list yet
	}

	r.mu.Lock()
	defer r.mu.Unlock()
	return r.history.list(shared)
}

// Run follows failovers and shares the list until ctx ends. What fails is retried without a log line, because other components report an
// outage of etcd or the database.
func (r *Recorder) Run(ctx context.Context) {
	var timekeeper sync.WaitGroup
	defer timekeeper.Wait()
	timekeeper.Go(func() { r.keepTime(ctx) })

	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(tick.Second().Within(time.Second)):
			r.checkFailovers(ctx)
			r.share(ctx)
		}
	}
}

// keepTime notes when processes exit and when the view is current. It has its own goroutine, so that a slow database can't shift those.
func (r *Recorder) keepTime(ctx context.Context) {
	exited := r.cfg.Exits.Changed()
	for {
		select {
		case <-ctx.Done():
			return
		case <-exited:
			exited = r.cfg.Exits.Changed()
			ended := r.cfg.Exits.Ended()
			r.locked(func() { r.history.setExits(ended, time.Now()) })
		case <-time.After(tick.Second().Within(r.cfg.Timing.Renew)):
			r.locked(func() { r.history.confirm(time.Now().Add(-r.cfg.View.Age())) })
		}
	}
}

func (r *Recorder) checkFailovers(ctx context.Context) {
	var due []*failover
	r.locked(func() { due = r.history.due(time.Now()) })

	for _, f := range due {
		ctx, cancel := context.WithTimeout(ctx, checkTimeout)
		records, err := r.cfg.Accounts(ctx, f.away) // only this goroutine changes away
		cancel()
		if err == nil {
			r.locked(func() { r.history.check(f, records, r.ownerOf) })
		}
	}
}

func (r *Recorder) ownerOf(c ownership.Cliente) string {
	owner, _ := r.cfg.View.Owner(c)
	return owner.Process.Incarnation
}

// share writes a changed list to etcd, if this node is the oldest.
func (r *Recorder) share(ctx context.Context) {
	var changes int
	var isOldest bool
	r.locked(func() {
		changes = r.history.changes
		isOldest = r.history.isOldest()
	})
	if changes == r.shared || !r.cfg.MayShare() || !r.cfg.View.Synced() || !isOldest {
		return
	}

	list, err := json.Marshal(r.List())
	if err == nil && r.cfg.Etcd.PutActivity(ctx, string(list)) == nil {
		r.shared = changes
	}
}
