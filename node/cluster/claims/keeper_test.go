package claims

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/cluster/internal/fake"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

func TestConcurrentRequestsStartOneSession(t *testing.T) {
	k := newKeeperTest(t)
	var all sync.WaitGroup
	for range 50 {
		all.Go(func() {
			_, token, err := k.Session(k.ctx, 5, ownership.Urgent)
			if want := (ownership.Token{Generation: 1, Revision: 101}); err != nil || token != want {
				t.Errorf("got token %v, err %v, want %v", token, err, want)
			}
		})
	}
	all.Wait()
	if n := k.sessions.Count(); n != 1 {
		t.Errorf("%d sessions were started", n)
	}
}

func TestAccountOwnedElsewhereIsNotAcquired(t *testing.T) {
	k := newKeeperTest(t)
	k.etcd.Keys[5] = fake.Key{Lease: 99, Revision: 50}
	if _, _, err := k.Session(k.ctx, 5, ownership.Urgent); !errors.Is(err, ownership.ErrNotOwner) {
		t.Errorf("got %v", err)
	}
	if k.Manages(5) || k.sessions.Count() != 0 {
		t.Error("an account owned by another node has an entry or a session")
	}
}

func TestRule3aKeyIsReadBack(t *testing.T) {
	k := newKeeperTest(t)
	k.etcd.LoseReply = 1
	if _, _, err := k.Session(k.ctx, 5, ownership.Urgent); err != nil {
		t.Fatal(err)
	}
	k.etcd.Mu.Lock()
	k.etcd.LoseReply = 2
	k.etcd.Mu.Unlock()
	wait(t, "release", k.Release(5, ownership.ErrReleased))
	if k.etcd.HasKey(5) {
		t.Error("the key exists after the release")
	}
}

// slowFences delays Raise, as the takeover delay does.
type slowFences struct {
	Fences
	wait time.Duration
}

func (f slowFences) Raise(ctx context.Context, c ownership.Cliente, t ownership.Token, onWait func()) error {
	onWait()
	time.Sleep(f.wait)
	return f.Fences.Raise(ctx, c, t, onWait)
}

// The key is created first. The session starts only after the fence has been raised and the takeover delay is over.
func TestRule3dStartIsLast(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k := newKeeperTest(t)
		k.Keeper.fences = slowFences{k.fences, k.timing.TakeoverDelay}
		k.Restore(5)
		time.Sleep(k.timing.TakeoverDelay - time.Millisecond)
		if !k.etcd.HasKey(5) || k.sessions.Count() != 0 {
			t.Errorf("during the takeover delay: key exists: %v, %d sessions", k.etcd.HasKey(5), k.sessions.Count())
		}
		time.Sleep(2 * time.Millisecond)
		if k.sessions.Count() != 1 {
			t.Error("no session after the takeover delay")
		}
	})
}

func TestFailedRaiseDeletesKey(t *testing.T) {
	k := newKeeperTest(t)
	k.fences.Err = ownership.ErrFenced
	if _, _, err := k.Session(k.ctx, 5, ownership.Urgent); !errors.Is(err, ownership.ErrFenced) {
		t.Errorf("got %v", err)
	}
	if k.etcd.HasKey(5) || k.sessions.Count() != 0 {
		t.Error("a session or key exists although the fence was not raised")
	}
}

func TestRule6ReleaseEndsTheSessionBeforeTheKey(t *testing.T) {
	k := newKeeperTest(t)
	k.sessions.Stuck = true
	if _, _, err := k.Session(k.ctx, 5, ownership.Urgent); err != nil {
		t.Fatal(err)
	}
	gone := k.Release(5, ownership.ErrDraining)
	if _, owned := k.Owned(5); owned {
		t.Error("the account is reported as owned while it is being released")
	}
	if !k.etcd.HasKey(5) {
		t.Fatal("the key was deleted before the session ended")
	}
	k.sessions.Started[0].End(nil)
	wait(t, "release", gone)
	if k.etcd.HasKey(5) {
		t.Error("the key exists after the release")
	}
}

func TestRequestDuringReleaseStartsNewSession(t *testing.T) {
	k := newKeeperTest(t)
	if _, _, err := k.Session(k.ctx, 5, ownership.Urgent); err != nil {
		t.Fatal(err)
	}
	k.sessions.Mu.Lock()
	k.sessions.Started[0].End(account.ErrPairingExpired)
	k.sessions.Mu.Unlock()
	_, token, err := k.Session(k.ctx, 5, ownership.Urgent)
	for err == nil && token.Revision == 101 { // until the keeper notices the end
		_, token, err = k.Session(k.ctx, 5, ownership.Urgent)
	}
	if err != nil || token.Revision != 102 {
		t.Errorf("got token %v, err %v", token, err)
	}
}

func TestLeaseLostEndsHoldsImmediately(t *testing.T) {
	k := newKeeperTest(t)
	k.sessions.Stuck = true
	if _, _, err := k.Session(k.ctx, 5, ownership.Urgent); err != nil {
		t.Fatal(err)
	}
	s := k.sessions.Started[0]
	sessions := k.LeaseLost(k.lease)
	if !errors.Is(context.Cause(s.Hold.Context()), ownership.ErrLeaseLost) {
		t.Errorf("hold: %v", context.Cause(s.Hold.Context()))
	}
	if len(sessions) != 1 {
		t.Fatalf("%d sessions to wait for", len(sessions))
	}
	select {
	case <-sessions[0]:
		t.Fatal("the session is reported as ended while it runs")
	default:
	}
	s.End(nil)
	wait(t, "the session's end", sessions[0])
	if !k.etcd.HasKey(5) {
		t.Error("the keeper deleted a key on a lost lease")
	}
}

func TestNothingIsTakenWithoutALease(t *testing.T) {
	k := newKeeperTest(t)
	k.LeaseLost(k.lease)
	k.SetRejection(ErrNoLease)
	if _, _, err := k.Session(k.ctx, 5, ownership.Urgent); !errors.Is(err, ErrNoLease) {
		t.Errorf("got %v", err)
	}
	k.grant(8)
	if _, _, err := k.Session(k.ctx, 5, ownership.Urgent); err != nil {
		t.Errorf("got %v", err)
	}
}

func TestKeyGoneStopsTheSession(t *testing.T) {
	k := newKeeperTest(t)
	_, token, err := k.Session(k.ctx, 5, ownership.Urgent)
	if err != nil {
		t.Fatal(err)
	}
	k.KeyGone(5, token.Revision-1) // an earlier incarnation of the key
	if _, owned := k.Owned(5); !owned {
		t.Fatal("the session stopped for a key of another revision")
	}
	k.KeyGone(5, token.Revision)
	wait(t, "the session's end", k.sessions.Started[0].Done)
	if err := k.sessions.Started[0].Hold.Check(time.Now()); !errors.Is(err, ownership.ErrNotOwner) {
		t.Errorf("hold: %v", err)
	}
}

func TestStrayIsDeleted(t *testing.T) {
	k := newKeeperTest(t)
	k.etcd.Keys[5] = fake.Key{Lease: 7, Revision: 42}
	k.Stray(5, k.lease, 42)
	for k.Manages(5) {
		changed := k.changed.Wait()
		if k.Manages(5) {
			wait(t, "stray", changed)
		}
	}
	if k.etcd.HasKey(5) || k.sessions.Count() != 0 {
		t.Error("the stray key still exists, or got a session")
	}
}

func TestDrainIdleFirst(t *testing.T) {
	k := newKeeperTest(t)
	for _, c := range []ownership.Cliente{1, 2, 3} {
		if _, _, err := k.Session(k.ctx, c, ownership.Urgent); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, err := k.Session(k.ctx, 1, ownership.Urgent); err != nil { // 1 is now the most recently used
		t.Fatal(err)
	}
	if order := k.LeastRecentlyUsed(); order[0] != 2 || order[1] != 3 || order[2] != 1 {
		t.Errorf("order %v", order)
	}
	k.SetRejection(ownership.ErrDraining)
	if left := k.Drain(k.ctx, 0); left != 0 {
		t.Errorf("%d left", left)
	}
	if _, _, err := k.Session(k.ctx, 1, ownership.Urgent); !errors.Is(err, ownership.ErrDraining) {
		t.Errorf("got %v", err)
	}
}

// After shutdown, requests fail immediately. Retries must still keep their interval, because it may take a while until
// the lease is known to be lost.
func TestRetriesKeepTheirIntervalAfterShutdown(t *testing.T) {
	k := newKeeperTest(t)
	const calls = 20
	k.etcd.Stuck = make(chan struct{}, calls)
	k.etcd.SetCut(true)
	k.Restore(5)
	wait(t, "the first call", k.etcd.Stuck)
	start := time.Now()
	k.end()
	for range calls - 1 {
		wait(t, "the next call", k.etcd.Stuck)
	}
	if elapsed, minimum := time.Since(start), (calls-2)*k.timing.Retry; elapsed < minimum { // the first two have no pause before them
		t.Errorf("%d calls in %v, want at least %v", calls, elapsed, minimum)
	}
}
