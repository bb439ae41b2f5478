package sendlimit

import (
	"context"
	"math"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/lib/bubble"
)

const (
	capacity = 100 // sends per second
	patience = 22 * time.Second
)

// node simulates a machine that works on one send at a time, for 200 accounts.
type node struct {
	*Limit
	cpu      chan struct{}
	accounts []*sender
	requests sync.WaitGroup

	sent, rejected, timedOut atomic.Int64
}

type sender struct {
	*Account
	lock chan struct{}
}

func newNode() *node {
	n := &node{Limit: New(8, 0), cpu: make(chan struct{}, 1)}
	for id := range int64(200) {
		n.accounts = append(n.accounts, n.sender(id+1))
	}
	return n
}

func (n *node) sender(id int64) *sender { return &sender{n.Account(id), make(chan struct{}, 1)} }

func (n *node) send(s *sender) {
	if !s.Enter(patience) {
		n.rejected.Add(1)
		return
	}
	defer s.Leave()

	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	s.lock <- struct{}{}
	defer func() { <-s.lock }()
	if ctx.Err() != nil || s.Acquire(ctx) != nil {
		n.timedOut.Add(1)
		return
	}
	defer s.Release()

	n.cpu <- struct{}{}
	time.Sleep(time.Second / capacity)
	<-n.cpu
	n.sent.Add(1)
}

// offer spreads count sends evenly over a time and over the accounts.
func (n *node) offer(count int, over time.Duration) {
	for i := range count {
		n.requests.Go(func() { n.send(n.accounts[i%len(n.accounts)]) })
		time.Sleep(over / time.Duration(count))
	}
}

func TestBurstThatFitsTheDeadlineSucceeds(t *testing.T) {
	for _, over := range []time.Duration{0, 7 * time.Second} {
		bubble.Test(t, func(t *testing.T) {
			n := newNode()
			n.offer(20*capacity, over)
			n.requests.Wait()

			if got := n.sent.Load(); got != 20*capacity {
				t.Errorf("within %v: %d of %d were sent", over, got, 20*capacity)
			}
		})
	}
}

func TestLastingOverloadRejectsOnArrivalAndSparesQuietAccounts(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNode()
		n.offer(3*capacity*40, 40*time.Second)
		if got := n.sent.Load(); got < capacity*39 {
			t.Errorf("%d were sent in 40 s", got)
		}
		if !n.IsOverloaded() {
			t.Error("the node isn't overloaded")
		}

		quiet := n.sender(1000)
		for range 3 {
			start := time.Now()
			n.send(quiet)
			if took := time.Since(start); took == 0 || took > 100*time.Millisecond { // a round of all accounts takes 2 s
				t.Errorf("a quiet account's send took %v", took)
			}
			time.Sleep(time.Second)
		}

		n.requests.Wait()
		if n.rejected.Load() == 0 || n.timedOut.Load() > 0 {
			t.Errorf("%d were rejected on arrival, and %d after waiting", n.rejected.Load(), n.timedOut.Load())
		}

		time.Sleep(overloadMemory)
		if n.IsOverloaded() || n.slots.InUse() > 0 || n.pending > 0 {
			t.Errorf("afterwards: overloaded is %v, with %d slots and %d sends", n.IsOverloaded(), n.slots.InUse(), n.pending)
		}
	})
}

func TestStalledDatabaseIsNoOverload(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNode()
		n.cpu <- struct{}{}
		n.offer(300, 15*time.Second)
		<-n.cpu
		n.requests.Wait()

		if n.sent.Load() != 300 || n.IsOverloaded() {
			t.Errorf("%d of 300 were sent, and overloaded is %v", n.sent.Load(), n.IsOverloaded())
		}
	})
}

func TestPausedMessageNeedsASlotAgain(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		l := New(1, 0)
		first := l.Account(1)
		second := l.Account(2)
		ctx, cancel := context.WithTimeout(WithAccount(t.Context(), first), 10*time.Second)
		defer cancel()

		first.TryAcquire()
		first.Pause()
		if !second.TryAcquire() {
			t.Fatal("the paused message has kept its slot")
		}

		go Resume(ctx)
		synctest.Wait()
		second.Release()
		synctest.Wait()
		if second.TryAcquire() {
			t.Fatal("the resumed message has no slot")
		}

		// Without a free slot, it waits only once, and leaves time for the attempt.
		first.Pause()
		second.TryAcquire()
		start := time.Now()
		Resume(ctx)
		Resume(ctx)
		first.Release()
		if waited := time.Since(start); waited != 5*time.Second || l.slots.InUse() != 1 {
			t.Errorf("it waited for %v, and %d slots are in use", waited, l.slots.InUse())
		}
	})
}

func TestPausedMessageGoesAheadOfNewOnes(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNode()
		begun := n.Account(1000)
		begun.TryAcquire()
		begun.Pause()
		n.offer(10*capacity, 5*time.Second)

		before := n.sent.Load()
		Resume(WithAccount(t.Context(), begun))
		if ahead := n.sent.Load() - before; ahead > 8 {
			t.Errorf("it waited for %d messages", ahead)
		}
		begun.Release()
		n.requests.Wait()
	})
}

func TestFullLineRejectsOnlyRequestsOfBusyAccounts(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		n := newNode()
		n.maxPending = 5 * capacity
		n.offer(10*capacity, time.Second)
		if got := n.rejected.Load(); got > 0 {
			t.Errorf("%d sends of a burst were rejected", got)
		}

		time.Sleep(burstTime)
		busy := n.accounts[0]
		if busy.Enter(patience) || !n.IsOverloaded() {
			t.Error("want a rejection and an overloaded node")
		}
		if !busy.Enter(math.MaxInt64) {
			t.Error("an outbox item was rejected")
		}
		if !n.Account(1000).Enter(patience) {
			t.Error("a quiet account was rejected")
		}
		n.requests.Wait()
	})
}
