package claims

import (
	"context"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

var (
	// ErrTooManyUnpaired means that this node has reached its limit of unpaired accounts.
	ErrTooManyUnpaired = errors.New("this node has reached its limit of unlinked accounts (--max-unpaired)")
	errUnpairedIdle    = errors.New("the account is unlinked and idle")
)

// defaultUnpairedIdle is how long an unpaired account is kept without a request. Its QR codes expire earlier.
const defaultUnpairedIdle = 3 * time.Minute

// recentUse is how long after a request a user may still be looking at a QR code. Clients poll every few seconds
// meanwhile.
const recentUse = time.Minute

// unpaired limits the unpaired accounts of a node. A request for the status of an unknown account creates one. Each costs a
// connection to WhatsApp, a key and a row, and is useful only while a user is about to scan its code.
type unpaired struct {
	limit       int           // 0: no limit
	idleTimeout time.Duration // how long an account is kept without a request
	// paired looks in the store for the account's credentials. It is called only when the limit is reached.
	paired func(ctx context.Context, c ownership.Cliente) (bool, error)

	// entries holds the accounts that are not known to be paired. Keeper.mu guards it.
	entries map[ownership.Cliente]*entry
}

// atUnpairedLimit reports whether the limit of unpaired accounts is reached. The caller holds k.mu.
func (k *Keeper) atUnpairedLimit() bool {
	return k.unpaired.limit > 0 && len(k.unpaired.entries) >= k.unpaired.limit
}

// admit handles a request that was rejected with ErrTooManyUnpaired: there may be room by now, and a paired account
// needs none.
func (k *Keeper) admit(ctx context.Context, c ownership.Cliente, p ownership.Priority) (*entry, error) {
	k.refreshUnpaired()
	en, err := k.request(c, p)
	if !errors.Is(err, ErrTooManyUnpaired) {
		return en, err
	}
	known, err := k.unpaired.paired(ctx, c)
	switch {
	case err != nil:
		return nil, err
	case !known:
		k.metrics.unpairedRejected.Inc()
		return nil, ErrTooManyUnpaired
	}
	return k.entryFor(c, p, true)
}

// refreshUnpaired finds accounts that have been paired in the meantime.
func (k *Keeper) refreshUnpaired() {
	k.mu.Lock()
	sessions := make(map[*entry]Session, len(k.unpaired.entries))
	for _, en := range k.unpaired.entries {
		if en.session != nil {
			sessions[en] = en.session
		}
	}
	k.mu.Unlock()
	for en, s := range sessions {
		if s.Paired() {
			k.mu.Lock()
			k.markPaired(en)
			k.mu.Unlock()
		}
	}
}

// countUnpaired returns the number of accounts that are not known to be paired.
func (k *Keeper) countUnpaired() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return len(k.unpaired.entries)
}

// markPaired records that the account is paired. The caller holds k.mu.
func (k *Keeper) markPaired(en *entry) {
	en.unpairedSince = time.Time{}
	delete(k.unpaired.entries, en.cliente)
}

// ReleaseIdleUnpaired releases the unpaired accounts that have had no request for a while, unless a user is linking
// them. An account that was unlinked from the phone counts as unpaired from then on.
func (k *Keeper) ReleaseIdleUnpaired(now time.Time) {
	type running struct {
		*entry
		session Session
	}
	k.mu.Lock()
	sessions := make([]running, 0, len(k.entries))
	for _, en := range k.entries {
		if en.session != nil && en.machine.Phase() == ownership.Running {
			sessions = append(sessions, running{en, en.session})
		}
	}
	k.mu.Unlock()
	var idle []ownership.Cliente
	for _, r := range sessions {
		en, s := r.entry, r.session
		paired, unpaired, linking := s.Paired(), s.Unpaired(), s.Linking()
		k.mu.Lock()
		switch {
		case k.entries[en.cliente] != en:
		case unpaired && en.used.IsZero(): // it was restored, but has been deleted meanwhile
			idle = append(idle, en.cliente)
		case paired:
			k.markPaired(en)
		case en.unpairedSince.IsZero():
			en.unpairedSince = now
			k.unpaired.entries[en.cliente] = en
		case !linking && now.Sub(en.unpairedSince) >= k.unpaired.idleTimeout && now.Sub(en.used) >= k.unpaired.idleTimeout:
			idle = append(idle, en.cliente)
		}
		k.mu.Unlock()
	}
	for _, c := range idle {
		k.Release(c, errUnpairedIdle)
	}
}

// deleteUnpaired deletes the stored data of an account that was never paired, after its session has ended and requests
// have stopped: a client that still polls would get the response for an unknown account. If another node has taken over
// the account, it has raised the fence and nothing is deleted. The fence itself is never deleted: without it, a paused
// owner could raise a new one to an old token.
func (k *Keeper) deleteUnpaired(en *entry, hold *ownership.Hold, cause error) {
	k.mu.Lock()
	inUse := time.Since(en.used) < recentUse // the last code expires before defaultUnpairedIdle has passed
	k.mu.Unlock()
	if inUse || !errors.Is(cause, errUnpairedIdle) && !errors.Is(cause, account.ErrPairingExpired) {
		return // package reconcile deletes what is left
	}
	ctx, cancel := context.WithTimeout(k.ctx, k.timing.RenewTimeout)
	defer cancel()
	if err := k.fences.DeleteUnpaired(ctx, hold.Cliente(), hold.Token()); err != nil {
		k.log.Warn("deleting data of unpaired account failed", "cliente", hold.Cliente(), "err", err)
	}
}

// erase deletes the stored data of an account that an operator has deleted, before another node can own it. If a long log takes
// more time than erase has, the sweep of package reconcile finds another owner, which continues the deletion.
func (k *Keeper) erase(hold *ownership.Hold, cause error) {
	if !errors.Is(cause, account.ErrDeleted) {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(k.ctx), k.timing.RenewTimeout)
	defer cancel()
	switch err := k.fences.Erase(ctx, hold.Cliente(), hold.Token()); {
	case err == nil:
		k.log.Info("account deleted", "cliente", hold.Cliente())
	case ctx.Err() != nil:
		k.log.Info("deletion of account data timed out; the next owner continues it", "cliente", hold.Cliente())
	default:
		k.log.Warn("deleting account data failed; the next owner retries", "cliente", hold.Cliente(), "err", err)
	}
}
