package liveness

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/node/cluster/claims"
	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
)

// putMember writes this node's key under the lease. If an earlier incarnation still has the key, putMember first
// revokes its lease (rule 14). That process must have exited, since this one holds the lock on the data directory.
func (l *Leaser) putMember(ctx context.Context, lease int64) error {
	select {
	case l.writing <- struct{}{}:
		defer func() { <-l.writing }()
	case <-ctx.Done():
		return ctx.Err()
	}

	l.mu.Lock()
	l.member = l.currentRecord()
	l.member.Lease = lease
	member := l.member
	l.mu.Unlock()

	err := l.Etcd.PutMember(ctx, member)
	if !errors.Is(err, etcd.ErrNameTaken) {
		return err
	}
	previous, ok, readErr := l.Etcd.Member(ctx, member.Name)
	switch {
	case readErr != nil:
		return readErr
	case !ok:
		return l.Etcd.PutMember(ctx, member)
	case !l.WasMine(previous.Incarnation):
		return fmt.Errorf("the node name %q is in use by another process at %s: set a different --node-name, "+
			"or wait for that process's lease to expire: %w",
			member.Name, previous.Address, err)
	}
	l.Log.Info("revoking lease of previous incarnation", "lease", previous.Lease)
	if err := l.Etcd.Revoke(ctx, previous.Lease); err != nil {
		return fmt.Errorf("revoke the lease of this node's previous process: %w", err)
	}
	return l.Etcd.PutMember(ctx, member)
}

// Drain stops this node from taking accounts, and publishes that.
func (l *Leaser) Drain(ctx context.Context) {
	l.mu.Lock()
	l.draining = true
	l.mu.Unlock()
	l.Reason.Set(ownership.ErrDraining)
	l.Publish(ctx)
}

// Recheck checks that etcd and the store still belong together (rule 1). A lease can survive when etcd is restored from an old
// copy. Then the node takes no more accounts, but keeps its sessions. Recheck ends the lease if the cluster is in a new generation,
// started by an operator or by a failover of the store, or if the store no longer belongs to the cluster (rule 13).
func (l *Leaser) Recheck(ctx context.Context) {
	lease := l.held.Load()
	if lease == nil || lease.OnHeartbeats(time.Now()) {
		return // rule 1 is checked before the next lease
	}
	ctx, cancel := context.WithTimeout(ctx, l.Timing.TTL)
	defer cancel()
	id, err := l.Bind(ctx)
	l.mu.Lock()
	generation, barred := l.generation, l.barred
	switch {
	case err == nil:
		l.barred = nil
	case errors.Is(err, ownership.ErrRestored), errors.Is(err, ownership.ErrWiped), errors.Is(err, ownership.ErrOtherStore):
		l.barred = err
	}
	changed := (l.barred == nil) != (barred == nil)
	l.mu.Unlock()
	switch {
	case err == nil && id.Generation > generation:
		l.Log.Error("cluster is in a new generation; restarting all sessions", "generation", id.Generation)
		lease.End()
	case errors.Is(err, ownership.ErrOtherDatabase), errors.Is(err, ownership.ErrOldStore), errors.Is(err, ownership.ErrOriginalAlive):
		l.Log.Error("database no longer matches the cluster; stopping all sessions", "err", err)
		lease.End()
	case changed && err != nil:
		l.Log.Error("etcd no longer matches the database; not acquiring accounts", "err", err)
	}
}

// Barred returns why this node must not take accounts, under rule 1 or because of a TLS mismatch, or nil.
func (l *Leaser) Barred() error {
	l.mu.Lock()
	defer l.mu.Unlock()
	if err := cmp.Or(l.barred, l.tlsMismatch); err != nil {
		return err
	}
	// If the lease vanished with etcd's data, the error shows up in the request for the next lease.
	if err := l.renewalErr.Get(); Unusable(err) {
		return err
	}
	return nil
}

// SetDrained sets whether an operator has drained this node. It reports whether that is a change or accounts remain to
// be released.
func (l *Leaser) SetDrained(ctx context.Context, drain bool) (changed bool) {
	l.mu.Lock()
	changed = l.drained != drain
	l.drained = drain
	leaving := l.draining
	l.mu.Unlock()
	if !changed {
		return drain && l.Keeper.Count() > 0
	}
	switch {
	case leaving:
	case drain:
		l.Reason.Set(ErrDrained)
	case l.Reason.Get() == ErrDrained:
		l.Reason.Set(nil)
		l.Log.Info("drain canceled by operator")
	}
	l.Publish(ctx)
	return true
}

// SetCapacity sets about how many accounts this node can hold. It ignores a change of less than a tenth, because every new record makes all
// nodes sweep.
func (l *Leaser) SetCapacity(accounts int) {
	l.mu.Lock()
	defer l.mu.Unlock()

	if change := accounts - l.capacity; 10*max(change, -change) >= l.capacity {
		l.capacity = accounts
	}
}

// endRestIfAlone ends this node's rest if no other node takes accounts. A node rests to leave accounts to more stable
// nodes, but an unstable owner is better than none.
func (l *Leaser) endRestIfAlone() {
	for _, m := range l.Members() {
		if m.Name != l.Record.Name && m.State == etcd.StateReady {
			return
		}
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.flaps.CanAcquire(time.Now()) {
		return
	}
	l.flaps.EndPause()
	l.Log.Warn("lease lost repeatedly, but no other node is ready; accepting accounts anyway: " +
		"check load, clock and network to etcd")
}

// compareWithOthers updates the parts of this node's state that depend on the other nodes.
func (l *Leaser) compareWithOthers() {
	l.endRestIfAlone()
	l.comparePeerTLS()
	l.assess()
}

// Publish updates the keeper's admission and nodes/<name> to this node's current state.
func (l *Leaser) Publish(ctx context.Context) {
	l.compareWithOthers()
	full := l.Keeper.Full()
	l.mu.Lock()
	l.full = full
	l.mu.Unlock()
	l.updateAdmission()
	lease := l.held.Load()
	if lease == nil {
		return // the key under the next lease will have the new state
	}
	l.mu.Lock()
	changed := !l.member.Equal(l.currentRecord())
	l.mu.Unlock()
	if !changed {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, l.Timing.RenewTimeout)
	defer cancel()
	if err := l.putMember(ctx, lease.ID()); err != nil {
		l.Log.Warn("publishing node state failed; retrying at the next sweep", "err", err)
		l.mu.Lock()
		l.member.State = "" // differs from every state, so that the next Publish retries
		l.mu.Unlock()
	}
}

// updateAdmission makes the keeper accept or reject accounts.
func (l *Leaser) updateAdmission() {
	l.admitting.Lock()
	defer l.admitting.Unlock()

	l.mu.Lock()
	state := l.state()
	barred := cmp.Or(l.barred, l.tlsMismatch)
	verdict := l.verdict
	l.mu.Unlock()

	if verdict.IsFull {
		l.Keeper.SetShortage(errNoMemory)
	} else {
		l.Keeper.SetShortage(nil)
	}

	switch {
	case state == etcd.StateDraining, state == etcd.StateDrained:
		l.Keeper.SetRejection(ownership.ErrDraining)
	case l.held.Load() == nil:
		l.Keeper.SetRejection(claims.ErrNoLease)
	case barred != nil:
		l.Keeper.SetRejection(fmt.Errorf("%w: %w", ErrBarred, barred))
	case state == etcd.StateResting && verdict.IsResting:
		l.Keeper.SetRejection(fmt.Errorf("%w: %w", ErrBarred, errResting))
	case state == etcd.StateResting:
		l.Keeper.SetRejection(ErrFlapping)
	case state == etcd.StateCutOff:
		l.Keeper.SetRejection(fmt.Errorf("%w: %w", ErrBarred, errCutOff))
	default:
		l.Keeper.SetRejection(nil)
	}
}

// currentRecord returns this node's record as it should be published. The caller holds l.mu.
func (l *Leaser) currentRecord() etcd.Member {
	m := l.member
	m.State = l.state()
	m.PeerCAs = l.peerCAs
	m.Capacity = l.capacity
	m.Health = l.verdict.Health
	return m
}

// state returns the member state to publish. The caller holds l.mu.
func (l *Leaser) state() string {
	switch {
	case l.draining:
		return etcd.StateDraining
	case l.drained:
		return etcd.StateDrained
	case l.barred != nil, l.tlsMismatch != nil, !l.flaps.CanAcquire(time.Now()):
		return etcd.StateResting
	case l.verdict.IsCutOff:
		return etcd.StateCutOff
	case l.verdict.IsResting:
		return etcd.StateResting
	case l.full, l.verdict.IsFull:
		return etcd.StateFull
	}
	return etcd.StateReady
}

// Unusable reports whether this node should get no requests, because only an operator can help: etcd has lost the cluster's data, this
// node doesn't reach the others, or a clone of its machine has taken its name.
func Unusable(barred error) bool {
	return errors.Is(barred, ownership.ErrWiped) || errors.Is(barred, ownership.ErrOtherStore) || errors.Is(barred, ErrPeerTLS) ||
		errors.Is(barred, etcd.ErrNameTaken)
}
