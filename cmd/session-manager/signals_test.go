package main

import (
	"os"
	"syscall"
	"testing"
)

func TestOnlySecondCtrlCAbortsDrain(t *testing.T) {
	const term, interrupt = syscall.SIGTERM, syscall.SIGINT
	for _, c := range []struct {
		terminal bool
		signals  []os.Signal
		exits    int
	}{
		{false, []os.Signal{term, term, term}, 0},
		{true, []os.Signal{term, term, term}, 0},
		{false, []os.Signal{interrupt, interrupt}, 0},
		{true, []os.Signal{interrupt}, 0},
		{true, []os.Signal{term, interrupt}, 0},
		{true, []os.Signal{interrupt, interrupt}, 1},
		{true, []os.Signal{interrupt, term, interrupt}, 1},
	} {
		signals := make(chan os.Signal, len(c.signals))
		for _, s := range c.signals {
			signals <- s
		}
		close(signals)
		cancelled, exits := 0, 0
		handleSignals(signals, c.terminal, func() { cancelled++ }, func() { exits++ })
		if cancelled == 0 || exits != c.exits {
			t.Errorf("terminal %v, %v: cancelled %d times, %d exits, want %d", c.terminal, c.signals, cancelled, exits, c.exits)
		}
	}
}
