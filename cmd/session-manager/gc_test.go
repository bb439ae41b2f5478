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
	for live, want := range map[uint64]int{0: 400, 1: 400, 16: 400, 32: 200, 64: 100, 128: 50, 256: 25, 8192: 25} {
		if got := gcPercent(live * mb); got != want {
			t.Errorf("gcPercent(%d MB) = %d, want %d", live, got, want)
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
