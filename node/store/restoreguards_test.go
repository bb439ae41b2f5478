package store_test

import (
	"errors"
	"testing"
	"time"

	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/dump"
	"session-manager/node/store/storetest"
)

func TestStoreIsInUseOnlyWhileItsOwnerRuns(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx := storetest.Context(t)
		command := storetest.OpenBootstrapped(t, url)
		node, err := store.Open(ctx, store.Config{URL: url, Process: storetest.Process(url, "owner"), Log: storetest.DiscardLogger})
		storetest.Must(t, err)

		storetest.Acquire(t, node, 5, 21)
		if err := command.Backups.CheckUnused(ctx); !errors.Is(err, dump.ErrInUse) {
			t.Errorf("beside an owner: %v", err)
		}

		storetest.Exec(t, command, "UPDATE birth SET backup = 'made'")
		if err := command.Backups.CheckUnused(ctx); err != nil {
			t.Errorf("beside a node that waits on a marked copy: %v", err)
		}

		storetest.Exec(t, command, "UPDATE birth SET backup = ''")
		storetest.Must(t, node.Close())
		if command.DB.Kind() == "postgres" {
			storetest.Open(t, url, "waiting")
		}
		testwait.Eventually(t, "the store to be unused", func() bool { return command.Backups.CheckUnused(ctx) == nil })
	})
}

func TestNewGenerationResetsRatchetsOnAnotherLineage(t *testing.T) {
	t.Parallel()
	for change, wantReset := range map[string]bool{
		"timeline = timeline":                         false,
		"timeline = 0, system_id = '', table_id = ''": false,
		"timeline = timeline + 1":                     true,
		"system_id = '42'":                            true,
		"table_id = '1.2'":                            true,
	} {
		t.Run(change, func(t *testing.T) {
			ctx := storetest.Context(t)
			s := storetest.OpenBootstrapped(t, storetest.NewPostgres(t))
			running, _ := storetest.Acquire(t, s, 5, 21)
			device, err := running.Container.Device(ctx)
			storetest.Must(t, err)
			storetest.PairAs(t, device, "5491100000001")
			storetest.Must(t, device.Sessions.PutSession(ctx, "them:1", []byte("old")))
			storetest.QueueText(t, s, "due", "5491100000002", time.Hour)

			storetest.Exec(t, s, "UPDATE birth SET "+change)
			id, wasReset, err := s.Backups.NewGeneration(ctx)
			if err != nil || id.Generation != 2 || wasReset != wantReset {
				t.Fatalf("got %+v, %v, %v", id, wasReset, err)
			}

			if left := storetest.Column(t, s, "SELECT their_id FROM whatsmeow_sessions"); (len(left) == 0) != wantReset {
				t.Errorf("the remaining ratchets are %q", left)
			}
			if err := device.Sessions.PutSession(ctx, "them:2", []byte("old")); errors.Is(err, ownership.ErrFenced) != wantReset {
				t.Errorf("a write of a running session returned %v", err)
			}
			if states := storetest.Column(t, s, "SELECT state FROM outbox_items"); states[0] != "queued" {
				t.Errorf("the item is %s", states[0])
			}
		})
	}
}
