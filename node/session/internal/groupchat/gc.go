package groupchat

import (
	"runtime"
	"runtime/metrics"
)

// smallHeap is the heap size in bytes up to which a forced collection is worthwhile. It takes about 10 ms at that size.
const smallHeap = 100 << 20

// collectGarbage frees the memory of a large response, up to 45 MB. The runtime lets garbage grow to the size of the
// heap, so a small node would retain several responses. On a large node that hardly matters, and a collection is slow.
func collectGarbage() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	if metrics.Read(live); live[0].Value.Uint64() < smallHeap {
		runtime.GC()
	}
}
