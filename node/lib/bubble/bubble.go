// Package bubble runs tests on a fake clock. It imports nothing of this module, so every package's tests can use it.
package bubble

import (
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
)

var (
	mu      sync.Mutex // guards the variables below
	running int        // bubbles
	procs   int        // GOMAXPROCS before the first of them
)

// Test is synctest.Test on one processor. The timers of a bubble share one context of the race detector, which crashes if two of them fire
// on different threads at once (https://go.dev/issue/78156). It finds races on one processor, too.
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
