package store_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/admin"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// quarantineLeft returns the remaining quarantine of an account as reported to its owner, or 0 if there is none.
func quarantineLeft(t *testing.T, a *store.Account) time.Duration {
	t.Helper()
	_, err := a.Container.Device(storetest.Context(t))
	var quarantine *account.QuarantinedError
	if errors.As(err, &quarantine) {
		return quarantine.Remaining
	}
	if err != nil {
		t.Fatal(err)
	}
	return 0
}

// TestQuarantine checks that a quarantine needs no fence, counts once per crashed process, and applies to whichever
// node owns the account. Another crash doubles it, unless that crash happened during the same quarantine.
func TestQuarantine(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		storetest.PairedAccount(t, s, 5, 10, "5491100000001")
		storetest.PairedAccount(t, s, 6, 11, "5491100000002")
		// The next owner raises the fence before the crash is reported.
		next := storetest.Open(t, url, "n2")
		account, _ := storetest.Acquire(t, next, 5, 20)
		watcher, err := admin.OpenQuarantineStore(database.Config{URL: url, Process: ownership.Process{Node: "n1"}})
		if err != nil {
			t.Fatal(err)
		}
		defer watcher.Close()
		reportCrash := func(incarnation string, ago, want time.Duration) {
			t.Helper()
			p := ownership.Process{Node: "n1", Incarnation: incarnation}
			start := time.Now()
			quarantine, err := watcher.Quarantine(ctx, admin.Crash{
				Cliente: 5, Process: p, Ago: ago, Cause: "panic: \x00\xff " + strings.Repeat("é", 500),
			})
			if err != nil || quarantine > want || quarantine < want-want/10-time.Second-time.Since(start) {
				t.Errorf("%s: %v, %v; want %v", incarnation, quarantine, err, want)
			}
		}
		reportCrash("a", 0, admin.MinQuarantine)
		reportCrash("a", 0, 0) // the restarted node reports it again
		reportCrash("b", 0, admin.MinQuarantine)
		if quarantine := quarantineLeft(t, account); quarantine < admin.MinQuarantine-time.Minute || quarantine > admin.MinQuarantine {
			t.Errorf("the owner sees a quarantine of %v", quarantine)
		}
		if other, _ := storetest.Acquire(t, s, 6, 21); quarantineLeft(t, other) != 0 {
			t.Error("another account is quarantined")
		}
		unpaired, _ := storetest.Acquire(t, s, 7, 22)
		if _, err := watcher.Quarantine(ctx, admin.Crash{Cliente: 7, Process: ownership.Process{Node: "n1", Incarnation: "a"}}); err != nil ||
			quarantineLeft(t, unpaired) == 0 {
			t.Errorf("an account that crashed during pairing is not quarantined: %v", err)
		}
		// The owner ends the quarantine early, and the account causes another crash.
		if err := account.Restrictions.EndQuarantine(ctx); err != nil || quarantineLeft(t, account) != 0 {
			t.Errorf("the quarantine did not end: %v", err)
		}
		reportCrash("c", 0, 2*admin.MinQuarantine)
		for i := 2; i < 12; i++ {
			if err := account.Restrictions.EndQuarantine(ctx); err != nil {
				t.Fatal(err)
			}
			reportCrash(fmt.Sprint("c", i), 0, min(admin.MaxQuarantine, admin.MinQuarantine<<i))
		}
		// A late report counts from the time of the crash. This crash is older than the last one, so it has no effect.
		reportCrash("late", time.Hour, 0)
		// Long afterwards, a crash counts as the first again.
		long := (admin.QuarantineMemory + admin.MaxQuarantine + time.Hour).Microseconds()
		if _, err := s.DB.Exec(ctx,
			"UPDATE crashes SET crashed_at = crashed_at - $1, rests_until = rests_until - $1 WHERE cliente = 5", long); err != nil {
			t.Fatal(err)
		}
		reportCrash("d", 0, admin.MinQuarantine)
		// A stale owner can't end a quarantine.
		storetest.Acquire(t, s, 5, 30)
		if err := account.Restrictions.EndQuarantine(ctx); !errors.Is(err, ownership.ErrFenced) {
			t.Errorf("a stale owner ended the quarantine: got %v, want ErrFenced", err)
		}
		if n, err := s.Pruner.PruneCrashes(ctx, time.Hour); n != 0 || err != nil {
			t.Errorf("pruned %d, %v; want 0", n, err)
		}
		if _, err := s.DB.Exec(ctx, "UPDATE crashes SET rests_until = rests_until - $1", 2*long); err != nil {
			t.Fatal(err)
		}
		if n, err := s.Pruner.PruneCrashes(ctx, time.Hour); n != 2 || err != nil {
			t.Errorf("pruned %d, %v; want 2", n, err)
		}
	})
}

// TestPanicInAGroupCommitReachesItsCaller checks that a panic in a shared SQLite transaction is raised in the goroutine
// that submitted the job, because only that goroutine knows the account. Other jobs still succeed.
func TestPanicInAGroupCommitReachesItsCaller(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	a, _ := storetest.Acquire(t, s, 5, 10)
	other, _ := storetest.Acquire(t, s, 6, 11)
	defer func() {
		if r := fmt.Sprint(recover()); !strings.Contains(r, "poison") || !strings.Contains(r, "quarantine_test.go") {
			t.Errorf("recovered: %s", r)
		}
		if err := other.Guard.RunInGroup(storetest.Context(t), func(ctx context.Context) error { return nil }); err != nil {
			t.Error(err)
		}
	}()
	_ = a.Guard.RunInGroup(storetest.Context(t), func(ctx context.Context) error { panic("poison") })
}
