package main

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// With Go's default of GOGC=100, the heap grows to twice the live size between collections. Thousands of idle sessions
// allocate very little, so that headroom is most of the memory that a node can save.
const (
	// minHeadroom is the amount of garbage, in bytes, that may always accumulate, so that a small node collects rarely.
	minHeadroom = 64 << 20
	// minGCPercent is GOGC for a large heap. Compared with 100, it saves 9 KB of 130 KB per session. In return, a busy
	// large node collects four times as often.
	minGCPercent = 25
	maxGCPercent = 400
)

// gcPercent returns GOGC for the given size of the live heap.
func gcPercent(live uint64) int {
	return int(min(max(minHeadroom*100/max(live, 1), minGCPercent), maxGCPercent))
}

// tuneGC adjusts GOGC after each collection until ctx is done.
func tuneGC(ctx context.Context) {
	t := &gcTuner{ctx: ctx, live: []metrics.Sample{{Name: "/gc/heap/live:bytes"}}}
	t.arm()
}

const (
	idleInterval = 10 * time.Second
	// idleAllocBytes is the most that an idle node allocates per idleInterval. It is also the least garbage that
	// justifies a forced collection.
	idleAllocBytes = 16 << 20
)

// releaseIdleMemory returns memory to the operating system after each busy period, until ctx is done. Startup leaves as
// much garbage as 1,000 sessions use, and a process that allocates little would never collect it.
func releaseIdleMemory(ctx context.Context) {
	allocated := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}}
	tick := time.NewTicker(idleInterval)
	defer tick.Stop()
	wasBusy := true // startup counts as busy
	for previous, sinceRelease := uint64(0), uint64(0); ; {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
		metrics.Read(allocated)
		recent := allocated[0].Value.Uint64() - previous
		previous += recent
		sinceRelease += recent
		if recent >= idleAllocBytes {
			wasBusy = true
			continue
		}
		if sinceRelease < idleAllocBytes {
			continue
		}
		if wasBusy {
			runtime.GC() // objects in pools or with finalizers are freed by the second collection
		}
		debug.FreeOSMemory() // includes a collection
		sinceRelease, wasBusy = 0, false
	}
}

// gcTuner holds the state of tuneGC.
type gcTuner struct {
	ctx     context.Context
	live    []metrics.Sample
	percent int
}

// arm allocates an unreachable object whose cleanup calls onCollection after the next collection.
func (t *gcTuner) arm() {
	type sentinel struct{ _ *int }
	runtime.AddCleanup(&sentinel{}, (*gcTuner).onCollection, t)
}

func (t *gcTuner) onCollection() {
	if t.ctx.Err() != nil {
		return
	}
	defer t.arm()
	metrics.Read(t.live)
	next := gcPercent(t.live[0].Value.Uint64())
	if change := next - t.percent; change > t.percent/8 || -change > t.percent/8 { // each change stops the world, so skip small ones
		debug.SetGCPercent(next)
		t.percent = next
	}
}
