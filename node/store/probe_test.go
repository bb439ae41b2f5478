package store

import (
	"errors"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

// TestRecoveryWakesWaitingAccounts checks that when a full database has space again, the first account that notices
// wakes all others, and that none wakes earlier.
func TestRecoveryWakesWaitingAccounts(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		ctx := testContext(t)
		s := openStore(t, url, "n1")
		first, _ := acquire(t, s, 5, 10)
		second, _ := acquire(t, s, 6, 11)
		if err := first.Guard.Answers(ctx); err != nil {
			t.Fatal(err)
		}
		recovered := second.Guard.Returned()
		do := func(statement string) {
			t.Helper()
			if _, err := s.DB.Exec(ctx, statement); err != nil {
				t.Fatal(err)
			}
		}
		do("ALTER TABLE probes RENAME TO elsewhere") // has the effect of a full disk
		s.Probe.Invalidate()
		if err := second.Guard.Answers(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
			t.Fatalf("without space: got %v, want ErrStoreUnavailable", err)
		}
		do("ALTER TABLE elsewhere RENAME TO probes")
		select {
		case <-recovered:
			t.Fatal("recovery was signaled before a probe succeeded")
		default:
		}
		testwait.Eventually(t, "the cached failure to expire", func() bool { return first.Guard.Answers(ctx) == nil })
		select {
		case <-recovered:
		default:
			t.Error("recovery was not signaled")
		}
	})
}
