package integration_test

import (
	"database/sql"
	"errors"
	"strings"
	"testing"

	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/proxy"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// bothPools returns the pools of a node's statements and of its heartbeat. Neither has connected yet.
func bothPools(t *testing.T, url string) []*sql.DB {
	t.Helper()
	db := openPool(t, url, "node")
	polls, err := db.OpenPolls()
	storetest.Must(t, err)
	t.Cleanup(func() { _ = polls.Close() })
	return []*sql.DB{db.DB, polls}
}

// During the failover of a managed database, its one host name can lead to a reader for some seconds.
func TestStandbyBehindTheOnlyHostNameIsRejected(t *testing.T) {
	t.Parallel()
	primary, standby := postgres.StartPair(t)
	hostName, err := proxy.StartRelay(primary.Address())
	storetest.Must(t, err)
	t.Cleanup(hostName.Close)

	for _, pool := range bothPools(t, strings.Replace(primary.URL(), primary.Address(), hostName.Addr(), 1)) {
		hostName.SetServer(standby.Address())
		err := pool.PingContext(t.Context())
		if !errors.Is(err, database.ErrStandby) || database.Classify(err) != database.Unavailable {
			t.Errorf("connecting to the standby: got %v, want an outage that names the standby", err)
		}

		hostName.SetServer(primary.Address())
		if got := serverOf(t, pool); got != primary.Address() {
			t.Errorf("after the failover, the node uses %s, want %s", got, primary.Address())
		}
	}
}

// A provider may make the former primary read-only without closing its connections.
func TestConnectionIsDroppedOnceItIsReadOnly(t *testing.T) {
	t.Parallel()
	const write = "CREATE TEMPORARY TABLE written (n int)"
	for _, pool := range bothPools(t, storetest.EmptyPostgres(t)) {
		_, err := pool.ExecContext(t.Context(), "SET default_transaction_read_only = on")
		storetest.Must(t, err)

		if _, err := pool.ExecContext(t.Context(), write); !database.IsCode(err, "25006") {
			t.Fatalf("the first write: got %v, want error 25006", err)
		}
		if _, err := pool.ExecContext(t.Context(), write); err != nil {
			t.Errorf("the second write: %v", err)
		}
	}
}
