package main

import (
	"context"
	"log/slog"
	"time"

	"github.com/coreos/go-systemd/v22/daemon"
)

// notifySystemd tells systemd that the node is serving, feeds its watchdog, and reports the shutdown when ctx is done.
// It does nothing unless systemd started the process.
func notifySystemd(ctx context.Context, log *slog.Logger) {
	sent, err := daemon.SdNotify(false, daemon.SdNotifyReady)
	if err != nil {
		log.Warn("notifying systemd of readiness failed", "err", err)
	}
	if !sent {
		return
	}
	interval, err := daemon.SdWatchdogEnabled(false)
	if err != nil {
		log.Warn("reading the systemd watchdog settings failed; sending no keep-alives", "err", err)
	}
	go func() {
		defer func() { _, _ = daemon.SdNotify(false, daemon.SdNotifyStopping) }() // systemd notices the exit anyway
		if interval == 0 {
			<-ctx.Done()
			return
		}
		tick := time.NewTicker(interval / 3)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				_, _ = daemon.SdNotify(false, daemon.SdNotifyWatchdog) // the next tick tries again
			case <-ctx.Done():
				return
			}
		}
	}()
}
