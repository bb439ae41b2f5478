package store

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// hang makes reads of cliente 3's device hang.
func hang(t *testing.T, s *Store) {
	t.Helper()
	forEver := "(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n)"
	if s.DB.Kind() == "postgres" {
		forEver = "(SELECT 1 FROM pg_sleep(3600))"
	}
	for _, statement := range []string{"DROP TABLE questions", `CREATE VIEW questions AS SELECT cliente, 'c' AS chat, 'm' AS message,
		CASE WHEN cliente = 3 THEN ` + forEver + ` ELSE 1 END AS asked_at FROM clientes`} {
		if _, err := s.DB.Exec(deadline(t), statement); err != nil {
			t.Fatal(err)
		}
	}
}

// pairedUpTo returns the accounts of clientes 1 to n, all paired.
func pairedUpTo(t *testing.T, s *Store, n ownership.Cliente) map[ownership.Cliente]*Account {
	accounts := make(map[ownership.Cliente]*Account)
	for c := ownership.Cliente(1); c <= n; c++ {
		accounts[c], _, _ = paired(t, s, c, 10, fmt.Sprintf("5491100000%03d", c))
	}
	return accounts
}

// TestASlowDeviceHarmsNoOther checks that accounts start although the device of one that starts with them can't be read.
func TestASlowDeviceHarmsNoOther(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s := open(t, url, "n1")
		accounts := pairedUpTo(t, s, 20)
		hang(t, s)
		s.Devices.BatchTimeout = 50 * time.Millisecond
		ctx, cancel := context.WithCancel(deadline(t))
		defer cancel()
		var slow, others sync.WaitGroup
		for c, a := range accounts {
			if c == 3 {
				slow.Go(func() {
					if _, err := a.Container.Device(ctx); err == nil {
						t.Error("the slow one has a device")
					}
				})
				continue
			}
			others.Go(func() {
				if _, err := a.Container.Device(deadline(t)); err != nil {
					t.Errorf("cliente %s: %v", c, err)
				}
			})
		}
		others.Wait()
		cancel()
		slow.Wait()
	})
}

// TestDevicesAreReadWhileOthersAre checks that on Postgres accounts start while the devices of others are being read.
func TestDevicesAreReadWhileOthersAre(t *testing.T) {
	t.Parallel()
	s := open(t, newPostgres(t), "n1")
	accounts := pairedUpTo(t, s, 4)
	hang(t, s)
	s.Devices.BatchTimeout = time.Hour
	ctx, cancel := context.WithCancel(deadline(t))
	defer cancel()
	var slow sync.WaitGroup
	slow.Go(func() { _, _ = accounts[3].Container.Device(ctx) })
	const reading = " FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'"
	testwait.Eventually(t, "the read to hang", func() bool { return column(t, s, "SELECT count(*)"+reading)[0] != "0" })
	if _, err := accounts[4].Container.Device(deadline(t)); err != nil {
		t.Error(err)
	}
	cancel()
	slow.Wait()
	column(t, s, "SELECT pg_terminate_backend(pid)"+reading)
}
