package claims

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// A node never keeps more unpaired accounts than its limit. A paired account is always accepted, and an account that
// gets paired no longer counts.
func TestUnpairedAccountsAreLimited(t *testing.T) {
	k := newKeeperTest(t)
	k.unpaired.limit = 3
	paired := map[ownership.Cliente]bool{100: true}
	var storeErr error
	k.unpaired.paired = func(_ context.Context, c ownership.Cliente) (bool, error) { return paired[c], storeErr }
	for c := ownership.Cliente(1); c <= 3; c++ {
		if _, _, err := k.Session(k.ctx, c, ownership.Urgent); err != nil {
			t.Fatal(err)
		}
	}
	for c := ownership.Cliente(4); c < 50; c++ {
		if _, _, err := k.Session(k.ctx, c, ownership.Urgent); !errors.Is(err, ErrTooManyUnpaired) {
			t.Fatalf("account %s: got %v, want ErrTooManyUnpaired", c, err)
		}
	}
	if _, _, err := k.Session(k.ctx, 2, ownership.Urgent); err != nil {
		t.Errorf("account that is already running: %v", err)
	}
	if _, _, err := k.Session(k.ctx, 100, ownership.Urgent); err != nil {
		t.Errorf("paired account: %v", err)
	}
	k.Restore(101) // restored accounts are paired according to the store
	if storeErr = errors.New("store is away"); true {
		if _, _, err := k.Session(k.ctx, 5, ownership.Urgent); !errors.Is(err, storeErr) {
			t.Errorf("store unavailable: got %v, want the store's error", err)
		}
	}
	storeErr = nil
	k.sessions.At(0).Linked.Store(true)
	if _, _, err := k.Session(k.ctx, 6, ownership.Urgent); err != nil {
		t.Errorf("after one was paired: %v", err)
	}
	if _, _, err := k.Session(k.ctx, 7, ownership.Urgent); !errors.Is(err, ErrTooManyUnpaired) {
		t.Errorf("next account: got %v, want ErrTooManyUnpaired", err)
	}
	wait(t, "the release", k.Release(6, ownership.ErrReleased))
	if _, _, err := k.Session(k.ctx, 7, ownership.Urgent); err != nil {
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
func TestLinkingAccountIsNotReleased(t *testing.T) {
	k := newKeeperTest(t)
	if _, _, err := k.Session(k.ctx, 1, ownership.Urgent); err != nil {
		t.Fatal(err)
	}
	k.mu.Lock()
	gone := k.entries[1].gone
	k.mu.Unlock()
	k.sessions.At(0).IsLinking.Store(true)
	now := time.Now()
	k.ReleaseIdleUnpaired(now)
	k.ReleaseIdleUnpaired(now.Add(time.Hour))
	if !k.runs(1) {
		t.Fatal("the account was released while it was being linked")
	}
	k.sessions.At(0).IsLinking.Store(false)
	k.ReleaseIdleUnpaired(now.Add(time.Hour))
	wait(t, "the release", gone)
}

// An unpaired account without requests is released and its stored data deleted. One that is paired or gets requests
// stays. For an account that was unlinked, the time starts at the unlinking.
func TestIdleUnpairedAccountIsReleased(t *testing.T) {
	k := newKeeperTest(t)
	start := time.Now()
	for c := ownership.Cliente(1); c <= 3; c++ {
		if _, _, err := k.Session(k.ctx, c, ownership.Urgent); err != nil {
			t.Fatal(err)
		}
	}
	k.sessions.At(1).Linked.Store(true)
	checkIdle := func(after time.Duration) { k.ReleaseIdleUnpaired(start.Add(after)) }
	setLastUse := func(c ownership.Cliente, after time.Duration) {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.entries[c].used = start.Add(after)
	}
	checkIdle(time.Second)
	setLastUse(3, defaultUnpairedIdle)
	setLastUse(1, 0)
	k.mu.Lock()
	gone := k.entries[1].gone
	k.entries[1].used = start.Add(-time.Hour) // deleteUnpaired compares it with the real time
	k.mu.Unlock()
	checkIdle(defaultUnpairedIdle + 2*time.Second)
	wait(t, "the release of the idle account", gone)
	k.sessions.At(1).Linked.Store(false)
	setLastUse(2, 0)
	setLastUse(3, time.Hour)
	checkIdle(time.Hour)
	if !k.runs(2) || !k.runs(3) {
		t.Error("an account that was just unlinked or just requested was released")
	}
	testwait.Eventually(t, "the account's data to be deleted", func() bool {
		k.fences.Mu.Lock()
		defer k.fences.Mu.Unlock()
		return slices.Equal(k.fences.DeletedUnpaired, []ownership.Cliente{1})
	})
	// If the codes expire while requests still come, the row stays and the account starts again.
	k.sessions.At(2).End(account.ErrPairingExpired)
	if _, _, err := k.Session(k.ctx, 3, ownership.Urgent); err != nil {
		t.Error(err)
	}
	if k.fences.Mu.Lock(); len(k.fences.DeletedUnpaired) != 1 {
		t.Errorf("deleted accounts: %v, want one", k.fences.DeletedUnpaired)
	}
	k.fences.Mu.Unlock()
	// If the codes expire after the requests have stopped, the data is deleted immediately, without waiting for the
	// idle timeout.
	setLastUse(2, -2*recentUse)
	k.sessions.At(1).End(account.ErrPairingExpired)
	testwait.Eventually(t, "the account's data to be deleted", func() bool {
		k.fences.Mu.Lock()
		defer k.fences.Mu.Unlock()
		return slices.Equal(k.fences.DeletedUnpaired, []ownership.Cliente{1, 2})
	})
}

// A restored account that has been deleted in the meantime is released immediately, because no request asked for it.
func TestRestoredAccountWithoutCredentialsIsReleased(t *testing.T) {
	k := newKeeperTest(t)
	k.Restore(1)
	if _, _, err := k.Session(k.ctx, 2, ownership.Urgent); err != nil {
		t.Fatal(err)
	}
	k.mu.Lock()
	restored := k.entries[1]
	k.mu.Unlock()
	wait(t, "the restored account to start", restored.started)
	for i := range 2 {
		k.sessions.At(i).State.Store(account.QRRequired)
	}
	k.ReleaseIdleUnpaired(time.Now())
	wait(t, "the release", restored.gone)
	if !k.runs(2) {
		t.Error("a requested account was released too")
	}
}
