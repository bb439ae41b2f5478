package liveness

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
)

// handleLoss handles the loss of a lease and ends everything on it.
func (l *Leaser) handleLoss(lease *ownership.Lease) {
	l.held.Store(nil)
	l.Reason.Set(ownership.ErrLeaseLost)
	l.Metrics.leasesLost.Inc()
	l.Keeper.SetRejection(claims.ErrNoLease)
	l.stop(lease)
	l.mu.Lock()
	l.flaps.RecordLoss(time.Now())
	l.mu.Unlock()
}

// forgetLossesBefore stops counting the leases that were lost in earlier generations. A failover of the store ends the leases of all
// nodes, so a few of them in a row would otherwise leave all accounts to one node.
func (l *Leaser) forgetLossesBefore(generation int64) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if generation > l.generation {
		l.flaps = ownership.NewFlaps(l.Timing)
	}
}

// stop ends the sessions on a lease and then revokes it. If the sessions don't end in time, it ends the process, because other
// nodes are about to own the accounts.
func (l *Leaser) stop(lease *ownership.Lease) {
	limit := time.NewTimer(l.Timing.Exit)
	defer limit.Stop()
	running := l.Keeper.Claims(lease)
	sessions := l.Keeper.LeaseLost(lease)
	for _, ended := range sessions {
		select {
		case <-ended:
		case <-limit.C:
			l.Log.Error("sessions did not end with their lease; exiting to prevent two owners. "+
				"The usual cause is an overloaded or paused machine: check its CPU load, CPU limit and swapping",
				"sessions", len(sessions), "limit", l.Timing.Exit)
			l.Exit()
			return
		}
	}
	l.Log.Info("all sessions on the lease have stopped", "lease", lease.ID(), "stopped", len(sessions))
	if len(running) > 0 {
		l.allStopped(claims.Latest(running))
	}
	l.revoke(lease.ID())
}

// revoke revokes a lease. If etcd doesn't respond, the next request for a lease revokes it, or it expires.
func (l *Leaser) revoke(id int64) {
	ctx, cancel := context.WithTimeout(context.Background(), l.Timing.RenewTimeout)
	defer cancel()
	if err := l.Etcd.Revoke(ctx, id); err != nil && !errors.Is(err, etcd.ErrLeaseGone) {
		l.Log.Warn("revoking lease failed; retrying with the next lease request unless it expires first", "lease", id, "err", err)
		l.mu.Lock()
		l.unrevoked = append(l.unrevoked, id)
		l.mu.Unlock()
	}
}

// revokePending revokes the leases that revoke couldn't. An etcd that comes back may have renewed them, and their keys
// would block the accounts until they expire.
func (l *Leaser) revokePending(ctx context.Context) error {
	for {
		l.mu.Lock()
		if len(l.unrevoked) == 0 {
			l.mu.Unlock()
			return nil
		}
		id := l.unrevoked[0]
		l.mu.Unlock()
		if err := l.Etcd.Revoke(ctx, id); err != nil && !errors.Is(err, etcd.ErrLeaseGone) {
			return fmt.Errorf("request an etcd lease: revoke the previous lease: %w", err)
		}
		l.mu.Lock()
		l.unrevoked = slices.DeleteFunc(l.unrevoked, func(left int64) bool { return left == id })
		l.mu.Unlock()
	}
}

// End stops all sessions that are left and revokes their leases. Call it after Run has returned.
func (l *Leaser) End() {
	held := l.held.Swap(nil)
	for _, lease := range l.Keeper.Leases() {
		if lease != held {
			l.stop(lease)
		}
	}
	if held != nil {
		l.stop(held)
	}
	l.Keeper.Wait()
}

// allStopped records in the store that all sessions have ended, so that successors don't wait for them.
func (l *Leaser) allStopped(token ownership.Token) {
	ctx, cancel := context.WithTimeout(context.Background(), l.Timing.RenewTimeout)
	defer cancel()
	if err := l.Store.MarkAllStopped(ctx, token); err != nil {
		l.Log.Warn("recording the stop of all sessions in the database failed", "err", err)
	}
}
