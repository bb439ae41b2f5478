package claims

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"math"
	"math/rand/v2"
	"sync"
	"time"

	"session-manager/node/lib/lograte"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

// Keeper manages the accounts that this node owns, is acquiring, or is releasing. It steps each account's
// ownership.Machine, runs the effects, and feeds the outcomes back. Every change to an ownership key by this node goes
// through it.
//
// Invariants:
//   - An entry exists while its machine is not Free or it waits in the queue.
//   - A session has a Hold on the lease under which its key was created.
//   - The lock is never held during I/O or a call to a session.
type Keeper struct {
	timing          ownership.Timing
	process         ownership.Process
	authority       Authority
	fences          Fences
	startSession    func(hold *ownership.Hold) Session
	random          func(c ownership.Cliente) uint64
	changed         *notify.Change // signaled whenever the set of owned accounts changes
	capacityChanged *notify.Change // signaled when the node becomes able or unable to take accounts
	log             *slog.Logger
	throttle        lograte.Limiter // for warnings that retries would repeat
	metrics         *metrics

	ctx  context.Context // parent of all Holds; ends after the node has drained
	wake chan struct{}   // capacity 1: signals a change of the queue
	work sync.WaitGroup  // effects in flight

	mu               sync.Mutex // guards the fields below
	entries          map[ownership.Cliente]*entry
	unpaired         unpaired
	backoff          backoff
	queue            *ownership.Queue
	lastUrgent       time.Time        // when an urgent request last had to wait for an account
	lease            *ownership.Lease // current lease, or nil
	generation       int64            // etcd generation that the lease belongs to
	unreachableSince time.Time        // without a lease: last renewal of the previous one, or the keeper's start
	rejection        error            // why no account is acquired; nil: accounts are acquired
	capacity         capacity
}

// entry is the state of one account at this node. Keeper.mu guards its fields.
type entry struct {
	cliente   ownership.Cliente
	machine   ownership.Machine
	lease     *ownership.Lease // lease that the key is attached to, even if etcd has ended it; nil: waiting in the queue
	hold      *ownership.Hold  // from Running on
	session   Session          // from Running on
	startedAt time.Time        // when session was set
	used      time.Time        // last request; zero: none since it was restored
	createErr error            // etcd's error, if the outcome of creating the key is unknown
	// unpairedSince is when we learned that the account isn't paired; zero: it is paired, or we don't know yet.
	unpairedSince time.Time
	started       chan struct{} // closed when session is set
	gone          chan struct{} // closed when the machine is Free again
	cause         error         // why it was released; written before gone is closed
}

// New returns a keeper. Its sessions end with ctx at the latest.
func New(ctx context.Context, c Config) *Keeper {
	k := &Keeper{
		timing: c.Timing, process: c.Process, authority: c.Authority, fences: c.Fences, startSession: c.Start, random: c.Random,
		changed: c.Changed, capacityChanged: &notify.Change{}, log: c.Log,
		ctx: ctx, wake: make(chan struct{}, 1),
		entries:          make(map[ownership.Cliente]*entry),
		queue:            ownership.NewQueue(c.StartRate, time.Now()),
		rejection:        ErrNoLease,
		unreachableSince: time.Now(),
		capacity:         capacity{limit: c.MaxAccounts, err: c.Full, starts: math.MaxInt},
		unpaired: unpaired{
			limit: c.MaxUnpaired, idleTimeout: cmp.Or(c.UnpairedIdle, defaultUnpairedIdle), paired: c.IsPaired,
			entries: make(map[ownership.Cliente]*entry),
		},
	}
	if c.Random == nil {
		k.random = func(ownership.Cliente) uint64 { return rand.Uint64() }
	}
	k.backoff.random = k.random
	k.metrics = newMetrics(c.Registry, k)
	return k
}

var (
	// ErrNoLease means that this node has no lease yet and can't take accounts.
	ErrNoLease = errors.New("this node has no etcd lease yet")
	// ErrEtcdUnreachable means that etcd has been unreachable for longer than a failover takes.
	ErrEtcdUnreachable = errors.New("this node has been unable to acquire accounts in etcd for too long")
)

// step applies an event to the machine. The caller holds k.mu, and runs the effects after releasing it.
func (k *Keeper) step(en *entry, e ownership.Event) []ownership.Effect {
	before := en.machine.Phase()
	effects := en.machine.Step(e)
	if after := en.machine.Phase(); after != before {
		k.log.Debug("ownership", "cliente", en.cliente, "state", after.String(), "token", en.machine.Token().String())
		if before.Acquiring() && !after.Acquiring() {
			k.makeRoom(en)
		}
	}
	return effects
}

// complete applies the outcome of an effect and runs the resulting effects.
func (k *Keeper) complete(en *entry, e ownership.Event) {
	k.mu.Lock()
	do := k.step(en, e)
	k.mu.Unlock()
	k.runEffects(en, do)
}

// forget removes an entry. The caller holds k.mu.
func (k *Keeper) forget(en *entry, cause error) {
	if cause == nil {
		cause = ownership.ErrReleased
	}
	en.cause = cause
	delete(k.entries, en.cliente)
	k.updateCapacity()
	delete(k.unpaired.entries, en.cliente)
	close(en.gone)
	k.changed.Broadcast()
}

// Wait returns when no effect is in flight.
func (k *Keeper) Wait() { k.work.Wait() }
