package sendlimit

import (
	"context"
	"time"

	"session-manager/node/lib/fair"
)

// busyKey is the share of the pool that all busy accounts have together.
const busyKey = "busy"

// slotState says what an account's current message has.
type slotState uint8

const (
	noSlot  slotState = iota
	working           // it holds a slot
	paused            // it has given its slot back, and needs another to continue
)

// Account is one account's use of a Limit. It is safe for concurrent use, but only one message may be between Acquire and Release.
type Account struct {
	limit *Limit
	id    int64

	pending   int
	busySince time.Time // when pending was last 0
	quietAt   time.Time // when an idle account becomes quiet
	isQuiet   bool
	state     slotState
	holder    fair.Holder // of the slot
}

// Account returns the state of an account that has sent nothing yet.
func (l *Limit) Account(id int64) *Account { return &Account{limit: l, id: id} }

// Enter registers a send, unless it would wait for longer than patience. If it returns true, the caller must call Leave.
func (a *Account) Enter(patience time.Duration) bool {
	now := time.Now()
	l := a.limit
	l.mu.Lock()
	defer l.mu.Unlock()

	isQuiet := a.pending == 0 && !now.Before(a.quietAt)
	wait := l.estimateWait(now, a.pending+1)
	if l.isFull(now) && !isQuiet {
		wait = fullWait
	}
	if wait >= overloadWait {
		l.overloadedAt = now
	}
	if wait > patience-patience/4 { // the estimate is optimistic
		return false
	}

	if a.pending == 0 {
		a.busySince = now
		a.isQuiet = isQuiet
	}
	a.pending++
	l.pending++
	return true
}

// Leave ends a send that Enter has registered.
func (a *Account) Leave() {
	now := time.Now()
	a.limit.mu.Lock()
	defer a.limit.mu.Unlock()

	a.pending--
	a.limit.pending--
	a.quietAt = now.Add(min(now.Sub(a.busySince), overloadWait)) // so that a long job isn't held against the account for as long again
}

// TryAcquire takes a slot if that needs no wait. If it returns true, the caller must call Release.
func (a *Account) TryAcquire() bool {
	a.limit.mu.Lock()
	defer a.limit.mu.Unlock()

	a.holder = fair.Holder{Key: busyKey, Account: a.id}
	if a.isQuiet || a.state == paused { // a message that has begun can no longer be rejected
		a.holder.Key = ""
	}
	if !a.limit.slots.TryAcquire(a.holder, 1) {
		return false
	}
	a.state = working
	return true
}

// Acquire waits for a slot. Unless it returns ctx's error, the caller must call Release.
func (a *Account) Acquire(ctx context.Context) error {
	if a.TryAcquire() {
		return nil
	}

	l := a.limit
	l.mu.Lock()
	if l.waiting == 0 {
		l.waitingSince = time.Now()
	}
	l.waiting++
	holder := a.holder
	l.mu.Unlock()

	err := l.slots.Acquire(ctx, holder, 1)

	l.mu.Lock()
	defer l.mu.Unlock()
	l.waiting--
	a.state = noSlot
	if err == nil {
		a.state = working
	}
	return err
}

// Pause gives the account's slot back, if it has one, because its message is about to wait for WhatsApp. It doesn't block.
func (a *Account) Pause() {
	a.limit.mu.Lock()
	defer a.limit.mu.Unlock()

	if a.state == working {
		a.limit.slots.Release(a.holder, 1)
		a.state = paused
	}
}

// Release ends the current message.
func (a *Account) Release() {
	a.Pause()

	a.limit.mu.Lock()
	defer a.limit.mu.Unlock()
	a.state = noSlot
	a.isQuiet = false
	a.limit.finished.add(time.Now())
}

type accountKey struct{}

// WithAccount returns a context with which Resume finds the account. whatsmeow passes it on to the store.
func WithAccount(ctx context.Context, a *Account) context.Context {
	return context.WithValue(ctx, accountKey{}, a)
}

// Resume waits for a slot if ctx belongs to a paused message. The message may be a retry or part of an album, and must not fail now. After
// half of its remaining time, it therefore continues without a slot.
func Resume(ctx context.Context) {
	a, ok := ctx.Value(accountKey{}).(*Account)
	if !ok || !a.isPaused() {
		return
	}

	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(deadline)/2)
		defer cancel()
	}
	_ = a.Acquire(ctx)
}

func (a *Account) isPaused() bool {
	a.limit.mu.Lock()
	defer a.limit.mu.Unlock()
	return a.state == paused
}
