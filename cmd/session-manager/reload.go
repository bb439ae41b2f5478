package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"
)

// reloadSignals forwards SIGHUP, the request to reload files, until ctx is done. By default the signal would kill the
// node without a drain, so it stays caught afterwards and is ignored while the node drains.
func reloadSignals(ctx context.Context) <-chan struct{} {
	signals, reload := make(chan os.Signal, 1), make(chan struct{}, 1)
	signal.Notify(signals, syscall.SIGHUP)
	go func() {
		for {
			select {
			case <-ctx.Done():
				return
			case <-signals:
			}
			select {
			case reload <- struct{}{}:
			default: // a reload is already pending
			}
		}
	}()
	return reload
}
