package claims

import (
	"context"
	"time"

	"session-manager/node/ownership"
)

const (
	// urgentWindow is how long other starts back off after an urgent request. The request needs about that long for its login and send.
	urgentWindow = time.Second
	// renewalSlack is how long a lease renewal may take before it counts as late.
	renewalSlack = 250 * time.Millisecond
	// backOffCheck is the interval at which a queue that has backed off checks whether it still must. Nothing signals that.
	backOffCheck = 100 * time.Millisecond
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

// startNext starts acquiring the next queued account. It returns how long to wait before the next call: 0 to wait
// for wakeUp, and a negative value to continue immediately.
func (k *Keeper) startNext() time.Duration {
	k.mu.Lock()
	if k.lease == nil || k.lease.EndedAtEtcd() || k.capacity.starts <= 0 {
		k.mu.Unlock()
		return 0
	}
	now := time.Now()
	backOff := k.shouldBackOff(now)
	c, ok, wait := k.queue.Pop(now, backOff)
	if !ok {
		if wait == 0 && backOff && k.queue.Len() > 0 {
			wait = backOffCheck
		}
		k.mu.Unlock()
		return wait
	}
	k.capacity.starts--
	en := k.entries[c]
	en.lease = k.lease
	do := k.step(en, ownership.Acquire{Generation: k.generation})
	k.mu.Unlock()
	k.runEffects(en, do)
	return -1
}

// shouldBackOff reports whether a send is waiting for its account, or a lease renewal is late. Both compete with starts for the CPU.
// The caller holds k.mu.
func (k *Keeper) shouldBackOff(now time.Time) bool {
	return now.Sub(k.lastUrgent) < urgentWindow || now.Sub(k.lastRenewed(k.lease)) > k.timing.Renew+renewalSlack
}

// makeRoom lets the next queued account take the place of one that was being acquired. The caller holds k.mu.
func (k *Keeper) makeRoom(en *entry) {
	k.queue.Done(en.cliente)
	k.wakeUp()
}
