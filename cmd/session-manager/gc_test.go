package main

import (
	"context"
	"fmt"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"testing"

	"session-manager/node/lib/testwait"
)

func TestGCPercent(t *testing.T) {
	const mb = 1 << 20
	for _, tt := range []struct {
		live, before uint64
		want         int
	}{
		{0, 0, 400}, {mb, mb, 400}, {16 * mb, mb, 400}, {32 * mb, 0, 200}, {64 * mb, 64 * mb, 100}, {128 * mb, mb, 50},
		{256 * mb, 256 * mb, 25}, {8192 * mb, 8192 * mb, 25}, {8192 * mb, 8000 * mb, 25}, {512 * mb, 1024 * mb, 25},
		{400 * mb, 350 * mb, 16}, {8192 * mb, 7700 * mb, 12}, // growing heaps
	} {
		if got := gcPercent(tt.live, tt.before); got != tt.want {
			t.Errorf("gcPercent(%d, %d) = %d, want %d", tt.live, tt.before, got, tt.want)
		}
	}
}

func TestGCPercentFollowsLiveHeap(t *testing.T) {
	before := debug.SetGCPercent(100)
	defer debug.SetGCPercent(before)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	tuneGC(ctx)
	wantPercent := func(what string, want int) {
		t.Helper()
		gogc := []metrics.Sample{{Name: "/gc/gogc:percent"}}
		testwait.Eventually(t, fmt.Sprintf("GOGC=%d with a %s", want, what), func() bool {
			runtime.GC()
			metrics.Read(gogc)
			return int(gogc[0].Value.Uint64()) == want
		})
	}
	live := make([]byte, 512<<20)
	wantPercent("large live heap", minGCPercent)
	runtime.KeepAlive(live)
	live = nil
	wantPercent("small live heap", maxGCPercent)
}
