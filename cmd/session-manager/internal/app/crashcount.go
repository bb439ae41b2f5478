package app

import (
	"fmt"
	"os"
	"time"

	"github.com/oklog/ulid/v2"

	"session-manager/cmd/session-manager/internal/crash"
	"session-manager/node/cluster/health"
)

// runningFile exists in the data directory from the moment that a process may take accounts until it is asked to stop. It holds the
// incarnation, and the number of crashes in a row before it. A crash report wouldn't do, because a process that is killed leaves none.
const runningFile = "running"

// countCrashes returns how many processes in a row have ended without shutting down. A crash that an account caused doesn't count:
// quarantine handles it, and a tenant must not be able to take a node out of service.
func (d *dataDir) countCrashes() (crashes int) {
	text, _ := os.ReadFile(d.file(runningFile)) // without the file, there is nothing to count

	var incarnation string
	_, _ = fmt.Sscan(string(text), &incarnation, &crashes)
	id, err := ulid.Parse(incarnation)
	if err != nil || crash.BlamesAccount(d.path, incarnation) {
		return 0
	}
	return health.CountCrash(crashes, time.Since(id.Timestamp()))
}

// markRunning creates runningFile, and returns a function that removes it.
func (a *app) markRunning() (unmark func()) {
	if err := a.data.write(runningFile, fmt.Appendln(nil, a.process.Incarnation, a.crashes)); err != nil {
		a.opts.Log.Warn("recording the start failed; a crash of this process won't be counted", "err", err)
	}
	return func() { _ = os.Remove(a.data.file(runningFile)) } // at worst, the next process counts one crash too many
}
