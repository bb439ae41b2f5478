package claims

import (
	"context"
	"time"

	"session-manager/node/ownership"
)

// wakeUp makes Run check the queue.
func (k *Keeper) wakeUp() {
	select {
	case k.wake <- struct{}{}:
	default:
	}
}

// Run starts queued accounts at the queue's pace until ctx ends.
func (k *Keeper) Run(ctx context.Context) {
	timer := time.NewTimer(time.Hour)
	defer timer.Stop()
	for {
		wait := k.startNext()
		switch {
		case wait < 0:
			continue
		case wait == 0:
			wait = time.Hour
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
			return
		case <-k.wake:
		case <-timer.C:
		}
	}
}

// startNext starts acquiring the next queued account. It returns how long to wait before the next call: 0 if there is
// nothing to start, and a negative value to continue immediately.
func (k *Keeper) startNext() time.Duration {
	k.mu.Lock()
	if k.lease == nil || k.lease.EndedAtEtcd() {
		k.mu.Unlock()
		return 0
	}
	c, ok, wait := k.queue.Pop(time.Now())
	if !ok {
		k.mu.Unlock()
		return wait
	}
	en := k.entries[c]
	en.lease = k.lease
	do := k.step(en, ownership.Acquire{Generation: k.generation})
	k.mu.Unlock()
	k.runEffects(en, do)
	return -1
}
