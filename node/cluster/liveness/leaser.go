package liveness

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

var (
	// ErrDrained means that an operator has drained this node.
	ErrDrained = errors.New("this node is drained; run session-manager drain NODE --undo to let it accept accounts again")
	// ErrBarred means that etcd and the store don't belong together (rule 1), so that this node takes no accounts.
	ErrBarred = errors.New("this node is not accepting accounts")
	// ErrFlapping means that this node has lost its lease too often and takes no accounts for a while (rule 8).
	ErrFlapping = errors.New("this node lost its lease too often and is temporarily not accepting accounts")
	errCutOff   = errors.New("it fails a health check that other nodes pass")
	errResting  = errors.New("it has crashed repeatedly, or no other node has reached it yet")
	errNoMemory = fmt.Errorf("%w: it has no memory for another account; add memory or nodes", claims.ErrFull)
)

// Leaser obtains and renews this node's lease. When the lease expires, the Leaser stops everything on it, and only then
// requests the next one (rules 2 and 6). If the store vouches for the sessions after etcd has ended the lease, they
// move to the next lease without stopping (rule 5).
type Leaser struct {
	Config
	renewalErr Reason // why etcd doesn't vouch for this node while the store does

	admitting sync.Mutex // held while the state is read and passed to the keeper, so that an older one can't arrive last

	mu          sync.Mutex // guards the fields below, except held
	flaps       *ownership.Flaps
	member      etcd.Member
	draining    bool
	generation  int64  // generation of the held lease
	barred      error  // why this node must not take accounts (rule 1), or nil
	tlsMismatch error  // why this node and the others can't reach each other, or nil
	peerCAs     string // to publish
	full        bool   // this node is at its limit of accounts
	capacity    int    // to publish
	drained     bool   // an operator has drained this node
	health      *health.State
	verdict     health.Verdict
	unrevoked   []int64 // old leases that still have to be revoked, because etcd didn't respond

	held      atomic.Pointer[ownership.Lease]
	isSuspect atomic.Bool    // see SuspectNetwork
	responded notify.Change  // signaled when etcd has renewed or ended the lease
	verify    chan struct{}  // capacity 1: signals that etcd may have ended the lease
	writing   chan struct{}  // capacity 1: held while the record is written, so that an older one can't land last
	workers   sync.WaitGroup // heartbeat loops, and moves to the next lease
}

// Run obtains and renews leases until ctx ends. It doesn't revoke the last one; End does.
func (l *Leaser) Run(ctx context.Context) {
	defer l.workers.Wait()
	for ctx.Err() == nil {
		lease, ok := l.obtain(ctx)
		for ok {
			l.renewUntilEnd(ctx, lease)
			if ctx.Err() != nil {
				return
			}
			if lease.Expired(time.Now()) {
				l.handleLoss(lease)
				break
			}
			lease, ok = l.replace(ctx, lease)
		}
	}
}

// obtain retries until it has a lease with this node's member key on it.
func (l *Leaser) obtain(ctx context.Context) (*ownership.Lease, bool) {
	for {
		lease, generation, err := l.request(ctx)
		if err == nil {
			l.granted(ctx, lease, generation)
			return lease, true
		}
		if ctx.Err() != nil {
			return nil, false
		}
		if l.Reason.Set(fmt.Errorf("no lease: %w", err)) {
			l.Log.Error("obtaining a lease failed; serving no accounts until it succeeds", "err", err)
		}
		select {
		case <-ctx.Done():
			return nil, false
		case <-time.After(l.Timing.Renew):
		}
	}
}

// granted starts using a new lease.
func (l *Leaser) granted(ctx context.Context, lease *ownership.Lease, generation int64) {
	l.held.Store(lease)
	l.Keeper.LeaseGranted(lease, generation)
	l.workers.Go(func() { l.runHeartbeats(ctx, lease, generation) })
	l.mu.Lock()
	drained := l.drained
	l.generation, l.barred = generation, nil
	l.renewalErr.Set(nil)
	l.mu.Unlock()
	l.updateAdmission()
	if drained {
		l.Reason.Set(ErrDrained)
	} else {
		l.Reason.Set(nil)
	}
	l.Log.Info("lease granted", "lease", lease.ID(), "generation", generation)

	l.mu.Lock()
	wasJoining := l.member.IsJoining
	l.mu.Unlock()
	if wasJoining { // a peer may have reached this node before there was a lease to publish that under
		l.workers.Go(func() { l.Publish(ctx) })
	}
}

func (l *Leaser) request(ctx context.Context) (*ownership.Lease, int64, error) {
	binding, done := context.WithTimeout(ctx, l.Timing.TTL)
	id, err := l.Bind(binding)
	done()
	if err != nil {
		return nil, 0, err
	}
	l.forgetLossesBefore(id.Generation)

	ctx, cancel := context.WithTimeout(ctx, l.Timing.TTL-l.Timing.Margin)
	defer cancel()
	if err := l.revokePending(ctx); err != nil {
		return nil, 0, err
	}
	sent := time.Now()
	leaseID, granted, err := l.Etcd.Grant(ctx, l.Timing.TTL)
	if err != nil {
		return nil, 0, fmt.Errorf("request an etcd lease: %w", err)
	}
	lease := ownership.NewLease(leaseID, sent, granted, l.Timing.Margin)
	l.compareWithOthers()
	if err := l.putMember(ctx, leaseID); err != nil {
		l.revoke(leaseID)
		return nil, 0, err
	}
	return lease, id.Generation, nil
}

// renewUntilEnd renews the lease, one renewal at a time, until the deadline passes or etcd reports that the lease is gone. The deadline has
// its own timer, so that a hanging renewal can't delay it.
func (l *Leaser) renewUntilEnd(ctx context.Context, lease *ownership.Lease) {
	type renewal struct {
		sent    time.Time
		granted time.Duration
		err     error
	}
	done := make(chan renewal, 1)
	var renewals sync.WaitGroup
	defer renewals.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel() // a running renewal must not delay what follows the deadline
	next := time.NewTimer(l.Schedule.Within(l.Timing.Renew))
	defer next.Stop()
	deadline := time.NewTimer(time.Until(lease.Deadline()))
	defer deadline.Stop()
	renewing := false // a renewal is running
	for {
		select {
		case <-ctx.Done():
			return
		case <-deadline.C:
			if lease.Expired(time.Now()) {
				l.Log.Error("neither etcd nor the database vouches for this node; stopping all sessions", "lease", lease.ID())
				return
			}
			deadline.Reset(time.Until(lease.Deadline()))
		case <-l.verify:
			if !renewing {
				next.Reset(0)
			}
		case <-next.C:
			sent := time.Now()
			renewing = true
			renewals.Go(func() {
				ctx, cancel := context.WithTimeout(ctx, l.Timing.RenewTimeout)
				defer cancel()
				granted, err := l.Etcd.Renew(ctx, lease.ID())
				done <- renewal{sent, granted, err}
			})
		case r := <-done:
			renewing = false
			next.Reset(min(l.Timing.Renew-time.Since(r.sent), l.Schedule.Within(l.Timing.Renew)))
			switch {
			case errors.Is(r.err, etcd.ErrLeaseGone):
				l.pollAfterEarlyEnd(ctx, lease)
				lease.MarkEndedAtEtcd()
				l.Log.Error("lease expired or was revoked in etcd", "lease", lease.ID(), "store_vouches", !lease.Expired(time.Now()))
				l.responded.Broadcast()
				return
			case r.err != nil:
				l.Metrics.renewals.WithLabelValues("failed").Inc()
				l.renewalErr.Set(r.err)
				if !lease.OnHeartbeats(time.Now()) { // otherwise runHeartbeats has already logged it
					l.Log.Warn("renewing lease failed", "lease", lease.ID(),
						"left", time.Until(lease.RenewBy()).Round(time.Millisecond).String(), "err", r.err)
				}
			case !lease.RecordRenewal(r.sent, time.Now(), r.granted):
				return
			default:
				l.Metrics.renewals.WithLabelValues("ok").Inc()
				l.renewalErr.Set(nil)
				l.responded.Broadcast()
				deadline.Reset(time.Until(lease.Deadline()))
			}
		}
	}
}

// VerifyLease makes the leaser check the lease with etcd immediately.
func (l *Leaser) VerifyLease() {
	select {
	case l.verify <- struct{}{}:
	default:
	}
}

// RenewalError returns why etcd doesn't vouch for this node, or nil if it does.
func (l *Leaser) RenewalError() error { return l.renewalErr.Get() }

// NotAcceptingReason returns why this node can't acquire accounts from etcd. It never returns nil.
func (l *Leaser) NotAcceptingReason() error {
	if err := l.Reason.Get(); err != nil {
		return err
	}
	if err := l.renewalErr.Get(); err != nil {
		return fmt.Errorf("this node cannot renew its etcd lease and is not accepting accounts: %w", err)
	}
	return claims.ErrNoLease
}
