package retention

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/etcd"
)

// Config holds a Policy's dependencies.
type Config struct {
	Self    etcd.Member                                         // this node's name and flags
	Members func(context.Context) ([]etcd.Member, error)        // must not be cached; nil without an etcd server
	Known   func(context.Context) ([]account.NodeRecord, error) // the nodes that have joined and haven't shut down
	Store   interface {
		Retention(ctx context.Context, fallback time.Duration) (time.Duration, error)
		ReplaceRetention(ctx context.Context, old, retention time.Duration) error
	}
	Log *slog.Logger
}

// Periods holds the retentions that are in force. 0 means forever.
type Periods struct{ Events, Keys time.Duration }

// Policy follows the retentions that are in force.
//
// The database remembers that of events, because the API reports it and its flag is optional. That of idempotency keys only matters to
// the cleanup, so each process starts with forever, and shortens it by the same rule.
type Policy struct {
	cfg     Config
	started time.Time
	turn    chan struct{}         // full during Refresh, so that an older read can't replace a newer one
	state   atomic.Pointer[state] // nil until a Refresh has succeeded
}

type state struct{ events, keys standing }

// standing is a decision, and since when it has been the same.
type standing struct {
	decision
	since time.Time
}

// NewPolicy returns a Policy that has yet to be refreshed.
func NewPolicy(c Config) *Policy {
	return &Policy{cfg: c, started: time.Now(), turn: make(chan struct{}, 1)}
}

// Events returns the retention of events as of the last Refresh. 0 means forever.
func (p *Policy) Events() time.Duration { return p.current().events.value }

// current returns the result of the last Refresh. Before the first one, or if p is nil, everything is kept.
func (p *Policy) current() state {
	if p == nil || p.state.Load() == nil {
		return state{}
	}
	return *p.state.Load()
}

// Refresh reads etcd and the database, and returns the retentions that are in force now. After an error, nothing may be deleted.
func (p *Policy) Refresh(ctx context.Context) (Periods, error) {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return Periods{}, ctx.Err()
	}

	last := p.state.Load()
	next, err := p.evaluate(ctx, last)
	if err != nil {
		if last != nil { // a node with a longer retention may come and go unseen
			p.state.Store(&state{last.events.interrupted(), last.keys.interrupted()})
		}
		return Periods{}, fmt.Errorf("determine the retention: %w", err)
	}

	p.state.Store(&next)
	if last == nil || next.events.differsFrom(last.events) {
		p.cfg.Log.Info("keeping events", p.logFields(EventsFlag, next.events)...)
	}
	if last == nil || next.keys.differsFrom(last.keys) {
		p.cfg.Log.Info("keeping idempotency keys", p.logFields(KeysFlag, next.keys)...)
	}
	return Periods{Events: next.events.value, Keys: next.keys.value}, nil
}

// evaluate returns the state that follows last, and stores its retention of events.
func (p *Policy) evaluate(ctx context.Context, last *state) (next state, err error) {
	now := time.Now()
	n, err := p.readNodes(ctx)
	if err != nil {
		return next, err
	}
	remembered, err := p.cfg.Store.Retention(ctx, defaultEvents)
	if err != nil {
		return next, err
	}

	events := remembered
	if last == nil {
		last = new(state)
	} else if p.cfg.Self.Flags[EventsFlag] == unset { // a node of release 1.1 stores its flag without asking the others
		events = longer(events, last.events.value)
	}

	next.events = last.events.next(EventsFlag, events, n, now)
	next.keys = last.keys.next(KeysFlag, last.keys.value, n, now)
	if next.events.value != remembered {
		err = p.cfg.Store.ReplaceRetention(ctx, remembered, next.events.value)
	}
	return next, err
}

func (p *Policy) readNodes(ctx context.Context) (nodes, error) {
	n := nodes{running: []etcd.Member{p.cfg.Self}, isSingle: p.cfg.Members == nil}
	if n.isSingle {
		return n, nil
	}

	members, err := p.cfg.Members(ctx)
	if err != nil {
		return n, err
	}
	n.running = append(n.running, members...)

	known, err := p.cfg.Known(ctx)
	for _, record := range known {
		if !slices.ContainsFunc(n.running, func(m etcd.Member) bool { return m.Name == record.Name }) {
			n.missing = append(n.missing, record.Name)
		}
	}
	return n, err
}

func (s standing) next(flag string, current time.Duration, n nodes, now time.Time) standing {
	var settled time.Duration
	if s.isSettling && s.value == current {
		settled = now.Sub(s.since)
	}

	if d := decide(flag, current, n, settled); d != s.decision {
		return standing{d, now}
	}
	return s
}

// interrupted returns s such that settleTime starts again.
func (s standing) interrupted() standing {
	s.isSettling = false
	return s
}

func (s standing) differsFrom(other standing) bool {
	return s.value != other.value || s.obstacle != other.obstacle
}
