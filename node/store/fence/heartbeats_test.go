package fence_test

import (
	"context"
	"errors"
	"maps"
	"testing"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/fence"
	"session-manager/node/store/storetest"
)

func token(revision int64) ownership.Token { return ownership.Token{Generation: 1, Revision: revision} }

const heartbeatMaxAge = time.Hour // longer than any test runs

// takeOver returns two nodes. n1 ran account 5 with token 10, and n2 has raised the fence to token 20. If heartbeat is
// true, n1 is running on heartbeats.
func takeOver(t *testing.T, url string, heartbeat bool) (n1, n2 *store.Store, hold *ownership.Hold) {
	n1, n2 = storetest.Open(t, url, "n1"), storetest.Open(t, url, "n2")
	_, hold = storetest.Acquire(t, n1, 5, 10)
	expectSettled(t, n1, 5, 10, true)
	if heartbeat {
		if _, err := n1.Heartbeats.Poll(storetest.Context(t)); err != nil {
			t.Fatal(err)
		}
	}
	former, _, err := n2.Fences.Raise(storetest.Context(t), 5, token(20), nil)
	if want := (fence.Fence{Token: token(10), Process: n1.DB.Process}); err != nil || former != want {
		t.Fatalf("the former fence is %+v (%v), want %+v", former, err, want)
	}
	return n1, n2, hold
}

func expectSettled(t *testing.T, s *store.Store, c ownership.Cliente, revision int64, want bool) {
	t.Helper()
	if got, err := s.Fences.Settle(storetest.Context(t), c, token(revision), false, heartbeatMaxAge); got != want || err != nil {
		t.Errorf("settle %d of %s: %v, %v; want %v", revision, s.DB.Process.Node, got, err, want)
	}
}

// TestPollFindsARaisedFence checks rule 5: a poll first renews the heartbeat and then reads the fences.
func TestPollFindsARaisedFence(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		n1, n2, _ := takeOver(t, url, false)
		if err := n1.Identity.PutIdentity(storetest.Context(t), ownership.Identity{UUID: "u", Generation: 3}); err != nil {
			t.Fatal(err)
		}
		storetest.Acquire(t, n1, 6, 11)
		st, err := n1.Heartbeats.Poll(storetest.Context(t))
		if want := map[ownership.Cliente]bool{6: true}; err != nil || st.Generation != 3 || !maps.Equal(st.Clientes, want) {
			t.Errorf("n1: %+v, %v", st, err)
		}
		if st, err := n2.Heartbeats.Poll(storetest.Context(t)); err != nil || !maps.Equal(st.Clientes, map[ownership.Cliente]bool{5: true}) {
			t.Errorf("n2: %+v, %v", st, err)
		}
		running, err := n1.Heartbeats.RunningOnHeartbeats(storetest.Context(t), heartbeatMaxAge)
		want := map[string]bool{n1.DB.Process.Incarnation: true, n2.DB.Process.Incarnation: true}
		if err != nil || !maps.Equal(running, want) {
			t.Errorf("running on heartbeats: %v, %v; want both nodes", running, err)
		}
		if err := n2.Heartbeats.EndHeartbeat(storetest.Context(t)); err != nil {
			t.Fatal(err)
		}
		if running, err := n1.Heartbeats.RunningOnHeartbeats(storetest.Context(t), heartbeatMaxAge); err != nil || len(running) != 1 {
			t.Errorf("running on heartbeats: %v, %v; want one node", running, err)
		}
	})
}

func TestTakeoverWaitsForAnOwnerWithAHeartbeat(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		n1, n2, hold := takeOver(t, url, true)
		expectSettled(t, n2, 5, 20, false)
		if err := n1.Fences.MarkStopped(storetest.Context(t), 5, token(9)); err != nil { // a session under an older token
			t.Fatal(err)
		}
		expectSettled(t, n2, 5, 20, false)
		if err := n1.Fences.MarkStopped(storetest.Context(t), 5, hold.Token()); err != nil {
			t.Fatal(err)
		}
		expectSettled(t, n2, 5, 20, true)

		// Now n2 runs on heartbeats. The wait for it ends when its heartbeat expires or is ended.
		if _, err := n2.Heartbeats.Poll(storetest.Context(t)); err != nil {
			t.Fatal(err)
		}
		n3 := storetest.Open(t, url, "n3")
		if _, _, err := n3.Fences.Raise(storetest.Context(t), 5, token(30), nil); err != nil {
			t.Fatal(err)
		}
		expectSettled(t, n3, 5, 30, false)
		if ok, err := n3.Fences.Settle(storetest.Context(t), 5, token(30), false, 0); !ok || err != nil {
			t.Errorf("settling after an expired heartbeat: %v, %v; want true", ok, err)
		}
		if _, err := n3.Heartbeats.Poll(storetest.Context(t)); err != nil {
			t.Fatal(err)
		}
		if _, _, err := n2.Fences.Raise(storetest.Context(t), 5, token(40), nil); err != nil {
			t.Fatal(err)
		}
		expectSettled(t, n2, 5, 40, false)
		if err := n3.Heartbeats.EndHeartbeat(storetest.Context(t)); err != nil {
			t.Fatal(err)
		}
		expectSettled(t, n2, 5, 40, true)
	})
}

func TestTakeoverDoesNotWaitWithoutAHeartbeat(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		_, n2, _ := takeOver(t, url, false)
		expectSettled(t, n2, 5, 20, true)
	})
}

// TestRule3bFenceKeepsTheFormerOwner checks that if a successor never ran, the next owner must wait for the owner
// before it.
func TestRule3bFenceKeepsTheFormerOwner(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		n1, n2, _ := takeOver(t, url, true)
		expectSettled(t, n2, 5, 20, false)
		n3 := storetest.Open(t, url, "n3")
		former, _, err := n3.Fences.Raise(storetest.Context(t), 5, token(30), nil)
		if want := (fence.Fence{Token: token(10), Process: n1.DB.Process}); err != nil || former != want {
			t.Fatalf("the former fence is %+v (%v), want %+v", former, err, want)
		}
		expectSettled(t, n3, 5, 30, false)
		if _, err := n2.Fences.Settle(storetest.Context(t), 5, token(20), true, heartbeatMaxAge); !errors.Is(err, ownership.ErrFenced) {
			t.Errorf("n2 settled n3's fence: got %v, want ErrFenced", err)
		}
		if stopped, err := n3.Fences.HasStopped(storetest.Context(t), 5); stopped || err != nil {
			t.Errorf("stopped: %v, %v", stopped, err)
		}
		if err := n1.Heartbeats.MarkAllStopped(storetest.Context(t), token(10)); err != nil {
			t.Fatal(err)
		}
		if stopped, err := n3.Fences.HasStopped(storetest.Context(t), 5); !stopped || err != nil {
			t.Errorf("stopped: %v, %v", stopped, err)
		}
		expectSettled(t, n3, 5, 30, true)
	})
}

// TestTokenSwapDuringWrites checks that a running session's token can be swapped once etcd is reachable again, and that
// writes then carry the new token.
func TestTokenSwapDuringWrites(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		_, device, hold := storetest.PairedAccount(t, s, 5, 10, "5491155")
		d := storetest.Stores(device)
		stop, written := make(chan struct{}), make(chan error, 1)
		go func() {
			for n := 0; ; n++ {
				select {
				case <-stop:
					written <- nil
					return
				default:
				}
				if err := d.PutSession(context.Background(), "them:1", []byte{byte(n)}); err != nil {
					written <- err
					return
				}
			}
		}()
		lease := ownership.NewLease(2, time.Now(), time.Hour, time.Second)
		for revision := int64(11); revision < 31; revision++ {
			err := hold.Swap(token(revision), lease, func(old ownership.Token) error {
				return s.Fences.Swap(storetest.Context(t), 5, old, token(revision))
			})
			if err != nil {
				t.Fatal(err)
			}
		}
		close(stop)
		if err := <-written; err != nil {
			t.Errorf("a write was fenced by its own token swap: %v", err)
		}
		if err := s.Fences.Swap(storetest.Context(t), 5, token(29), token(30)); err != nil {
			t.Errorf("repeating a swap: %v", err)
		}
		if err := s.Fences.Swap(storetest.Context(t), 5, token(10), token(99)); !errors.Is(err, ownership.ErrFenced) {
			t.Errorf("a swap from a stale token: %v", err)
		}
		if err := storetest.Open(t, url, "n2").Fences.Swap(storetest.Context(t), 5, token(30), token(31)); !errors.Is(err, ownership.ErrFenced) {
			t.Errorf("a swap by another process: %v", err)
		}
	})
}
