package claims

import (
	"time"

	"session-manager/node/ownership"
)

// LeaseGranted sets the current lease, under which the keeper takes accounts.
func (k *Keeper) LeaseGranted(l *ownership.Lease, generation int64) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.lease, k.generation = l, generation
	k.changed.Broadcast()
	k.wakeUp() // for entries queued while there was no lease
}

// SetRejection makes the keeper reject new and queued accounts with err. A nil err makes it accept accounts again.
func (k *Keeper) SetRejection(err error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.rejection = err
	if err != nil {
		k.flush(err)
	}
}

// flush drops all queued entries. The caller holds k.mu.
func (k *Keeper) flush(cause error) {
	for c, en := range k.entries {
		if en.lease == nil {
			k.queue.Remove(c)
			k.forget(en, cause)
		}
	}
}

// LeaseLost ends every entry on the lease. It returns a channel for each session that ran on it, closed when the session has fully
// ended.
func (k *Keeper) LeaseLost(l *ownership.Lease) []<-chan struct{} {
	l.End()
	var sessions []<-chan struct{}
	todo := make(map[*entry][]ownership.Effect)
	k.mu.Lock()
	if k.lease == l {
		k.lease, k.unreachableSince = nil, k.lastRenewed(l)
		k.flush(ownership.ErrNotOwner)
	}
	for _, en := range k.entries {
		if en.lease != l {
			continue
		}
		if en.hold != nil {
			en.hold.End(ownership.ErrLeaseLost) // first, so that nothing more is sent
		}
		if p := en.machine.Phase(); p == ownership.Running || p == ownership.Ending {
			sessions = append(sessions, en.gone) // once the lease is lost, gone closes after the session has ended
		}
		todo[en] = k.step(en, ownership.LeaseLost{})
	}
	k.mu.Unlock()
	for en, effects := range todo {
		k.runEffects(en, effects)
	}
	return sessions
}

// Release releases an account. It returns a channel that is closed when the release is complete, or nil if there was no entry.
func (k *Keeper) Release(c ownership.Cliente, cause error) <-chan struct{} {
	k.mu.Lock()
	en, ok := k.entries[c]
	if !ok {
		k.mu.Unlock()
		return nil
	}
	if en.lease == nil {
		k.queue.Remove(c)
		k.forget(en, cause)
		k.mu.Unlock()
		return en.gone
	}
	do := k.step(en, ownership.Release{Cause: cause})
	k.mu.Unlock()
	k.runEffects(en, do)
	return en.gone
}

// KeyGone handles the disappearance of the key created at revision, which this node didn't delete: an operator did, or etcd ended
// the lease. The session stops because another node may own the account now, unless the store still vouches for this node (rule 5).
func (k *Keeper) KeyGone(c ownership.Cliente, revision int64) {
	k.mu.Lock()
	en, ok := k.entries[c]
	if !ok || en.machine.Phase() != ownership.Running || en.machine.Token().Revision != revision || en.lease.OnHeartbeats(time.Now()) {
		k.mu.Unlock()
		return
	}
	en.hold.End(ownership.ErrNotOwner)
	do := k.step(en, ownership.Release{Cause: ownership.ErrNotOwner})
	k.mu.Unlock()
	k.log.Warn("ownership key disappeared; stopping session", "cliente", c, "node", k.process.Node)
	k.runEffects(en, do)
}

// Stray deletes a key under the current lease that has no entry.
func (k *Keeper) Stray(c ownership.Cliente, l *ownership.Lease, revision int64) {
	k.mu.Lock()
	if _, kept := k.entries[c]; kept || k.lease != l {
		k.mu.Unlock()
		return
	}
	en := &entry{cliente: c, lease: l, started: make(chan struct{}), gone: make(chan struct{})}
	k.entries[c] = en
	do := k.step(en, ownership.Stray{Revision: revision})
	k.mu.Unlock()
	k.log.Warn("deleting stray ownership key", "cliente", c, "revision", revision)
	k.runEffects(en, do)
}

// Lease returns the current lease, or nil.
func (k *Keeper) Lease() *ownership.Lease {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.lease
}

// EtcdDowntime returns how long this node has been without a valid etcd lease, or 0 if it has one. Its view of owners
// is as old.
func (k *Keeper) EtcdDowntime() time.Duration {
	now := time.Now()
	k.mu.Lock()
	lease, since := k.lease, k.unreachableSince
	k.mu.Unlock()
	switch {
	case lease == nil:
		return now.Sub(since)
	case lease.EndedAtEtcd(), !now.Before(lease.RenewBy()):
		return now.Sub(k.lastRenewed(lease))
	}
	return 0
}

// lastRenewed returns when the last successful renewal of the lease was sent.
func (k *Keeper) lastRenewed(l *ownership.Lease) time.Time {
	return l.RenewBy().Add(k.timing.Margin - k.timing.TTL)
}

// Accepting reports whether this node is acquiring accounts.
func (k *Keeper) Accepting() bool {
	return k.Rejection() == nil && k.EtcdDowntime() == 0
}

// Rejection returns the error set by SetRejection, or nil.
func (k *Keeper) Rejection() error {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.rejection
}
