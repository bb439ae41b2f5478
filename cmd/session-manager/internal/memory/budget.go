// Package memory tells a node how many more accounts fit into its memory, so that the survivors of a failure don't die of the accounts
// that they take over.
//
// Only memory that can't be freed counts, so neither the page cache nor Go's garbage does. For example, a container has 512 MB. The
// node's data uses 300 MB, and its code and crash watcher 44 MB. A quarter of the data, 75 MB, is headroom for garbage and requests, which
// leaves 93 MB to spare.
package memory

import "math"

const (
	// minHeadroom is the garbage that a node may always accumulate between two collections.
	minHeadroom = 64 << 20
	// startReserve is set aside for each starting account. It is the size of an account with thousands of contacts.
	startReserve = 2 << 20
	// codeSize is the part of the program's file that a busy node keeps using. The kernel reports it as page cache, but a node that has to
	// read it from disk again and again stalls, and loses its lease.
	codeSize = 32 << 20
	// watcherSize is the memory of the crash watcher in a container.
	watcherSize = 12 << 20

	// If no node has room, a node may use this much of its headroom on the machine, or else grow by minGrowth. Unlike a cgroup, a machine
	// can often free more than it reports, and it has just run the accounts of a node that restarts.
	lastResort = 48 << 20
	minGrowth  = 16 << 20

	// An account's measured size is kept within these bounds, because with few accounts it is mostly noise.
	minAccountSize = 150 << 10
	maxAccountSize = 3 << 20
)

// Machine is the Source of the machine's budget.
const Machine = "the machine"

// Budget is one limit on a node's memory. All sizes are in bytes. The zero value has no limit.
type Budget struct {
	Source string // what sets the limit, such as "the machine"
	Limit  int64
	Used   int64 // by all processes under the limit
	Own    int64 // by this process
}

// headroom is the memory that must stay free. It follows the node's size, so that a large machine can be nearly full of other programs.
func (b Budget) headroom() int64 { return min(max(minHeadroom, b.Own/4), b.Limit/4) }

func (b Budget) spare() int64 {
	if b.Limit == 0 {
		return math.MaxInt64 / 2
	}
	return b.Limit - b.Used - b.headroom()
}

// stretched returns the budget for accounts that no other node can take. idle is Own without accounts.
func (b Budget) stretched(idle int64) Budget {
	if b.Source == Machine {
		b.Used -= max(lastResort, minGrowth-(b.Own-idle)-b.spare())
	}
	return b
}

// goLimit returns how much memory Go may hold, including garbage. A tenth is left for the kernel's buffers.
func (b Budget) goLimit() int64 { return max((b.Limit-codeSize-watcherSize)/10*9, b.Limit/2) }

// IsShort reports whether there is no room for another account. A node that was short needs some margin, so that it doesn't flap.
func (b Budget) IsShort(wasShort bool) bool {
	if wasShort {
		return b.spare() < b.headroom()/4
	}
	return b.spare() < 0
}

// Starts returns how many accounts may be starting at once. Their reserves can use half of the headroom. Most accounts need a tenth of
// their reserve, so the last megabytes would otherwise take minutes to fill, while other nodes may have room.
func (b Budget) Starts() int {
	return int(max(b.spare()+b.headroom()/2, 0) / startReserve)
}

// Capacity estimates how many accounts fit, if others are like those that run. idle is Own without accounts.
func (b Budget) Capacity(accounts int, idle int64) int {
	size := min(max((b.Own-idle)/int64(max(accounts, 1)), minAccountSize), maxAccountSize)
	return accounts + int(max(b.spare(), 0)/size)
}
