package groupchat

import (
	"runtime"
	"runtime/metrics"
)

// smallHeap is the size of a heap, in bytes, up to which collect is worth its while: it takes some 10 ms there.
const smallHeap = 100 << 20

// collect frees the memory of a large answer, up to 45 MB. The runtime lets garbage grow to the size of the heap, so a small node would
// keep that of several answers. In a large node it hardly matters, and a collection takes long.
func collect() {
	live := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	if metrics.Read(live); live[0].Value.Uint64() < smallHeap {
		runtime.GC()
	}
}
