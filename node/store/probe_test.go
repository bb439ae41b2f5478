package store

import (
	"errors"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
)

// TestAStoreThatReturnsIsTold checks that when a full store has room again, the first account that notices wakes all
// the others, and none wakes earlier.
func TestAStoreThatReturnsIsTold(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		ctx := deadline(t)
		s := open(t, url, "n1")
		first, _ := own(t, s, 5, 10)
		second, _ := own(t, s, 6, 11)
		if err := first.Guard.Answers(ctx); err != nil {
			t.Fatal(err)
		}
		returned := second.Guard.Returned()
		do := func(statement string) {
			t.Helper()
			if _, err := s.DB.Exec(ctx, statement); err != nil {
				t.Fatal(err)
			}
		}
		do("ALTER TABLE probes RENAME TO elsewhere") // has the effect of a full disk
		s.Probe.Invalidate()
		if err := second.Guard.Answers(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
			t.Fatalf("without room: %v", err)
		}
		do("ALTER TABLE elsewhere RENAME TO probes")
		select {
		case <-returned:
			t.Fatal("told before anybody has found room")
		default:
		}
		testwait.Eventually(t, "the cached failure to expire", func() bool { return first.Guard.Answers(ctx) == nil })
		select {
		case <-returned:
		default:
			t.Error("who waits is not told")
		}
	})
}
