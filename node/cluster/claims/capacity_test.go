package claims

import (
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

func TestCapacityHasHysteresis(t *testing.T) {
	c := capacity{limit: 32}
	for _, step := range []struct {
		kept          int
		full, changed bool
	}{{31, false, false}, {32, true, true}, {32, true, false}, {31, true, false}, {30, false, true}, {31, false, false}} {
		if changed := c.update(step.kept); changed != step.changed || c.full != step.full {
			t.Errorf("%d accounts: full %v, changed %v", step.kept, c.full, changed)
		}
	}
	one := capacity{limit: 1}
	if !one.update(1) || !one.update(0) || one.full {
		t.Error("a node with a limit of 1 stays full after its account is released")
	}
}

// A node that is offered more accounts than its limit rejects the excess and keeps the rest.
func TestFullNodeRejectsExcessAccounts(t *testing.T) {
	k := newKeeperTest(t)
	full := fmt.Errorf("%w: raise ulimit -n", ErrFull)
	k.Keeper.capacity.limit = 2
	k.Keeper.capacity.err = full
	for c := ownership.Cliente(1); c <= 5; c++ {
		k.Keeper.Restore(c)
	}
	if n := k.Keeper.Count(); n != 2 {
		t.Errorf("%d accounts are kept, want 2", n)
	}
	_, _, err := k.Keeper.Session(t.Context(), 9, ownership.Urgent)
	if !errors.Is(err, full) || !strings.Contains(err.Error(), "ulimit -n") {
		t.Errorf("new account: got %v, want ErrFull with advice", err)
	}
	if _, err := k.Keeper.request(1, ownership.Urgent); err != nil {
		t.Errorf("account that is already kept: %v", err)
	}
}

func TestAccountsStartOnlyAsMemoryAllows(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k := newKeeperTest(t)
		want := func(when string, serving, queued int) {
			t.Helper()
			time.Sleep(startupTime * 2 / 3)
			if k.Serving() != serving || k.Queued() != queued {
				t.Errorf("%s: %d run and %d wait, want %d and %d", when, k.Serving(), k.Queued(), serving, queued)
			}
		}

		k.AllowStarts(2)
		for c := ownership.Cliente(1); c <= 5; c++ {
			k.Restore(c)
		}
		want("at first", 2, 3)

		k.AllowStarts(2)
		want("while two are starting", 2, 3)

		k.AllowStarts(2)
		want("after they have started", 4, 1)

		k.SetShortage(ErrFull)
		k.Restore(6)
		want("without memory", 4, 0)
	})
}
