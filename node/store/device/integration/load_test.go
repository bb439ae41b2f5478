package integration_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	devicestore "session-manager/node/store/device"
	"session-manager/node/store/storetest"
)

// hangDeviceLoad makes loading the device of account 3 hang.
func hangDeviceLoad(t *testing.T, s *store.Store) {
	t.Helper()
	endless := "(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n)"
	if s.DB.Kind() == "postgres" {
		endless = "(SELECT 1 FROM pg_sleep(3600))"
	}
	for _, statement := range []string{"DROP TABLE questions", `CREATE VIEW questions AS SELECT cliente, 'c' AS chat, 'm' AS message,
		CASE WHEN cliente = 3 THEN ` + endless + ` ELSE 1 END AS asked_at FROM clientes`} {
		if _, err := s.DB.Exec(storetest.Context(t), statement); err != nil {
			t.Fatal(err)
		}
	}
}

// pairedUpTo returns the accounts of accounts 1 to n, all paired.
func pairedUpTo(t *testing.T, s *store.Store, n ownership.Cliente) map[ownership.Cliente]*store.Account {
	accounts := make(map[ownership.Cliente]*store.Account)
	for c := ownership.Cliente(1); c <= n; c++ {
		accounts[c], _, _ = storetest.PairedAccount(t, s, c, 10, fmt.Sprintf("5491100000%03d", c))
	}
	return accounts
}

// TestSlowDeviceDoesNotFailItsBatch checks that accounts start even if the device of another account in their batch
// can't be loaded.
func TestSlowDeviceDoesNotFailItsBatch(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		accounts := pairedUpTo(t, s, 20)
		hangDeviceLoad(t, s)
		s.Devices.BatchTimeout = 50 * time.Millisecond
		ctx, cancel := context.WithCancel(storetest.Context(t))
		defer cancel()
		var slow, others sync.WaitGroup
		for c, a := range accounts {
			if c == 3 {
				slow.Go(func() {
					if _, err := a.Container.Device(ctx); err == nil {
						t.Error("loading the hanging device succeeded")
					}
				})
				continue
			}
			others.Go(func() {
				if _, err := a.Container.Device(storetest.Context(t)); err != nil {
					t.Errorf("account %s: %v", c, err)
				}
			})
		}
		others.Wait()
		cancel()
		slow.Wait()
	})
}

func TestPostgresLoadsDevicesConcurrently(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewPostgres(t), "n1")
	accounts := pairedUpTo(t, s, 4)
	hangDeviceLoad(t, s)
	s.Devices.BatchTimeout = time.Hour
	ctx, cancel := context.WithCancel(storetest.Context(t))
	defer cancel()
	var slow sync.WaitGroup
	slow.Go(func() { _, _ = accounts[3].Container.Device(ctx) })
	const reading = " FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'"
	testwait.Eventually(t, "the read to hang", func() bool { return storetest.Column(t, s, "SELECT count(*)"+reading)[0] != "0" })
	if _, err := accounts[4].Container.Device(storetest.Context(t)); err != nil {
		t.Error(err)
	}
	cancel()
	slow.Wait()
	storetest.Column(t, s, "SELECT pg_terminate_backend(pid)"+reading)
}

// TestDevicesAreLoadedInBatches checks that accounts that start together get their own devices, and that an unreadable
// device affects no other.
func TestDevicesAreLoadedInBatches(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		const unreadable, unpaired, all = 3, 5, devicestore.MaxLoadBatch + 10
		accounts := make(map[ownership.Cliente]*store.Account)
		for c := ownership.Cliente(1); c <= all; c++ {
			if c == unpaired {
				accounts[c], _ = storetest.Acquire(t, s, c, 10)
				continue
			}
			accounts[c], _, _ = storetest.PairedAccount(t, s, c, 10, fmt.Sprintf("5491100000%03d", c))
		}
		if _, err := s.DB.Exec(ctx, "UPDATE whatsmeow_device SET lid = 'a.b.c:x@lid' WHERE jid LIKE '5491100000003%'"); err != nil {
			t.Fatal(err)
		}
		var wg sync.WaitGroup
		for c, a := range accounts {
			for range 2 {
				wg.Go(func() {
					device, err := a.Container.Device(ctx)
					switch {
					case c == unreadable:
						if !errors.Is(err, account.ErrCorrupt) {
							t.Errorf("the unreadable device: got %v, want ErrCorrupt", err)
						}
					case err != nil:
						t.Errorf("account %s: %v", c, err)
					case c == unpaired:
						if device.ID != nil {
							t.Errorf("the unpaired account has device %s", device.ID)
						}
					case device.ID.User != fmt.Sprintf("5491100000%03d", c):
						t.Errorf("account %s has %s", c, device.ID)
					}
				})
			}
		}
		wg.Wait()
	})
}
