package bubble

import (
	"runtime"
	"sync"
	"testing"
	"time"
)

// With -race and plain synctest.Test, simultaneous timers crash the process.
func TestSimultaneousTimers(t *testing.T) {
	before := runtime.GOMAXPROCS(0)
	Test(t, func(t *testing.T) {
		var loops sync.WaitGroup
		for range 4 {
			loops.Go(func() {
				for range 100_000 {
					<-time.After(time.Second)
					<-time.After(0)
				}
			})
		}
		loops.Wait()
	})
	if now := runtime.GOMAXPROCS(0); now != before {
		t.Errorf("GOMAXPROCS = %d, want %d", now, before)
	}
}
