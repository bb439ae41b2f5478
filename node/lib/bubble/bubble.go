// Package bubble runs tests on a fake clock. It imports nothing from this module, so every package's tests can use it.
package bubble

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

var (
	mu      sync.Mutex // guards the variables below
	running int        // number of active bubbles
	procs   int        // GOMAXPROCS before the first bubble started
)

// Test runs synctest.Test with GOMAXPROCS set to 1. The timers of a bubble share one race detector context, which
// crashes if two of them fire concurrently on different threads (https://go.dev/issue/78156). The detector still finds
// races on one processor.
func Test(t *testing.T, f func(*testing.T)) {
	t.Helper()
	mu.Lock()
	if running++; running == 1 {
		procs = runtime.GOMAXPROCS(1)
	}
	mu.Unlock()
	defer func() {
		mu.Lock()
		defer mu.Unlock()
		if running--; running == 0 {
			runtime.GOMAXPROCS(procs)
		}
	}()
	synctest.Test(t, f)
}
