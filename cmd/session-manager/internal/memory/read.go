package memory

import (
	"io/fs"
	"math"
	"os"
	"path"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"strconv"
	"strings"
)

// Read returns the tightest limit at which the kernel would kill this process, and the limit of GOMEMLIMIT. Only Linux reports the first.
func Read() (hard, soft Budget) {
	own, garbage := readRuntime()
	hard = tightest(systemBudgets(os.DirFS("/")), own, garbage)

	if limit := debug.SetMemoryLimit(-1); os.Getenv("GOMEMLIMIT") != "" && limit < math.MaxInt64 {
		soft = Budget{Source: "GOMEMLIMIT", Limit: limit, Used: own, Own: own}
	}
	return hard, soft
}

// ReadLastResort is like the first result of Read, for accounts that no other node can take. idle is Budget.Own without accounts.
func ReadLastResort(idle int64) Budget {
	own, garbage := readRuntime()
	return tightestStretched(systemBudgets(os.DirFS("/")), own, garbage, idle)
}

func tightestStretched(budgets []Budget, own, garbage, idle int64) (least Budget) {
	for _, b := range budgets {
		if b = b.corrected(own, garbage).stretched(idle); b.spare() < least.spare() {
			least = b
		}
	}
	return least
}

// corrected corrects the kernel's figures for this process's code and garbage.
func (b Budget) corrected(own, garbage int64) Budget {
	b.Own = own
	b.Used += codeSize - garbage
	return b
}

// tightest returns the corrected budget with the least to spare.
func tightest(budgets []Budget, own, garbage int64) (least Budget) {
	for _, b := range budgets {
		if b = b.corrected(own, garbage); b.spare() < least.spare() {
			least = b
		}
	}
	return least
}

// LimitGarbage makes Go collect its garbage before the kernel would kill the process for it, unless GOMEMLIMIT is set.
func LimitGarbage() {
	if os.Getenv("GOMEMLIMIT") != "" {
		return
	}

	for _, b := range systemBudgets(os.DirFS("/")) {
		debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), b.goLimit()))
	}
}

// readRuntime splits the memory that Go holds into what it needs, and what a collection could reuse.
func readRuntime() (own, garbage int64) {
	samples := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"}, {Name: "/memory/classes/heap/released:bytes"}, {Name: "/gc/heap/live:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"}, {Name: "/memory/classes/heap/unused:bytes"}, {Name: "/memory/classes/heap/free:bytes"},
	}
	metrics.Read(samples)
	value := func(i int) int64 { return int64(samples[i].Value.Uint64()) }

	resident := value(0) - value(1)
	live := value(2)
	heap := value(3) + value(4) + value(5)
	return resident - heap + live, heap - live
}

// cgroupLayout names the files of one version of cgroups.
type cgroupLayout struct {
	mount  string
	limits []string // above memory.high, the kernel stalls a process instead of killing it
	used   []string // the rows of memory.stat that the kernel can't reclaim
}

// cgroupLayouts is keyed by the controller in /proc/self/cgroup, which is empty for version 2.
var cgroupLayouts = map[string]cgroupLayout{
	"": {"sys/fs/cgroup", []string{"memory.max", "memory.high"},
		[]string{"anon", "shmem", "sock", "kernel_stack", "pagetables", "slab_unreclaimable"}},
	"memory": {"sys/fs/cgroup/memory", []string{"memory.limit_in_bytes"}, []string{"total_rss", "total_shmem"}},
}

// systemBudgets returns the limits of the machine, and of this process's cgroup and its parents. A file that can't be read sets no limit.
func systemBudgets(root fs.FS) []Budget {
	read := func(name ...string) string {
		text, _ := fs.ReadFile(root, path.Join(name...))
		return strings.TrimSpace(string(text))
	}

	info := read("proc/meminfo")
	total := sumRows(info, "MemTotal:") << 10
	if total == 0 {
		return nil
	}
	budgets := []Budget{{Source: Machine, Limit: total, Used: total - sumRows(info, "MemAvailable:")<<10}}

	for line := range strings.SplitSeq(read("proc/self/cgroup"), "\n") {
		_, rest, _ := strings.Cut(line, ":")
		controller, group, _ := strings.Cut(rest, ":")
		layout, ok := cgroupLayouts[controller]
		if !ok {
			continue
		}

		// In a container, the group's path may be the host's, while the mount's root is the group itself.
		for dir := path.Join(layout.mount, group); strings.HasPrefix(dir, layout.mount); dir = path.Dir(dir) {
			for _, file := range layout.limits {
				if limit, err := strconv.ParseInt(read(dir, file), 10, 64); err == nil && limit < total {
					used := sumRows(read(dir, "memory.stat"), layout.used...)
					budgets = append(budgets, Budget{Source: "its container or service", Limit: limit, Used: used})
				}
			}
		}
	}
	return budgets
}

// sumRows adds the numbers in the lines that start with one of the names.
func sumRows(text string, names ...string) (sum int64) {
	for line := range strings.Lines(text) {
		if name, value, _ := strings.Cut(line, " "); slices.Contains(names, name) {
			n, _ := strconv.ParseInt(strings.Trim(value, " kB\n"), 10, 64)
			sum += n
		}
	}
	return sum
}
