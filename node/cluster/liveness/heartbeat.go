package liveness

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/fence"
)

// Voucher is the store, which vouches for running sessions when etcd doesn't (rule 5).
type Voucher interface {
	Poll(ctx context.Context) (fence.PollResult, error)
	EndHeartbeat(ctx context.Context) error
	MarkAllStopped(ctx context.Context, token ownership.Token) error
}

var errStoreMoved = errors.New("the database has failed over or was replaced; stopping all sessions")

// runHeartbeats polls the store while the lease is about to expire or etcd has ended it. It returns when the lease has
// expired, or when all sessions have moved to another lease. Polls may overlap, so that one that hangs doesn't block
// the next.
func (l *Leaser) runHeartbeats(ctx context.Context, lease *ownership.Lease, generation int64) {
	var polls sync.WaitGroup
	defer polls.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	slots := make(chan struct{}, int(l.Timing.PollTimeout/l.Timing.Poll)) // matches the connections that the store reserves for polls
	tick := time.NewTicker(l.Timing.Poll)
	defer tick.Stop()
	active, logged := false, false
	for {
		if active {
			select {
			case <-ctx.Done():
			case <-tick.C:
			}
		} else {
			tick.Stop()
			l.waitUntilHeartbeatsNeeded(ctx, lease)
			tick.Reset(l.Timing.Poll)
		}
		now := time.Now()
		switch {
		case ctx.Err() != nil, lease.Expired(now):
			return
		case lease.EndedAtEtcd() && l.held.Load() != lease && l.Keeper.EntriesOn(lease) == 0:
			l.clearHeartbeat(ctx)
			return
		case !lease.EndedAtEtcd() && lease.RenewBy().Sub(now) > l.Timing.HeartbeatLead:
			if active {
				l.clearHeartbeat(ctx)
			}
			if logged {
				l.Log.Info("etcd vouches for this node again", "lease", lease.ID())
			}
			active, logged = false, false
			continue
		case lease.OnHeartbeats(now) && !logged:
			l.Log.Error("etcd does not vouch for this node; running on database heartbeats and not acquiring accounts",
				"lease", lease.ID())
			logged = true
		}
		active = true
		select {
		case slots <- struct{}{}:
			polls.Go(func() {
				defer func() { <-slots }()
				l.poll(ctx, lease, generation)
			})
		case <-time.After(l.Timing.Poll / 2): // wait briefly: the oldest poll times out at this tick and frees its slot
			l.Metrics.polls.WithLabelValues("skipped").Inc()
		}
	}
}

// waitUntilHeartbeatsNeeded waits until etcd has ended the lease, or the etcd deadline is only HeartbeatLead away.
// While renewals succeed, it causes no wake-ups of its own.
func (l *Leaser) waitUntilHeartbeatsNeeded(ctx context.Context, lease *ownership.Lease) {
	for ctx.Err() == nil {
		responded := l.responded.Wait()
		left := time.Until(lease.RenewBy()) - l.Timing.HeartbeatLead
		if left <= 0 || lease.EndedAtEtcd() || lease.Expired(time.Now()) {
			return
		}
		select {
		case <-ctx.Done():
		case <-responded:
		case <-time.After(left):
		}
	}
}

// poll sends one heartbeat to the store. Sessions whose fences were raised end before the response extends the lease
// for the others.
func (l *Leaser) poll(ctx context.Context, lease *ownership.Lease, generation int64) {
	ctx, cancel := context.WithTimeout(ctx, l.Timing.PollTimeout)
	defer cancel()
	claims := l.Keeper.Claims(lease) // taken before the poll, whose response may miss later ones
	sent := time.Now()
	result, err := l.Store.Poll(ctx)
	if err == nil && result.Generation > generation {
		err = fmt.Errorf("the cluster is in generation %d, but this node's lease is from generation %d", result.Generation, generation)
		lease.End()
	}
	if err == nil && result.Moved {
		err = errStoreMoved
		lease.End()
	}
	if err != nil {
		l.Metrics.polls.WithLabelValues("failed").Inc()
		if ctx.Err() == nil || lease.OnHeartbeats(time.Now()) {
			l.Log.Warn("heartbeat to the database failed",
				"left", time.Until(lease.Deadline()).Round(time.Millisecond).String(), "err", err)
		}
		return
	}
	if raised := l.Keeper.ApplyPoll(claims, result.Clientes); raised > 0 {
		l.Log.Warn("other nodes took over accounts while this node ran on heartbeats", "clientes", raised)
	}
	lease.RecordVouch(sent, time.Now(), l.Timing.Vouch)
	l.Metrics.polls.WithLabelValues("ok").Inc()
}

// pollAfterEarlyEnd polls the store when etcd has ended the lease early, because etcd was wiped or a peer wrongly
// revoked the lease. Our own deadline still holds: a node that has taken over an account meanwhile has raised its
// fence, or will find our heartbeat.
func (l *Leaser) pollAfterEarlyEnd(ctx context.Context, lease *ownership.Lease) {
	if lease.OnHeartbeats(time.Now()) {
		return // runHeartbeats has polled already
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
	validCtx, done := whileValid(ctx, old)
	defer done()
	for {
		lease, generation, err := l.request(validCtx)
		switch {
		case err == nil:
			l.granted(ctx, lease, generation)
			l.workers.Go(func() { l.migrate(ctx, old) })
			return lease, true
		case ctx.Err() != nil:
			return nil, false
		case validCtx.Err() != nil:
			l.handleLoss(old)
			return nil, false
		case l.renewalErr.Set(err):
			l.Log.Error("obtaining a new lease failed; still running on database heartbeats", "err", err)
		}
		select {
		case <-validCtx.Done():
		case <-time.After(l.Timing.Renew):
		}
	}
}

// whileValid returns a context that ends when the lease's deadline passes.
func whileValid(ctx context.Context, lease *ownership.Lease) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(ctx)
	go func() {
		defer cancel()
		for !lease.Expired(time.Now()) {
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
	l.workers.Go(func() {
		defer close(moved)
		for ctx.Err() == nil && !old.Expired(time.Now()) && l.Keeper.EntriesOn(old) > 0 {
			l.Keeper.Reattach(ctx, old)
			if l.Keeper.EntriesOn(old) == 0 {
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
			if !old.Expired(time.Now()) {
				l.Log.Info("all sessions have moved to the new lease", "lease", old.ID())
				return
			}
		case <-time.After(time.Until(old.Deadline())):
		}
		if old.Expired(time.Now()) {
			l.Log.Error("old lease expired before all sessions moved to the new one; stopping them",
				"lease", old.ID(), "sessions", l.Keeper.EntriesOn(old))
			l.stop(old)
			return
		}
	}
}

func (l *Leaser) clearHeartbeat(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, l.Timing.RenewTimeout)
	defer cancel()
	if err := l.Store.EndHeartbeat(ctx); err != nil && ctx.Err() == nil {
		l.Log.Warn("clearing heartbeat failed; a takeover may be delayed", "err", err)
	}
}
