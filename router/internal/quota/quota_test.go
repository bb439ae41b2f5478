package quota

import "testing"

// A key takes no more than its share of the places in which requests wait for an owner.
func TestFaultB7AKeyHasAShareOfThePlaces(t *testing.T) {
	var p Shares
	for range 2 {
		if !p.Take("a", 1, 8, 2) {
			t.Fatal("a share is a quarter of eight")
		}
	}
	if p.Take("a", 1, 8, 2) {
		t.Error("a key takes more than its share")
	}
	if !p.Take("b", 1, 8, 2) || !p.Take("", 1, 8, 2) || !p.Take("", 1, 8, 2) ||
		!p.Take("", 1, 8, 2) || !p.Take("", 1, 8, 2) || !p.Take("", 1, 8, 2) || p.Take("", 1, 8, 2) {
		t.Error("others do not have the rest")
	}
	p.GiveBack("a", 1)
	if !p.Take("a", 1, 8, 2) {
		t.Error("a place that was given back is gone")
	}
}

// However much one key wants, others find room; callers who need no key may have all there is.
func TestPlacesAreShared(t *testing.T) {
	var p Shares
	for _, row := range []struct {
		key string
		n   int64
		ok  bool
	}{{"greedy", 6, true}, {"greedy", 3, false}, {"greedy", 2, true}, {"modest", 3, false}, {"modest", 2, true}, {"", 1, false}} {
		if p.Take(row.key, row.n, 10, 8) != row.ok {
			t.Errorf("%q, %d: taken: %v", row.key, row.n, !row.ok)
		}
	}
	p.GiveBack("greedy", 8)
	p.GiveBack("modest", 2)
	if !p.Take("", 10, 10, 8) || p.Load() != 10 || len(p.byKey) != 1 {
		t.Errorf("%d are taken, by %v", p.Load(), p.byKey)
	}
}
