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

// hangDeviceLoad makes loading the device of account 3 hang.
func hangDeviceLoad(t *testing.T, s *Store) {
	t.Helper()
	endless := "(WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n)"
	if s.DB.Kind() == "postgres" {
		endless = "(SELECT 1 FROM pg_sleep(3600))"
	}
	for _, statement := range []string{"DROP TABLE questions", `CREATE VIEW questions AS SELECT cliente, 'c' AS chat, 'm' AS message,
		CASE WHEN cliente = 3 THEN ` + endless + ` ELSE 1 END AS asked_at FROM clientes`} {
		if _, err := s.DB.Exec(testContext(t), statement); err != nil {
			t.Fatal(err)
		}
	}
}

// pairedUpTo returns the accounts of accounts 1 to n, all paired.
func pairedUpTo(t *testing.T, s *Store, n ownership.Cliente) map[ownership.Cliente]*Account {
	accounts := make(map[ownership.Cliente]*Account)
	for c := ownership.Cliente(1); c <= n; c++ {
		accounts[c], _, _ = pairedAccount(t, s, c, 10, fmt.Sprintf("5491100000%03d", c))
	}
	return accounts
}

// TestSlowDeviceDoesNotFailItsBatch checks that accounts start even if the device of another account in their batch
// can't be loaded.
func TestSlowDeviceDoesNotFailItsBatch(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s := openStore(t, url, "n1")
		accounts := pairedUpTo(t, s, 20)
		hangDeviceLoad(t, s)
		s.Devices.BatchTimeout = 50 * time.Millisecond
		ctx, cancel := context.WithCancel(testContext(t))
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
				if _, err := a.Container.Device(testContext(t)); err != nil {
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
	s := openStore(t, newPostgres(t), "n1")
	accounts := pairedUpTo(t, s, 4)
	hangDeviceLoad(t, s)
	s.Devices.BatchTimeout = time.Hour
	ctx, cancel := context.WithCancel(testContext(t))
	defer cancel()
	var slow sync.WaitGroup
	slow.Go(func() { _, _ = accounts[3].Container.Device(ctx) })
	const reading = " FROM pg_stat_activity WHERE datname = current_database() AND wait_event = 'PgSleep'"
	testwait.Eventually(t, "the read to hang", func() bool { return queryColumn(t, s, "SELECT count(*)"+reading)[0] != "0" })
	if _, err := accounts[4].Container.Device(testContext(t)); err != nil {
		t.Error(err)
	}
	cancel()
	slow.Wait()
	queryColumn(t, s, "SELECT pg_terminate_backend(pid)"+reading)
}
