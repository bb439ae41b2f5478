package app

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"session-manager/node/lib/bubble"
)

func TestOnlyAStuckShutdownForcesExit(t *testing.T) {
	for name, row := range map[string]struct {
		duration time.Duration
		exits    int
	}{"in time": {20 * time.Second, 0}, "stuck": {time.Hour, 1}} {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				exits := make(chan int, 1)
				o := Options{DrainTimeout: 25 * time.Second, Log: slog.New(slog.DiscardHandler), Exit: func(code int) { exits <- code }}
				running, cancel := context.WithCancel(context.Background())
				stop := o.forceExit(running)
				time.Sleep(time.Hour) // the deadline doesn't apply before shutdown starts
				cancel()
				time.Sleep(min(row.duration, time.Minute))
				if len(exits) != row.exits {
					t.Errorf("%d exits, want %d", len(exits), row.exits)
				}
				stop()
			})
		})
	}
}
