package store_test

import (
	"os"
	"testing"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func TestMain(m *testing.M) {
	if url := os.Getenv(staleOwnerEnv); url != "" {
		os.Exit(runStaleOwner(url))
	}
	storetest.Main(m)
}

// purgeDevices deletes the remaining rows of logged-out devices. A logout may leave some on a slow machine.
func purgeDevices(t *testing.T, s *store.Store) {
	t.Helper()
	for {
		if n, err := s.Eraser.PruneDevices(storetest.Context(t), 0, 500); err != nil {
			t.Fatal(err)
		} else if n == 0 {
			return
		}
	}
}

// lastSequence returns the highest sequence in an account's log.
func lastSequence(t *testing.T, s *store.Store, c ownership.Cliente) int64 {
	t.Helper()
	_, last, err := s.Events.SequenceRange(storetest.Context(t), c)
	if err != nil {
		t.Fatal(err)
	}
	return last
}
