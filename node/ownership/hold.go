package ownership

import (
	"context"
	"sync"
	"sync/atomic"
	"time"
)

// A Hold is this process's ownership of one account. The session checks it before every send, connection attempt and
// write. Each session has one Hold, which never becomes valid again once it has ended.
//
// whatsmeow runs under the Hold's context. Ending the Hold therefore stops the session from sending even before the
// call that detected the loss of ownership has returned (rule 12).
type Hold struct {
	cliente Cliente
	basis   atomic.Pointer[basis]
	// swap keeps the token in basis equal to the fence in the store. Writes hold it for reading during one statement.
	swap   sync.RWMutex
	ctx    context.Context
	cancel context.CancelCauseFunc
}

// basis is the token and lease on which a Hold rests. They are replaced together.
type basis struct {
	token Token
	lease *Lease
}

// NewHold returns a Hold on the account that is valid as long as lease is. Its context is derived from parent.
func NewHold(parent context.Context, cliente Cliente, token Token, lease *Lease) *Hold {
	h := &Hold{cliente: cliente}
	h.basis.Store(&basis{token, lease})
	h.ctx, h.cancel = context.WithCancelCause(parent)
	return h
}

// Cliente returns the ID of the account.
func (h *Hold) Cliente() Cliente { return h.cliente }

// Token returns the current fencing token. Writes must use PinToken instead.
func (h *Hold) Token() Token { return h.basis.Load().token }

// PinToken returns the token that a write must carry, and blocks Swap until release is called.
func (h *Hold) PinToken() (t Token, release func()) {
	h.swap.RLock()
	return h.Token(), h.swap.RUnlock
}

// Swap moves the Hold to a new lease and the higher token of its new key. It calls commit to swap the token in the
// store while no write is in flight, because a write with the old token would fence its own session. If commit fails,
// the Hold is unchanged.
func (h *Hold) Swap(token Token, lease *Lease, commit func(old Token) error) error {
	h.swap.Lock()
	defer h.swap.Unlock()
	if err := commit(h.Token()); err != nil {
		return err
	}
	h.basis.Store(&basis{token, lease})
	return nil
}

// Context returns a context that is canceled when the ownership ends. Its cause is an error such as ErrFenced,
// ErrLeaseLost or ErrReleased.
func (h *Hold) Context() context.Context { return h.ctx }

// Check returns nil if this process may act for the account at now. Otherwise it ends the Hold, if necessary, and
// returns the cause.
func (h *Hold) Check(now time.Time) error {
	if h.ctx.Err() != nil {
		return context.Cause(h.ctx)
	}
	if h.basis.Load().lease.Expired(now) {
		h.End(ErrLeaseLost)
		return context.Cause(h.ctx)
	}
	return nil
}

// End ends the ownership and cancels the Hold's context. Only the first cause is kept. Call End before returning the
// error that made it necessary.
func (h *Hold) End(cause error) { h.cancel(cause) }

// A Lease tracks how long this process may rely on its etcd lease. It has two deadlines:
//
//	etcd deadline  = send time of the last successful renewal + granted TTL - Margin
//	store deadline = send time of the last successful poll + Vouch
//
// Both count from when the request was sent, so they are safe however late the response arrives. The lease expires when
// both have passed: a node that runs on heartbeats (rule 5) keeps its sessions even though etcd is unreachable or has
// ended the lease. Expiry is final, because by the time of a late response the sessions are already stopping.
type Lease struct {
	id          int64
	margin      time.Duration
	etcd        atomic.Pointer[time.Time]
	store       atomic.Pointer[time.Time] // nil until the store has vouched
	endedAtEtcd atomic.Bool               // etcd has ended the lease; the store may still vouch
	expired     atomic.Bool
}

// NewLease returns a Lease for the etcd lease id, which was requested at sent and granted for ttl.
func NewLease(id int64, sent time.Time, ttl, margin time.Duration) *Lease {
	l := &Lease{id: id, margin: margin}
	extend(&l.etcd, sent.Add(ttl-margin))
	return l
}

// ID returns etcd's ID of the lease.
func (l *Lease) ID() int64 { return l.id }

// RecordRenewal records a renewal that was sent at sent and granted for ttl. If the lease has already expired at now,
// it changes nothing and returns false.
func (l *Lease) RecordRenewal(sent, now time.Time, ttl time.Duration) bool {
	if l.Expired(now) {
		return false
	}
	extend(&l.etcd, sent.Add(ttl-l.margin))
	return true
}

// RecordVouch records a successful poll that was sent at sent, which extends the store deadline to sent + vouch. If the
// lease has already expired at now, it changes nothing and returns false.
func (l *Lease) RecordVouch(sent, now time.Time, vouch time.Duration) bool {
	if l.Expired(now) {
		return false
	}
	extend(&l.store, sent.Add(vouch))
	return true
}

// MarkEndedAtEtcd records that etcd has ended the lease. From then on only the store deadline counts.
func (l *Lease) MarkEndedAtEtcd() { l.endedAtEtcd.Store(true) }

// EndedAtEtcd reports whether etcd has ended the lease.
func (l *Lease) EndedAtEtcd() bool { return l.endedAtEtcd.Load() }

// RenewBy returns the etcd deadline.
func (l *Lease) RenewBy() time.Time { return *l.etcd.Load() }

// Deadline returns the time at which the lease expires unless a renewal or a poll succeeds first.
func (l *Lease) Deadline() time.Time {
	d := *l.etcd.Load()
	if s := l.store.Load(); s != nil && (l.endedAtEtcd.Load() || s.After(d)) {
		return *s
	}
	return d
}

// OnHeartbeats reports whether only the store vouches for the lease at now, because the etcd deadline has passed or
// etcd has ended the lease.
func (l *Lease) OnHeartbeats(now time.Time) bool {
	return !l.Expired(now) && (l.endedAtEtcd.Load() || !before(now, l.etcd.Load()))
}

// Expired reports whether the lease can no longer be relied on at now. It checks both clocks, because the monotonic
// clock stops while the machine is suspended and the wall clock can be set back.
func (l *Lease) Expired(now time.Time) bool {
	if l.expired.Load() {
		return true
	}
	if before(now, l.etcd.Load()) && !l.endedAtEtcd.Load() || before(now, l.store.Load()) {
		return false
	}
	l.expired.Store(true)
	return true
}

// End expires the lease immediately.
func (l *Lease) End() { l.expired.Store(true) }

// before reports whether now is before d by both clocks. It returns false if d is nil.
func before(now time.Time, d *time.Time) bool {
	return d != nil && now.Sub(*d) < 0 && now.Round(0).Sub(d.Round(0)) < 0
}

// extend moves deadline to d, unless it is already later.
func extend(deadline *atomic.Pointer[time.Time], d time.Time) {
	for {
		old := deadline.Load()
		if old != nil && !d.After(*old) || deadline.CompareAndSwap(old, &d) {
			return
		}
	}
}
