package quota

import "testing"

func TestKeyIsLimitedToItsShare(t *testing.T) {
	var p Shares
	for range 2 {
		if !p.Take("a", 1, 8, 2) {
			t.Fatal("Take failed within the key's share")
		}
	}
	if p.Take("a", 1, 8, 2) {
		t.Error("Take succeeded beyond the key's share")
	}
	if !p.Take("b", 1, 8, 2) || !p.Take("", 1, 8, 2) || !p.Take("", 1, 8, 2) ||
		!p.Take("", 1, 8, 2) || !p.Take("", 1, 8, 2) || !p.Take("", 1, 8, 2) || p.Take("", 1, 8, 2) {
		t.Error("others could not take exactly the remainder")
	}
	p.Release("a", 1)
	if !p.Take("a", 1, 8, 2) {
		t.Error("a released unit could not be taken again")
	}
}

// One key can't crowd out others, but callers without a key may use everything.
func TestSharesLeaveRoomForOthers(t *testing.T) {
	var p Shares
	for _, row := range []struct {
		key string
		n   int64
		ok  bool
	}{{"greedy", 6, true}, {"greedy", 3, false}, {"greedy", 2, true}, {"modest", 3, false}, {"modest", 2, true}, {"", 1, false}} {
		if p.Take(row.key, row.n, 10, 8) != row.ok {
			t.Errorf("Take(%q, %d) = %v", row.key, row.n, !row.ok)
		}
	}
	p.Release("greedy", 8)
	p.Release("modest", 2)
	if !p.Take("", 10, 10, 8) || p.Load() != 10 || len(p.byKey) != 1 {
		t.Errorf("%d units in use, by key %v", p.Load(), p.byKey)
	}
}
