package memory

import "testing"

const mb = 1 << 20

func TestRoomForAccounts(t *testing.T) {
	for name, c := range map[string]struct {
		limit, used, own         int64
		becomesShort, staysShort bool
		starts                   int
	}{
		"the package's example":                 {512, 344, 300, false, false, 65},
		"just enough, but no margin to recover": {512, 440, 200, false, true, 20},
		"within the headroom":                   {512, 450, 200, true, true, 15},
		"over the limit":                        {512, 600, 200, true, true, 0},
		"a small limit has less headroom":       {128, 80, 36, false, false, 16},
		"a large node needs more headroom":      {4096, 3400, 3200, true, true, 148},
		"a machine full of other programs":      {65536, 65000, 100, false, false, 252},
	} {
		b := Budget{Limit: c.limit * mb, Used: c.used * mb, Own: c.own * mb}
		if b.IsShort(false) != c.becomesShort || b.IsShort(true) != c.staysShort || b.Starts() != c.starts {
			t.Errorf("%s: becomes short: %v, stays short: %v, %d starts; want %+v", name, b.IsShort(false), b.IsShort(true), b.Starts(), c)
		}
	}
}

func TestZeroBudgetHasNoLimit(t *testing.T) {
	var b Budget
	if b.IsShort(true) || b.Starts() < 1e6 || b.Capacity(10, 0) < 1e6 {
		t.Errorf("short: %v, %d starts, capacity %d", b.IsShort(true), b.Starts(), b.Capacity(10, 0))
	}
}

func TestCapacityFollowsTheSizeOfAccounts(t *testing.T) {
	const idle = 20 * mb

	for name, c := range map[string]struct {
		accounts  int
		used, own int64
		want      int
	}{
		"accounts of 1 MB":          {100, 148, 120, 400},
		"no accounts":               {0, 148, 20, 2048},
		"one account and much else": {1, 148, 120, 101},
		"nothing to spare":          {100, 500, 120, 100},
	} {
		b := Budget{Limit: 512 * mb, Used: c.used * mb, Own: c.own * mb}
		if got := b.Capacity(c.accounts, idle); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

// With a higher limit for Go, garbage would kill a full node. With a lower one, the node would collect all the time.
func TestFullNodeHasRoomForGarbage(t *testing.T) {
	for limit := int64(128 * mb); limit <= 16384*mb; limit *= 2 {
		b := Budget{Limit: limit, Used: codeSize + watcherSize}
		for !b.IsShort(false) {
			b.Own += mb
			b.Used += mb
		}

		if garbage := b.goLimit() - b.Own; garbage < b.Own/10 || b.Used+garbage >= limit {
			t.Errorf("a full node uses %d of %d MB, and may add %d MB of garbage", b.Used/mb, limit/mb, garbage/mb)
		}
	}
}

func TestOnlyAMachineHasRoomAsALastResort(t *testing.T) {
	const idle = 20 * mb
	machine := func(available int64) Budget {
		return Budget{Source: Machine, Limit: 2048 * mb, Used: (2048 - available) * mb}
	}

	for name, c := range map[string]struct {
		budgets []Budget
		growth  int64
		hasRoom bool
	}{
		"70 MB available":           {[]Budget{machine(70)}, 200, true},
		"40 MB available":           {[]Budget{machine(40)}, 200, false},
		"40 MB, and a few accounts": {[]Budget{machine(40)}, 10, true},
		"a full cgroup":             {[]Budget{machine(40), {Limit: 512 * mb, Used: 442 * mb}}, 10, false},
	} {
		if b := tightestStretched(c.budgets, idle+c.growth*mb, 0, idle); b.IsShort(false) == c.hasRoom || c.hasRoom && b.Starts() == 0 {
			t.Errorf("%s: short: %v, %d starts", name, b.IsShort(false), b.Starts())
		}
	}
}
