package claims

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// TestFaultB6Bound: a node never keeps more unpaired accounts than its limit. A paired account is always accepted, and an account
// that gets paired no longer counts.
func TestFaultB6Bound(t *testing.T) {
	k := newKeeperTest(t)
	k.unpaired.most = 3
	paired := map[ownership.Cliente]bool{100: true}
	var away error
	k.unpaired.paired = func(_ context.Context, c ownership.Cliente) (bool, error) { return paired[c], away }
	for c := ownership.Cliente(1); c <= 3; c++ {
		if _, _, err := k.Session(k.ctx, c); err != nil {
			t.Fatal(err)
		}
	}
	for c := ownership.Cliente(4); c < 50; c++ {
		if _, _, err := k.Session(k.ctx, c); !errors.Is(err, ErrCrowded) {
			t.Fatalf("cliente %s: %v", c, err)
		}
	}
	if _, _, err := k.Session(k.ctx, 2); err != nil {
		t.Errorf("one that is here: %v", err)
	}
	if _, _, err := k.Session(k.ctx, 100); err != nil {
		t.Errorf("a paired one: %v", err)
	}
	k.Restore(101) // restored accounts are paired according to the store
	if away = errors.New("store is away"); true {
		if _, _, err := k.Session(k.ctx, 5); !errors.Is(err, away) {
			t.Errorf("not known: %v", err)
		}
	}
	away = nil
	k.sessions.At(0).Linked.Store(true)
	if _, _, err := k.Session(k.ctx, 6); err != nil {
		t.Errorf("after one was paired: %v", err)
	}
	if _, _, err := k.Session(k.ctx, 7); !errors.Is(err, ErrCrowded) {
		t.Errorf("the next: %v", err)
	}
	wait(t, "the end of one", k.Release(6, ownership.ErrReleased))
	if _, _, err := k.Session(k.ctx, 7); err != nil {
		t.Errorf("after one has ended: %v", err)
	}
}

// runs reports whether the account's session runs here and isn't being released.
func (k *keeperTest) runs(c ownership.Cliente) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	en, ok := k.entries[c]
	return ok && en.machine.Phase() == ownership.Running
}

// An account whose user is signing with a passkey stays until that is over, even without requests.
func TestLinkingIsNotCutShort(t *testing.T) {
	k := newKeeperTest(t)
	if _, _, err := k.Session(k.ctx, 1); err != nil {
		t.Fatal(err)
	}
	k.mu.Lock()
	gone := k.entries[1].gone
	k.mu.Unlock()
	k.sessions.At(0).Busy.Store(true)
	now := time.Now()
	k.EndUnasked(now)
	k.EndUnasked(now.Add(time.Hour))
	if !k.runs(1) {
		t.Fatal("it was given up")
	}
	k.sessions.At(0).Busy.Store(false)
	k.EndUnasked(now.Add(time.Hour))
	wait(t, "its end", gone)
}

// TestFaultB6Unasked: an unpaired account without requests is released and its stored data deleted. One that is paired or gets
// requests stays. For an account that was unlinked, the time starts at the unlinking.
func TestFaultB6Unasked(t *testing.T) {
	k := newKeeperTest(t)
	begun := time.Now()
	for c := ownership.Cliente(1); c <= 3; c++ {
		if _, _, err := k.Session(k.ctx, c); err != nil {
			t.Fatal(err)
		}
	}
	k.sessions.At(1).Linked.Store(true)
	look := func(after time.Duration) { k.EndUnasked(begun.Add(after)) }
	asked := func(c ownership.Cliente, after time.Duration) {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.entries[c].used = begun.Add(after)
	}
	look(time.Second)
	asked(3, unaskedFor)
	asked(1, 0)
	k.mu.Lock()
	gone := k.entries[1].gone
	k.entries[1].used = begun.Add(-time.Hour) // forsake compares it with the real time
	k.mu.Unlock()
	look(unaskedFor + 2*time.Second)
	wait(t, "the end of the one that nobody asks for", gone)
	k.sessions.At(1).Linked.Store(false)
	asked(2, 0)
	asked(3, time.Hour)
	look(time.Hour)
	if !k.runs(2) || !k.runs(3) {
		t.Error("one that was unlinked a moment ago, or is asked for, was ended")
	}
	k.eventually(t, func() bool {
		k.fences.Mu.Lock()
		defer k.fences.Mu.Unlock()
		return slices.Equal(k.fences.Forsaken, []ownership.Cliente{1})
	})
	// If the codes expire while requests still come, the row stays and the account starts again.
	k.sessions.At(2).End(account.ErrPairingExpired)
	if _, _, err := k.Session(k.ctx, 3); err != nil {
		t.Error(err)
	}
	if k.fences.Mu.Lock(); len(k.fences.Forsaken) != 1 {
		t.Errorf("forsaken: %v", k.fences.Forsaken)
	}
	k.fences.Mu.Unlock()
	// If the codes expire after the requests have stopped, the data is deleted at once: the codes expire before unaskedFor.
	asked(2, -2*askedLately)
	k.sessions.At(1).End(account.ErrPairingExpired)
	k.eventually(t, func() bool {
		k.fences.Mu.Lock()
		defer k.fences.Mu.Unlock()
		return slices.Equal(k.fences.Forsaken, []ownership.Cliente{1, 2})
	})
}

// A restored account that has been deleted in the meantime is released at once, because no request asked for it.
func TestRestoredInVain(t *testing.T) {
	k := newKeeperTest(t)
	k.Restore(1)
	if _, _, err := k.Session(k.ctx, 2); err != nil {
		t.Fatal(err)
	}
	k.mu.Lock()
	restored := k.entries[1]
	k.mu.Unlock()
	wait(t, "the restored one", restored.started)
	for i := range 2 {
		k.sessions.At(i).State.Store(account.QRRequired)
	}
	k.EndUnasked(time.Now())
	wait(t, "its end", restored.gone)
	if !k.runs(2) {
		t.Error("one that somebody has asked for is given up too")
	}
}
