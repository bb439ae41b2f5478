package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/term"
)

// signalContext returns a context that is canceled by the first SIGTERM or SIGINT.
func signalContext() (context.Context, func()) {
	ctx, cancel := context.WithCancel(context.Background())
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	go handleSignals(signals, term.IsTerminal(int(os.Stdin.Fd())), cancel, func() { os.Exit(1) })
	return ctx, func() { signal.Stop(signals); close(signals); cancel() }
}

// handleSignals calls cancel for each signal. Repeated signals don't cut a drain short, because service managers send
// them routinely. Only a second Ctrl-C at a terminal calls exit.
func handleSignals(signals <-chan os.Signal, terminal bool, cancel, exit func()) {
	interrupts := 0
	for s := range signals {
		cancel()
		if s == syscall.SIGINT {
			interrupts++
		}
		if terminal && interrupts == 2 {
			exit()
		}
	}
}
