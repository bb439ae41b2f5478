package claims

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// acquireTime is how long an acquisition takes in these tests.
const acquireTime = 10 * time.Millisecond

// busyFences takes acquireTime for each raise, and records the order of the accounts.
type busyFences struct {
	Fences
	mu     sync.Mutex // guards raised
	raised []ownership.Cliente
}

func (f *busyFences) Raise(_ context.Context, c ownership.Cliente, _ ownership.Token, _ func()) error {
	f.mu.Lock()
	f.raised = append(f.raised, c)
	f.mu.Unlock()
	time.Sleep(acquireTime)
	return nil
}

// restoreMany queues the accounts from 1 to n.
func (k *keeperTest) restoreMany(n ownership.Cliente) {
	for c := range n {
		k.Restore(c + 1)
	}
}

// renew records a successful renewal of the lease, with the default TTL.
func (k *keeperTest) renew() { k.lease.RecordRenewal(time.Now(), time.Now(), k.timing.TTL) }

// startsDuring returns how many sessions start during the next acquireTime.
func (k *keeperTest) startsDuring() int {
	synctest.Wait()
	before := k.sessions.Count()
	time.Sleep(acquireTime)
	synctest.Wait()
	return k.sessions.Count() - before
}

// newBusyKeeperTest returns a keeper with busyFences and a lease that must be renewed.
func newBusyKeeperTest(t *testing.T) (*keeperTest, *busyFences) {
	k := newKeeperTest(t)
	fences := &busyFences{Fences: k.fences}
	k.Keeper.fences = fences
	k.lease = ownership.NewLease(8, time.Now(), k.timing.TTL, k.timing.Margin)
	k.LeaseGranted(k.lease, 1)
	return k, fences
}

// The limit on unpaired accounts sends most of these requests through admit, which must keep their priority.
func TestSendsStartBeforePollsAndPollsBeforeTheRest(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k, fences := newBusyKeeperTest(t)
		k.mu.Lock()
		k.queue = ownership.NewQueue(1, time.Now())
		k.unpaired.limit, k.unpaired.paired = 1, func(context.Context, ownership.Cliente) (bool, error) { return true, nil }
		k.mu.Unlock()
		k.Restore(1) // uses up the burst
		synctest.Wait()
		k.Restore(2)
		k.Restore(3)
		var requests sync.WaitGroup
		for _, r := range []struct {
			cliente  ownership.Cliente
			priority ownership.Priority
		}{{12, ownership.Polled}, {11, ownership.Polled}, {10, ownership.Polled}, {21, ownership.Urgent}, {3, ownership.Urgent},
			{20, ownership.Urgent}} {
			requests.Go(func() { _, _, _ = k.Session(k.ctx, r.cliente, r.priority) })
			synctest.Wait()
		}
		for range 8 {
			k.renew()
			time.Sleep(time.Second)
		}
		requests.Wait()
		fences.mu.Lock()
		defer fences.mu.Unlock()
		if want := []ownership.Cliente{1, 21, 3, 20, 12, 11, 10, 2}; !slices.Equal(fences.raised, want) {
			t.Errorf("accounts started in the order %v, want %v", fences.raised, want)
		}
	})
}

func TestStartsBackOffWhileASendWaits(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k, _ := newBusyKeeperTest(t)
		k.restoreMany(500)
		usual := k.startsDuring()
		if _, _, err := k.Session(k.ctx, 999, ownership.Polled); err != nil {
			t.Fatal(err)
		}
		if n := k.startsDuring(); n != usual {
			t.Errorf("%d starts at a time after a poll, want the usual %d", n, usual)
		}
		if _, _, err := k.Session(k.ctx, 1000, ownership.Urgent); err != nil {
			t.Fatal(err)
		}
		if n := k.startsDuring(); n == 0 || n > usual/8 {
			t.Errorf("%d starts at a time after a send, want a few; %d are usual", n, usual)
		}
		time.Sleep(urgentWindow / 2)
		k.renew()
		time.Sleep(urgentWindow / 2)
		if n := k.startsDuring(); n != usual {
			t.Errorf("%d starts at a time once no send waits, want the usual %d", n, usual)
		}
	})
}

func TestStartsBackOffWhileARenewalIsLate(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k, _ := newBusyKeeperTest(t)
		time.Sleep(k.timing.Renew + renewalSlack + time.Millisecond)
		k.restoreMany(200)
		late := k.startsDuring()
		k.renew()
		time.Sleep(acquireTime)
		if usual := k.startsDuring(); late == 0 || late > usual/8 {
			t.Errorf("%d starts at a time while the renewal was late, and %d afterwards", late, usual)
		}
	})
}

// The takeover delay counts from each account's raise, so a limit on the accounts that wait would multiply it.
func TestAccountsWaitForTheirFormerOwnerConcurrently(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k := newKeeperTest(t)
		k.Keeper.fences = slowFences{k.fences, k.timing.TakeoverDelay}
		k.restoreMany(200)
		time.Sleep(k.timing.TakeoverDelay + time.Millisecond)
		if n := k.sessions.Count(); n != 200 {
			t.Errorf("%d sessions after one takeover delay, want 200", n)
		}
	})
}

func TestFailedAcquisitionsMakeRoom(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k := newKeeperTest(t)
		k.fences.Fail(ownership.ErrFenced)
		k.restoreMany(200)
		synctest.Wait()
		if n := k.Count(); n != 0 {
			t.Errorf("%d accounts are still queued or being acquired", n)
		}
	})
}

// stuckFences blocks the raise of one account.
type stuckFences struct {
	Fences
	stuck ownership.Cliente
}

func (f stuckFences) Raise(ctx context.Context, c ownership.Cliente, _ ownership.Token, _ func()) error {
	if c == f.stuck {
		<-ctx.Done()
	}
	return ctx.Err()
}

func TestStuckAcquisitionDoesNotProlongTheBackOff(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k := newKeeperTest(t)
		k.Keeper.fences = stuckFences{k.fences, 999}
		if _, err := k.request(999, ownership.Urgent); err != nil {
			t.Fatal(err)
		}
		k.restoreMany(10)
		time.Sleep(urgentWindow + 2*backOffCheck)
		if n := k.sessions.Count(); n != 10 {
			t.Errorf("%d sessions after the back-off, want 10", n)
		}
	})
}
