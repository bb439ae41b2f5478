package memory

import (
	"slices"
	"testing"
	"testing/fstest"
)

func TestLimitsOfCgroups(t *testing.T) {
	const (
		statV1 = "cache 500\nrss 7\ntotal_cache 500\ntotal_rss 100\ntotal_rss_huge 50\ntotal_shmem 20\n"
		statV2 = "anon 100\nfile 500\nkernel_stack 1\npagetables 2\nsock 4\nshmem 8\nanon_thp 50\nslab_reclaimable 70\nslab_unreclaimable 16\n"
	)
	type files = map[string]string // under /sys/fs/cgroup
	group := func(limit, used int64) Budget {
		return Budget{Source: "its container or service", Limit: limit, Used: used}
	}

	for name, c := range map[string]struct {
		cgroup string
		files  files
		want   []Budget
	}{
		"none":                  {},
		"not mounted":           {cgroup: "0::/a\n"},
		"v2":                    {"0::/\n", files{"memory.max": "1000\n", "memory.stat": statV2}, []Budget{group(1000, 131)}},
		"memory.high":           {"0::/\n", files{"memory.max": "max\n", "memory.high": "900\n"}, []Budget{group(900, 0)}},
		"v2 without a limit":    {"0::/\n", files{"memory.max": "max\n", "memory.stat": statV2}, nil},
		"v1 without a limit":    {"4:memory:/\n", files{"memory/memory.limit_in_bytes": "9223372036854771712\n"}, nil},
		"outside the namespace": {"0::/../a\n", files{"memory.max": "1000\n"}, nil},
		"v1 with the host's path": {
			"5:cpu,cpuacct:/docker/a\n4:memory:/docker/a\n0::/docker/a\n",
			files{"memory/memory.limit_in_bytes": "1000\n", "memory/memory.stat": statV1},
			[]Budget{group(1000, 120)},
		},
		"nested": {
			"0::/a/b/c\n",
			files{
				"a/b/c/memory.max": "1000\n", "a/b/c/memory.stat": statV2, "a/b/memory.max": "max\n",
				"a/memory.max": "2000\n", "a/memory.stat": "anon 1900\n", "a/other/memory.max": "10\n",
			},
			[]Budget{group(1000, 131), group(2000, 1900)},
		},
	} {
		root := fstest.MapFS{
			"proc/meminfo":     {Data: []byte("MemTotal:    4096 kB\nMemFree:      512 kB\nMemAvailable:    3072 kB\n")},
			"proc/self/cgroup": {Data: []byte(c.cgroup)},
		}
		for file, text := range c.files {
			root["sys/fs/cgroup/"+file] = &fstest.MapFile{Data: []byte(text)}
		}

		want := append([]Budget{{Source: "the machine", Limit: 4 * mb, Used: mb}}, c.want...)
		if got := systemBudgets(root); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
}

func TestNoLimitWithoutProc(t *testing.T) {
	if got := tightest(systemBudgets(fstest.MapFS{}), mb, mb); got != (Budget{}) {
		t.Errorf("got %v, want no limit", got)
	}
}

func TestTightestBudgetCountsCodeButNotGarbage(t *testing.T) {
	budgets := []Budget{{Limit: 512 * mb, Used: 150 * mb}, {Limit: 2048 * mb, Used: 1950 * mb}, {Limit: 8192 * mb, Used: 4000 * mb}}

	want := Budget{Limit: 2048 * mb, Used: 1900*mb + codeSize, Own: 100 * mb}
	if got := tightest(budgets, 100*mb, 50*mb); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}
