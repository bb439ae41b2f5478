package app

import (
	"context"
	"time"
)

const (
	// minRequestGrace is the time that in-flight requests get even if the drain used up its timeout.
	minRequestGrace = 5 * time.Second
	// forceExitDelay is how long after DrainTimeout the process is forced to exit. It exceeds minRequestGrace plus the
	// time to close all components.
	forceExitDelay = 10 * time.Second
)

// forceExit makes the process exit if it is still alive DrainTimeout plus forceExitDelay after running is canceled.
// Otherwise the supervisor would kill it at its own timeout, with no explanation in the log. The returned function
// cancels the forced exit.
func (o Options) forceExit(running context.Context) (stop func()) {
	canceled := make(chan struct{})
	unwatch := context.AfterFunc(running, func() {
		timer := time.NewTimer(o.DrainTimeout + forceExitDelay)
		defer timer.Stop()
		select {
		case <-canceled:
		case <-timer.C:
			o.Log.Error("shutdown timed out; forcing exit", "after", o.DrainTimeout+forceExitDelay)
			o.Exit(ExitStuck)
		}
	})
	return func() {
		unwatch()
		close(canceled)
	}
}
