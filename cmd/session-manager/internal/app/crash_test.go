package app

import (
	"io"
	"slices"
	"testing"

	"session-manager/cmd/session-manager/internal/crash"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// Other nodes take over from a crashed process once it has no connection to the database.
func TestCrashWatcherDoesNotPassForTheCrashedProcess(t *testing.T) {
	url := databases.URL(t)
	crashed := ownership.Process{Node: "node1", Incarnation: "01DEAD"}

	watcher, err := OpenQuarantineStore(crash.WatcherConfig{Process: crashed, Store: url})
	if err != nil {
		t.Fatal(err)
	}
	defer watcher.(io.Closer).Close()
	_, _ = watcher.Quarantine(t.Context(), crash.Incident{Cliente: 51, Process: crashed}) // connects, although there are no tables

	survivor := ownership.Process{Node: "node2", Incarnation: "02ALIVE"}
	peer, err := database.Open(t.Context(), database.Config{URL: url, MaxConns: 2, Process: survivor})
	if err != nil {
		t.Fatal(err)
	}
	defer peer.Close()

	connected, err := peer.ConnectedProcesses(t.Context())
	if err != nil || len(connected) != 2 || slices.Contains(connected, crashed) {
		t.Errorf("got processes %v (%v), want the peer, and the watcher under its own name", connected, err)
	}
}
