package claims

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"session-manager/node/ownership"
)

// claim identifies a running session at one moment.
type claim struct {
	entry   *entry
	Cliente ownership.Cliente
	Token   ownership.Token
}

// Claims returns the sessions that run on the lease.
func (k *Keeper) Claims(l *ownership.Lease) []claim {
	k.mu.Lock()
	defer k.mu.Unlock()
	claims := make([]claim, 0, len(k.entries))
	for c, en := range k.entries {
		if en.lease == l && en.hold != nil && en.machine.Phase() == ownership.Running {
			claims = append(claims, claim{en, c, en.machine.Token()})
		}
	}
	return claims
}

// Leases returns all leases with entries.
func (k *Keeper) Leases() []*ownership.Lease {
	k.mu.Lock()
	defer k.mu.Unlock()
	var leases []*ownership.Lease
	for _, en := range k.entries {
		if en.lease != nil && !slices.Contains(leases, en.lease) {
			leases = append(leases, en.lease)
		}
	}
	return leases
}

// EntriesOn returns the number of entries on the lease, in any phase.
func (k *Keeper) EntriesOn(l *ownership.Lease) int {
	k.mu.Lock()
	defer k.mu.Unlock()
	n := 0
	for _, en := range k.entries {
		if en.lease == l {
			n++
		}
	}
	return n
}

// EndFenced ends a session whose fence was raised by another node that is taking over the account.
func (k *Keeper) EndFenced(cl claim) {
	k.mu.Lock()
	if k.entries[cl.Cliente] != cl.entry || cl.entry.machine.Token() != cl.Token {
		k.mu.Unlock()
		return
	}
	cl.entry.hold.End(ownership.ErrFenced)
	do := k.step(cl.entry, ownership.Release{Cause: ownership.ErrFenced})
	k.mu.Unlock()
	k.runEffects(cl.entry, do)
}

// maxConcurrentReattaches limits how many sessions are moved to a new lease concurrently.
const maxConcurrentReattaches = 64

// Reattach moves the sessions on a lease that etcd has ended to the current one. Each gets a new key and its fence is
// moved to the new token, without interrupting the session (rule 5). Reattach tries each session once; those that
// failed stay on the old lease.
func (k *Keeper) Reattach(ctx context.Context, old *ownership.Lease) {
	k.mu.Lock()
	next, generation := k.lease, k.generation
	k.mu.Unlock()
	if next == nil || next == old {
		return
	}
	var work sync.WaitGroup
	slots := make(chan struct{}, maxConcurrentReattaches)
	for _, cl := range k.Claims(old) {
		slots <- struct{}{}
		work.Go(func() {
			defer func() { <-slots }()
			k.reattach(ctx, cl, next, generation)
		})
	}
	work.Wait()
}

func (k *Keeper) reattach(ctx context.Context, cl claim, next *ownership.Lease, generation int64) {
	ctx, cancel := context.WithTimeout(ctx, k.timing.RenewTimeout)
	defer cancel()
	revision, err := k.authority.CreateOwner(ctx, cl.Cliente, next.ID(), k.process)
	switch {
	case errors.Is(err, ownership.ErrTaken):
		k.log.Warn("another node took over account while this node ran on heartbeats", "cliente", cl.Cliente)
		k.EndFenced(cl)
		return
	case err != nil:
		// The key may exist or not. The next attempt treats an existing key under this lease as created. Without one, the key is a
		// stray.
		k.throttle.Log(k.log, slog.LevelWarn, "creating key under new lease failed; retrying", err, "cliente", cl.Cliente)
		return
	}
	token := ownership.Token{Generation: generation, Revision: revision}
	err = cl.entry.hold.Swap(token, next, func(old ownership.Token) error {
		return k.fences.Swap(ctx, cl.Cliente, old, token)
	})
	if errors.Is(err, ownership.ErrFenced) {
		cl.entry.hold.End(ownership.ErrFenced)
	} else if err != nil {
		k.throttle.Log(k.log, slog.LevelWarn, "moving fence to new token failed; retrying", err,
			"cliente", cl.Cliente)
		return
	}
	k.mu.Lock()
	if k.entries[cl.Cliente] != cl.entry {
		k.mu.Unlock()
		return // the session has ended; the new key is a stray
	}
	cl.entry.lease = next
	do := k.step(cl.entry, ownership.Reattached{Token: token})
	if err != nil {
		do = append(do, k.step(cl.entry, ownership.Release{Cause: ownership.ErrFenced})...)
	}
	k.mu.Unlock()
	k.runEffects(cl.entry, do)
	k.changed.Broadcast()
}

// ApplyPoll ends the polled sessions whose accounts are not in owned, the store's list of this process's fences. It
// returns their number.
func (k *Keeper) ApplyPoll(claims []claim, owned map[ownership.Cliente]bool) (raised int) {
	for _, cl := range claims {
		if !owned[cl.Cliente] {
			k.EndFenced(cl)
			raised++
		}
	}
	return raised
}

// Latest returns the highest token of the claims.
func Latest(claims []claim) (t ownership.Token) {
	for _, cl := range claims {
		if t.Less(cl.Token) {
			t = cl.Token
		}
	}
	return t
}

// OnHeartbeats reports whether only the store vouches for this node.
func (k *Keeper) OnHeartbeats() bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.lease != nil && k.lease.OnHeartbeats(time.Now())
}
