package store

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/admin"
	"session-manager/node/store/database"
)

// restOf returns how long a cliente still rests, as reported to its owner, or 0 if it doesn't.
func restOf(t *testing.T, a *Account) time.Duration {
	t.Helper()
	_, err := a.Container.Device(deadline(t))
	var rest *account.RestError
	if errors.As(err, &rest) {
		return rest.Left
	}
	if err != nil {
		t.Fatal(err)
	}
	return 0
}

// TestFaultB1Convictions checks that a conviction needs no fence, counts once per process, and applies whoever owns the
// cliente. Another crash doubles the rest, but not if another node died of the same cause.
func TestFaultB1Convictions(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		paired(t, s, 5, 10, "5491100000001")
		paired(t, s, 6, 11, "5491100000002")
		// The next owner raises the fence before the dead process is convicted.
		next := open(t, url, "n2")
		account, _ := own(t, next, 5, 20)
		judge, err := admin.OpenQuarantineStore(database.Config{URL: url, Process: ownership.Process{Node: "n1"}})
		if err != nil {
			t.Fatal(err)
		}
		defer judge.Close()
		convict := func(incarnation string, ago, want time.Duration) {
			t.Helper()
			p := ownership.Process{Node: "n1", Incarnation: incarnation}
			start := time.Now()
			rest, err := judge.Convict(ctx, admin.Crash{Cliente: 5, Process: p, Ago: ago, Cause: "panic: \x00\xff " + strings.Repeat("é", 500)})
			if err != nil || rest > want || rest < want-want/10-time.Second-time.Since(start) {
				t.Errorf("%s: %v, %v; want %v", incarnation, rest, err, want)
			}
		}
		convict("a", 0, admin.MinQuarantine)
		convict("a", 0, 0) // the restarted node reports it again
		convict("b", 0, admin.MinQuarantine)
		if rest := restOf(t, account); rest < admin.MinQuarantine-time.Minute || rest > admin.MinQuarantine {
			t.Errorf("owner is told to rest for %v", rest)
		}
		if other, _ := own(t, s, 6, 21); restOf(t, other) != 0 {
			t.Error("another cliente rests")
		}
		unpaired, _ := own(t, s, 7, 22)
		if _, err := judge.Convict(ctx, admin.Crash{Cliente: 7, Process: ownership.Process{Node: "n1", Incarnation: "a"}}); err != nil ||
			restOf(t, unpaired) == 0 {
			t.Errorf("one that crashed while it was paired does not rest: %v", err)
		}
		// The owner ends the rest early, and the cliente causes another crash.
		if err := account.Restrictions.EndRest(ctx); err != nil || restOf(t, account) != 0 {
			t.Errorf("the rest was not ended: %v", err)
		}
		convict("c", 0, 2*admin.MinQuarantine)
		for i := 2; i < 12; i++ {
			if err := account.Restrictions.EndRest(ctx); err != nil {
				t.Fatal(err)
			}
			convict(fmt.Sprint("c", i), 0, min(admin.MaxQuarantine, admin.MinQuarantine<<i))
		}
		// A late report counts from the time of the crash. This crash is older than the last one, so it has no effect.
		convict("late", time.Hour, 0)
		// Long afterwards, a crash counts as the first again.
		long := (admin.QuarantineMemory + admin.MaxQuarantine + time.Hour).Microseconds()
		if _, err := s.DB.Exec(ctx,
			"UPDATE crashes SET crashed_at = crashed_at - $1, rests_until = rests_until - $1 WHERE cliente = 5", long); err != nil {
			t.Fatal(err)
		}
		convict("d", 0, admin.MinQuarantine)
		// A former owner cannot end a rest.
		own(t, s, 5, 30)
		if err := account.Restrictions.EndRest(ctx); !errors.Is(err, ownership.ErrFenced) {
			t.Errorf("a stale owner ends a rest: %v", err)
		}
		if n, err := s.Pruner.ForgetCrashes(ctx, time.Hour); n != 0 || err != nil {
			t.Errorf("%d forgotten, %v", n, err)
		}
		if _, err := s.DB.Exec(ctx, "UPDATE crashes SET rests_until = rests_until - $1", 2*long); err != nil {
			t.Fatal(err)
		}
		if n, err := s.Pruner.ForgetCrashes(ctx, time.Hour); n != 2 || err != nil {
			t.Errorf("%d forgotten, %v; want 2", n, err)
		}
	})
}

// TestFaultB1Together checks that a panic in a transaction shared on SQLite reaches the goroutine that submitted the
// statement, which knows the cliente, and that the other statements succeed.
func TestFaultB1Together(t *testing.T) {
	t.Parallel()
	s := open(t, newSQLite(t), "n1")
	a, _ := own(t, s, 5, 10)
	other, _ := own(t, s, 6, 11)
	defer func() {
		if r := fmt.Sprint(recover()); !strings.Contains(r, "poison") || !strings.Contains(r, "crashes_test.go") {
			t.Errorf("recovered: %s", r)
		}
		if err := other.Guard.RunInGroup(deadline(t), func(ctx context.Context) error { return nil }); err != nil {
			t.Error(err)
		}
	}()
	_ = a.Guard.RunInGroup(deadline(t), func(ctx context.Context) error { panic("poison") })
}
