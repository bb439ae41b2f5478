package liveness

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store"
)

// Voucher is the store, which vouches for running sessions when etcd doesn't (rule 5).
type Voucher interface {
	Poll(ctx context.Context) (store.PollResult, error)
	EndNote(ctx context.Context) error
	AllStopped(ctx context.Context, token ownership.Token) error
}

var errStoreMoved = errors.New("it has failed over, or is another database: all sessions stop")

// ride polls the store while the lease is about to expire or etcd has ended it. It returns when the deadline has passed, or when
// all sessions have moved to another lease. Polls may overlap, so that one that hangs doesn't stop the next.
func (l *Leaser) ride(ctx context.Context, lease *ownership.Lease, generation int64) {
	var polls sync.WaitGroup
	defer polls.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	slots := make(chan struct{}, int(l.Timing.PollTimeout/l.Timing.Poll)) // matches the connections that the store reserves for polls
	tick := time.NewTicker(l.Timing.Poll)
	defer tick.Stop()
	noted, logged := false, false
	for {
		if noted {
			select {
			case <-ctx.Done():
			case <-tick.C:
			}
		} else {
			tick.Stop()
			l.awaitNeed(ctx, lease)
			tick.Reset(l.Timing.Poll)
		}
		now := time.Now()
		switch {
		case ctx.Err() != nil, lease.Passed(now):
			return
		case lease.Lapsed() && l.held.Load() != lease && l.Keeper.Hangs(lease) == 0:
			l.endNote(ctx)
			return
		case !lease.Lapsed() && lease.RenewBy().Sub(now) > l.Timing.NoteLead:
			if noted {
				l.endNote(ctx)
			}
			if logged {
				l.Log.Info("etcd vouches for this node again", "lease", lease.ID())
			}
			noted, logged = false, false
			continue
		case lease.Riding(now) && !logged:
			l.Log.Error("etcd does not vouch for this node: its sessions ride on the store's word, "+
				"and nothing can be taken over here", "lease", lease.ID())
			logged = true
		}
		noted = true
		select {
		case slots <- struct{}{}:
			polls.Go(func() {
				defer func() { <-slots }()
				l.poll(ctx, lease, generation)
			})
		case <-time.After(l.Timing.Poll / 2): // not at once: the oldest poll times out with this tick, and frees its slot
			l.Metrics.polls.WithLabelValues("skipped").Inc()
		}
	}
}

// awaitNeed waits until etcd has ended the lease, or its deadline there is only NoteLead away. While renewals come in time, it needs no
// wake-ups of its own.
func (l *Leaser) awaitNeed(ctx context.Context, lease *ownership.Lease) {
	for ctx.Err() == nil {
		answered := l.answered.Wait()
		left := time.Until(lease.RenewBy()) - l.Timing.NoteLead
		if left <= 0 || lease.Lapsed() || lease.Passed(time.Now()) {
			return
		}
		select {
		case <-ctx.Done():
		case <-answered:
		case <-time.After(left):
		}
	}
}

// poll asks the store once to vouch for this node. Sessions whose fences were raised end before the answer extends the lease for
// the others.
func (l *Leaser) poll(ctx context.Context, lease *ownership.Lease, generation int64) {
	ctx, cancel := context.WithTimeout(ctx, l.Timing.PollTimeout)
	defer cancel()
	claims := l.Keeper.Claims(lease) // taken before the poll, whose answer may miss later ones
	sent := time.Now()
	standing, err := l.Store.Poll(ctx)
	if err == nil && standing.Generation > generation {
		err = fmt.Errorf("the cluster is in generation %d, this node's lease of %d", standing.Generation, generation)
		lease.End()
	}
	if err == nil && standing.Moved {
		err = errStoreMoved
		lease.End()
	}
	if err != nil {
		l.Metrics.polls.WithLabelValues("failed").Inc()
		if ctx.Err() == nil || lease.Riding(time.Now()) {
			l.Log.Warn("the store did not vouch for this node", "left", time.Until(lease.Deadline()).Round(time.Millisecond).String(), "err", err)
		}
		return
	}
	if raised := l.Keeper.Vouched(claims, standing.Clientes); raised > 0 {
		l.Log.Warn("other nodes took clientes over while the store vouched for this one", "clientes", raised)
	}
	lease.Vouched(sent, time.Now(), l.Timing.Vouch)
	l.Metrics.polls.WithLabelValues("ok").Inc()
}

// pollBeforeLapse polls the store when etcd has ended the lease early, because etcd was wiped or this process was wrongly accused.
// Our own deadline still holds: a node that has taken over an account meanwhile has raised its fence, or will find our note.
func (l *Leaser) pollBeforeLapse(ctx context.Context, lease *ownership.Lease) {
	if lease.Riding(time.Now()) {
		return // ride has polled already
	}
	ctx, cancel := context.WithTimeout(ctx, min(l.Timing.RenewTimeout, time.Until(lease.RenewBy())))
	defer cancel()
	l.mu.Lock()
	generation := l.generation
	l.mu.Unlock()
	l.poll(ctx, lease, generation)
}

// replace obtains the next lease while the store vouches for the sessions on the one that etcd has ended. ok is false if the store
// has stopped vouching or ctx has ended.
func (l *Leaser) replace(ctx context.Context, old *ownership.Lease) (next *ownership.Lease, ok bool) {
	trying, done := whileValid(ctx, old)
	defer done()
	for {
		lease, generation, err := l.request(trying)
		switch {
		case err == nil:
			l.granted(ctx, lease, generation)
			l.rides.Go(func() { l.migrate(ctx, old) })
			return lease, true
		case ctx.Err() != nil:
			return nil, false
		case trying.Err() != nil:
			l.lost(old)
			return nil, false
		case l.trouble.Set(err):
			l.Log.Error("no next lease yet, riding on the store's word", "err", err)
		}
		select {
		case <-trying.Done():
		case <-time.After(l.Timing.Renew):
		}
	}
}

// whileValid returns a context that ends when the lease's deadline passes.
func whileValid(ctx context.Context, lease *ownership.Lease) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		for !lease.Passed(time.Now()) {
			select {
			case <-ctx.Done():
				return
			case <-time.After(time.Until(lease.Deadline())):
			}
		}
	}()
	return ctx, cancel
}

// migrate moves all sessions from an old lease to the current one. Those that haven't moved when the store stops vouching for the
// old lease are stopped.
func (l *Leaser) migrate(ctx context.Context, old *ownership.Lease) {
	moved := make(chan struct{})
	l.rides.Go(func() {
		defer close(moved)
		for ctx.Err() == nil && !old.Passed(time.Now()) && l.Keeper.Hangs(old) > 0 {
			l.Keeper.Rehang(ctx, old)
			if l.Keeper.Hangs(old) == 0 {
				return
			}
			select {
			case <-ctx.Done():
			case <-time.After(l.Timing.Retry):
			}
		}
	})
	for {
		select {
		case <-ctx.Done():
			return
		case <-moved:
			if !old.Passed(time.Now()) {
				l.Log.Info("all sessions have moved to the new lease", "lease", old.ID())
				return
			}
		case <-time.After(time.Until(old.Deadline())):
		}
		if old.Passed(time.Now()) {
			l.Log.Error("the store does not vouch for sessions that etcd does not know yet: they stop",
				"lease", old.ID(), "sessions", l.Keeper.Hangs(old))
			l.stop(old)
			return
		}
	}
}

func (l *Leaser) endNote(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, l.Timing.RenewTimeout)
	defer cancel()
	if err := l.Store.EndNote(ctx); err != nil && ctx.Err() == nil {
		l.Log.Warn("the note in the store was not ended, a successor would wait for nothing", "err", err)
	}
}
