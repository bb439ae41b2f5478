package ownership

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// Token is the fencing token of one ownership. It only ever grows: a later owner of the
// same cliente has a greater token. The zero Token is smaller than every real one.
type Token struct {
	// Generation counts the lives of the etcd cluster, from 1; an operator raises it when
	// etcd was lost or restored, so that revisions that start again cannot look old.
	Generation int64
	// Revision is the etcd create revision of the ownership key.
	Revision int64
}

// Less says whether t is an older token than o.
func (t Token) Less(o Token) bool {
	if t.Generation != o.Generation {
		return t.Generation < o.Generation
	}
	return t.Revision < o.Revision
}

// String is "generation.revision", the form that X-Session-Epoch and logs carry.
func (t Token) String() string {
	b := append(strconv.AppendInt(nil, t.Generation, 10), '.')
	return string(strconv.AppendInt(b, t.Revision, 10))
}

// ParseToken reads the form that String writes.
func ParseToken(text string) (t Token, err error) {
	generation, revision, _ := strings.Cut(text, ".")
	if t.Generation, err = strconv.ParseInt(generation, 10, 64); err == nil {
		t.Revision, err = strconv.ParseInt(revision, 10, 64)
	}
	return t, err
}

// Process is one run of one node. A node that restarts keeps its Node name and has a new
// Incarnation, so that what it held in its past life is told from what it holds now.
type Process struct {
	Node        string `json:"Node"`        // stable across restarts
	Incarnation string `json:"Incarnation"` // a ULID, made at start
}

// Cliente names a tenant: one WhatsApp account. Valid values are 1 to MaxCliente.
type Cliente int64

// MaxCliente is 2^53-1, the largest integer that JSON callers hold exactly
// (ECMAScript Number.MAX_SAFE_INTEGER).
const MaxCliente Cliente = 1<<53 - 1

// ParseCliente reads a decimal positive integer of digits only, 1 to MaxCliente, as
// callers write it in X-Cliente-Id. "+5", " 5", "1e3", "51abc" and "0" are
// ErrInvalidCliente; leading zeros are accepted.
func ParseCliente(s string) (Cliente, error) {
	for i := range len(s) {
		if s[i] < '0' || s[i] > '9' {
			return 0, invalid(s)
		}
	}
	n, err := strconv.ParseInt(s, 10, 64)
	if err != nil || n < 1 || Cliente(n) > MaxCliente {
		return 0, invalid(s)
	}
	return Cliente(n), nil
}

// invalid copies s, which is otherwise looked at and no more: a valid one costs no allocation.
func invalid(s string) error {
	return fmt.Errorf("cliente %q: %w", strings.Clone(s), ErrInvalidCliente)
}

// String is the decimal form that ParseCliente reads.
func (c Cliente) String() string { return strconv.FormatInt(int64(c), 10) }

// Hold is the running ownership of one cliente by this process: what every outward act and
// every stored write of its session checks. There is one Hold per session; once ended it
// never becomes valid again.
//
// Its Context is the one that whatsmeow gets, so that ending the Hold stops the session's
// frames before anybody has returned from the call that found the ownership gone (rule 12).
type Hold struct {
	cliente Cliente
	grounds atomic.Pointer[grounds]
	swap    sync.RWMutex // keeps the token that the store holds and the one in grounds the same; held over one statement
	ctx     context.Context
	cancel  context.CancelCauseFunc
}

// grounds are what an ownership rests on.
type grounds struct {
	token Token
	lease *Lease
}

// NewHold is the ownership of cliente under token, hung on lease. Its Context is a child
// of parent.
func NewHold(parent context.Context, cliente Cliente, token Token, lease *Lease) *Hold {
	h := &Hold{cliente: cliente}
	h.grounds.Store(&grounds{token, lease})
	h.ctx, h.cancel = context.WithCancelCause(parent)
	return h
}

// Cliente returns the cliente that is owned.
func (h *Hold) Cliente() Cliente { return h.cliente }

// Token is the fencing token at this moment. A write takes it from Steady.
func (h *Hold) Token() Token { return h.grounds.Load().token }

// Steady is the token that a write must carry, which stays the store's until release is called.
func (h *Hold) Steady() (t Token, release func()) {
	h.swap.RLock()
	return h.Token(), h.swap.RUnlock
}

// Swap moves a running ownership to a new lease and the greater token of its new key. commit
// swaps the token in the store, while no write is under way: one that carried the old token
// to a store that has the new one would fence its own session. After an error of commit nothing
// has changed here.
func (h *Hold) Swap(token Token, lease *Lease, commit func(old Token) error) error {
	h.swap.Lock()
	defer h.swap.Unlock()
	if err := commit(h.Token()); err != nil {
		return err
	}
	h.grounds.Store(&grounds{token, lease})
	return nil
}

// Context ends when the ownership does; context.Cause tells why (ErrFenced, ErrLeaseLost,
// ErrReleased, ...).
func (h *Hold) Context() context.Context { return h.ctx }

// Check returns nil while this process may act for the cliente at now. Otherwise it ends the
// Hold where it had not ended, and returns the cause.
func (h *Hold) Check(now time.Time) error {
	if h.ctx.Err() != nil {
		return context.Cause(h.ctx)
	}
	if h.grounds.Load().lease.Passed(now) {
		h.End(ErrLeaseLost)
		return context.Cause(h.ctx)
	}
	return nil
}

// End ends the ownership with a cause: Context is cancelled when End returns. The first
// cause stands. Call it before returning the error that made it necessary.
func (h *Hold) End(cause error) { h.cancel(cause) }

// Lease is this process's clock of its own etcd lease. It believes in the lease for less
// long than etcd does: until Margin before the lease could end at the server.
//
//	deadline at etcd  = time of sending the last good renewal + granted TTL - Margin
//	deadline at store = time of sending the last good poll + Vouch
//
// Counting from the sending, not from the answer, keeps a deadline safe however late the
// answer comes. The lease has passed when both have: who rides on the store's word (rule 5)
// keeps its sessions though etcd is out of reach, or has ended the lease. A passed lease stays
// passed: a late answer cannot revive it, since the sessions that hung on it are already ending.
type Lease struct {
	id     int64
	margin time.Duration
	etcd   atomic.Pointer[time.Time]
	store  atomic.Pointer[time.Time] // nil: the store was never asked
	lapsed atomic.Bool               // etcd has ended the lease; the store may still vouch
	ended  atomic.Bool
}

// NewLease starts the clock of lease id, asked for at sent and granted for ttl.
func NewLease(id int64, sent time.Time, ttl, margin time.Duration) *Lease {
	l := &Lease{id: id, margin: margin}
	later(&l.etcd, sent.Add(ttl-margin))
	return l
}

// ID is the lease's ID at etcd.
func (l *Lease) ID() int64 { return l.id }

// Renewed books a renewal that was sent at sent and granted ttl. It reports false, and
// changes nothing, when the lease had already passed at now.
func (l *Lease) Renewed(sent, now time.Time, ttl time.Duration) bool {
	if l.Passed(now) {
		return false
	}
	later(&l.etcd, sent.Add(ttl-l.margin))
	return true
}

// Vouched books a poll that was sent at sent, after which the store vouches for the time of
// vouch. It reports false, and changes nothing, when the lease had already passed at now.
func (l *Lease) Vouched(sent, now time.Time, vouch time.Duration) bool {
	if l.Passed(now) {
		return false
	}
	later(&l.store, sent.Add(vouch))
	return true
}

// Lapse takes etcd's part away: etcd says that the lease is gone. What the store does not
// vouch for has passed with it.
func (l *Lease) Lapse() { l.lapsed.Store(true) }

// Lapsed says whether etcd has ended the lease.
func (l *Lease) Lapsed() bool { return l.lapsed.Load() }

// RenewBy is the deadline at etcd.
func (l *Lease) RenewBy() time.Time { return *l.etcd.Load() }

// Deadline is the moment from which Passed is true if neither a renewal nor a poll comes.
func (l *Lease) Deadline() time.Time {
	d := *l.etcd.Load()
	if s := l.store.Load(); s != nil && (l.lapsed.Load() || s.After(d)) {
		return *s
	}
	return d
}

// Riding says whether only the store vouches at now: etcd's deadline has passed, or etcd has
// ended the lease.
func (l *Lease) Riding(now time.Time) bool {
	return !l.Passed(now) && (l.lapsed.Load() || !before(now, l.etcd.Load()))
}

// Passed says whether the lease may no longer be relied on at now. Either clock is enough:
// the monotonic one stands still while the machine is suspended, the wall clock may be set back.
func (l *Lease) Passed(now time.Time) bool {
	if l.ended.Load() {
		return true
	}
	if before(now, l.etcd.Load()) && !l.lapsed.Load() || before(now, l.store.Load()) {
		return false
	}
	l.ended.Store(true)
	return true
}

// End makes the lease passed at once: it was revoked, or nobody vouches for it any more.
func (l *Lease) End() { l.ended.Store(true) }

// before says whether now is before d by both clocks; never where there is no d.
func before(now time.Time, d *time.Time) bool {
	return d != nil && now.Sub(*d) < 0 && now.Round(0).Sub(d.Round(0)) < 0
}

// later moves a deadline, and never back.
func later(deadline *atomic.Pointer[time.Time], d time.Time) {
	for {
		old := deadline.Load()
		if old != nil && !d.After(*old) || deadline.CompareAndSwap(old, &d) {
			return
		}
	}
}
