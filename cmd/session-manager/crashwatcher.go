package main

import (
	"os"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/cmd/session-manager/internal/crash"
)

// crashWatcherCmd is the hidden command "judge", which a node starts for itself. It waits for the node to exit, and
// quarantines the account that crashed it, if any.
type crashWatcherCmd struct {
	LogFormat string `default:"text" enum:"text,json"`
}

// Run reads the watcher's configuration from standard input.
func (c *crashWatcherCmd) Run(s streams) error {
	log := (&serveCmd{LogFormat: c.LogFormat}).logger(s.err)
	if err := crash.RunWatcher(os.Stdin, app.OpenQuarantineStore, log); err != nil {
		log.Error("handling the crash report failed", "err", err)
	}
	return nil
}

// watchChild runs the node as a child, quarantines the account that crashed it, if any, and returns the node's exit code.
func watchChild(program string, s streams) int {
	ignoreSIGPIPE()
	code, config, err := crash.RunChild(program)
	if err != nil {
		return reportExit(s, err)
	}

	log := (&serveCmd{LogFormat: config.LogFormat}).logger(s.err)
	if err := crash.HandleExit(config, app.OpenQuarantineStore, log); err != nil {
		log.Error("handling the crash report failed", "err", err)
	}
	return code
}
