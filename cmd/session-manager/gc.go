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
	// growingGCPercent is GOGC for a large heap that is growing. The long-lived objects of starting sessions are
	// scattered among temporary ones, and lowering GOGC later doesn't free those pages: 5,000 idle sessions take 118 KB
	// each with a value of 25, and 113 KB with 12. The cost is that starting them all at once takes 5 to 20% longer
	// (the default --start-rate is slower than either), and that 3,000 sessions that begin to send at the same time use
	// 7% more CPU.
	growingGCPercent = 12
	// minGrowth is the fraction by which the live heap must increase to count as growing.
	minGrowth    = 1. / 20
	maxGCPercent = 400
)

// gcPercent returns GOGC for the given live heap sizes after the latest collection and the one before it.
func gcPercent(live, previous uint64) int {
	floor := uint64(minGCPercent)
	if float64(live) > float64(previous)*(1+minGrowth) {
		floor = growingGCPercent
	}
	return int(min(max(minHeadroom*100/max(live, 1), floor), maxGCPercent))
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
	ctx      context.Context
	live     []metrics.Sample
	previous uint64 // live bytes after the previous collection
	percent  int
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
	live := t.live[0].Value.Uint64()
	next := gcPercent(live, t.previous)
	t.previous = live
	if change := next - t.percent; change > t.percent/8 || -change > t.percent/8 { // each change stops the world, so skip small ones
		debug.SetGCPercent(next)
		t.percent = next
	}
}
