package claims

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"session-manager/node/ownership"
)

func TestCapacityDoesNotWaver(t *testing.T) {
	c := capacity{most: 32}
	for _, step := range []struct {
		kept          int
		full, changed bool
	}{{31, false, false}, {32, true, true}, {32, true, false}, {31, true, false}, {30, false, true}, {31, false, false}} {
		if changed := c.update(step.kept); changed != step.changed || c.full != step.full {
			t.Errorf("%d kept: full %v, news %v", step.kept, c.full, changed)
		}
	}
	one := capacity{most: 1}
	if !one.update(1) || !one.update(0) || one.full {
		t.Error("a node for one cliente does not notice that it has gone")
	}
}

// A node that takes over more accounts than it can hold refuses the excess and keeps the rest.
func TestFaultF9TakesWhatItCanHold(t *testing.T) {
	k := newKeeperTest(t)
	full := fmt.Errorf("%w: raise ulimit -n", ErrFull)
	k.Keeper.capacity = capacity{most: 2, why: full}
	for c := ownership.Cliente(1); c <= 5; c++ {
		k.Keeper.Restore(c)
	}
	if n := k.Keeper.Count(); n != 2 {
		t.Errorf("%d clientes are kept, want 2", n)
	}
	_, _, err := k.Keeper.Session(t.Context(), 9)
	if !errors.Is(err, full) || !strings.Contains(err.Error(), "ulimit -n") {
		t.Errorf("another one: %v", err)
	}
	if _, err := k.Keeper.request(1, ownership.Requested); err != nil {
		t.Errorf("one that is kept: %v", err)
	}
}
