package claims

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// This file serves requests for sessions and queries about what this node owns.

// Session returns the account's session, and starts it with priority p if this node may own the account. It waits until
// ctx ends, or until etcd has been unreachable for too long (ErrEtcdUnreachable). It returns ownership.ErrNotOwner if
// another node owns the account.
func (k *Keeper) Session(ctx context.Context, c ownership.Cliente, p ownership.Priority) (Session, ownership.Token, error) {
	var before error // why the account was released while this request waited
	for {
		en, err := k.request(c, p)
		if errors.Is(err, ErrTooManyUnpaired) {
			en, err = k.admit(ctx, c, p)
		}
		if err != nil {
			return nil, ownership.Token{}, err
		}
		if err := k.await(ctx, en.started, en.gone); err != nil {
			return nil, ownership.Token{}, waitError(before, err)
		}
		if s, token, ok := k.session(en); ok {
			return s, token, nil
		}
		// The account is free or being released. Its next owner is known once the release is complete.
		if err := k.await(ctx, nil, en.gone); err != nil {
			return nil, ownership.Token{}, waitError(before, err)
		}
		if before = en.cause; !mayRetry(before) {
			return nil, ownership.Token{}, before
		}
	}
}

// waitError returns the error of a request that waited too long. If the wait was for a deletion, the error says so.
func waitError(before, err error) error {
	if errors.Is(before, account.ErrDeleted) {
		return fmt.Errorf("%w: %w", before, err)
	}
	return err
}

// mayRetry reports whether a waiting request may start an account again after it was released for the given cause.
func mayRetry(cause error) bool {
	var backoff *BackoffError
	if errors.As(cause, &backoff) {
		return false // it would fail again
	}
	return errors.Is(cause, ownership.ErrReleased) || errors.Is(cause, ownership.ErrUnknownOutcome) ||
		errors.Is(cause, account.ErrPairingExpired) || errors.Is(cause, errUnpairedIdle) || errors.Is(cause, account.ErrDeleted)
}

// session returns the entry's session if it is serving.
func (k *Keeper) session(en *entry) (Session, ownership.Token, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if en.machine.Phase() != ownership.Running || en.session == nil {
		return nil, ownership.Token{}, false
	}
	en.used = time.Now()
	return en.session, en.hold.Token(), true
}

// Restore queues an account that should run again after it ran before. It does nothing if the account already has an entry.
func (k *Keeper) Restore(c ownership.Cliente) { _, _ = k.request(c, ownership.Restored) }

// request returns the account's entry, and queues a new one if there is none.
func (k *Keeper) request(c ownership.Cliente, p ownership.Priority) (*entry, error) {
	return k.entryFor(c, p, false)
}

// entryFor is like request. If paired is true, the limit on unpaired accounts doesn't apply.
func (k *Keeper) entryFor(c ownership.Cliente, p ownership.Priority, paired bool) (*entry, error) {
	k.mu.Lock()
	defer k.mu.Unlock()
	en, ok := k.entries[c]
	if !ok {
		if err := cmp.Or(k.rejection, k.capacity.shortage); err != nil {
			return nil, err
		}
		if k.capacity.limit > 0 && len(k.entries) >= k.capacity.limit {
			return nil, k.capacity.err
		}
		if err := k.backoff.check(c, time.Now()); err != nil {
			return nil, err
		}
		en = &entry{cliente: c, started: make(chan struct{}), gone: make(chan struct{}), used: time.Now()}
		switch {
		case p == ownership.Restored:
			en.used = time.Time{}
		case !paired && k.atUnpairedLimit():
			return nil, ErrTooManyUnpaired
		case !paired:
			k.unpaired.entries[c] = en
		}
		k.entries[c] = en
		k.updateCapacity()
	}
	if p == ownership.Urgent {
		k.lastUrgent = time.Now()
	}
	if en.lease == nil {
		k.queue.Push(c, p, k.random(c))
		k.wakeUp()
	}
	return en, nil
}

// await returns nil when either channel is closed. It returns an error when ctx ends, or when etcd has been unreachable
// for longer than a failover takes, because waiting longer would only delay the error.
func (k *Keeper) await(ctx context.Context, started, gone <-chan struct{}) error {
	select {
	case <-started:
		return nil
	case <-gone:
		return nil
	default:
	}
	ticker := time.NewTicker(k.timing.Poll)
	defer ticker.Stop()
	for k.EtcdDowntime() < k.timing.Failover() {
		select {
		case <-started:
			return nil
		case <-gone:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
	return ErrEtcdUnreachable
}

// Owned returns the token of the account's session if it runs here.
func (k *Keeper) Owned(c ownership.Cliente) (ownership.Token, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	en, ok := k.entries[c]
	if !ok || en.machine.Phase() != ownership.Running {
		return ownership.Token{}, false
	}
	return en.machine.Token(), true
}

// Running returns the account's session if it is already running, without waiting. It counts as a use.
func (k *Keeper) Running(c ownership.Cliente) (Session, ownership.Token, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	en, ok := k.entries[c]
	if !ok || en.session == nil || en.machine.Phase() != ownership.Running {
		return nil, ownership.Token{}, false
	}
	en.used = time.Now()
	return en.session, en.hold.Token(), true
}

// Peek returns the account's session if it is running here. It doesn't count as a use.
func (k *Keeper) Peek(c ownership.Cliente) (Session, bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	en, ok := k.entries[c]
	if !ok || en.session == nil || en.machine.Phase() != ownership.Running {
		return nil, false
	}
	return en.session, true
}

// Manages reports whether this node owns the account, is acquiring it, or is releasing it.
func (k *Keeper) Manages(c ownership.Cliente) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	_, ok := k.entries[c]
	return ok
}

// Count returns the number of accounts that this node owns, is acquiring, or is releasing.
func (k *Keeper) Count() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return len(k.entries)
}

// Queued returns the number of accounts that wait to be started.
func (k *Keeper) Queued() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.queue.Len()
}

// Token returns the token of a key created at revision in the current generation.
func (k *Keeper) Token(revision int64) ownership.Token {
	k.mu.Lock()
	defer k.mu.Unlock()
	return ownership.Token{Generation: k.generation, Revision: revision}
}

// Serving returns the number of running sessions.
func (k *Keeper) Serving() int {
	k.mu.Lock()
	defer k.mu.Unlock()
	n := 0
	for _, en := range k.entries {
		if en.machine.Phase() == ownership.Running {
			n++
		}
	}
	return n
}
