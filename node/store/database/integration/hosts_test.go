package integration_test

import (
	"database/sql"
	"net"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"session-manager/bench/testkit/postgres"
	"session-manager/node/lib/testwait"
	"session-manager/node/store/storetest"
)

// serverOf returns the address of the server that runs db's next statement, or the error.
func serverOf(t *testing.T, db *sql.DB) (address string) {
	if err := db.QueryRowContext(t.Context(), "SELECT host(inet_server_addr()) || ':' || inet_server_port()").Scan(&address); err != nil {
		return err.Error()
	}
	return address
}

// The former primary accepts commits here, as it does if replication was asynchronous.
func TestRule13FormerPrimaryIsSkipped(t *testing.T) {
	t.Parallel()
	ctx := storetest.Context(t)
	former, promoted := postgres.StartPair(t)
	storetest.Must(t, former.Set(ctx, "synchronous_standby_names", ""))
	address := postgres.ClusterURL(former, promoted)
	wantServer := func(who string, db *sql.DB, want *postgres.Server) {
		t.Helper()
		if got := serverOf(t, db); got != want.Address() {
			t.Fatalf("%s uses %s, want %s", who, got, want.Address())
		}
	}
	running := openPool(t, address, "running")
	wantServer("a node", running.DB, former)

	former.Stop()
	storetest.Must(t, promoted.Promote(ctx))
	testwait.Eventually(t, "the failover", func() bool { return serverOf(t, running.DB) == promoted.Address() })
	storetest.Must(t, former.Run(ctx))
	wantServer("a node that starts", openPool(t, address, "starting").DB, promoted)

	promoted.Stop()
	testwait.Eventually(t, "the former primary to be rejected", func() bool {
		got := serverOf(t, running.DB)
		if got == former.Address() {
			t.Fatal("a running node went back to the former primary")
		}
		return strings.Contains(got, "former primary")
	})

	// A node that starts now can't tell this from a deliberate restore. Rule 1 does, and then calls ChooseHost.
	restarted := openPool(t, address, "restarted")
	polls, err := restarted.OpenPolls()
	storetest.Must(t, err)
	defer polls.Close()
	wantServer("a node after a restore", restarted.DB, former)
	wantServer("its heartbeat", polls, former)

	storetest.Must(t, promoted.Run(ctx))
	restarted.ChooseHost(ctx)
	wantServer("a node that has chosen again", restarted.DB, promoted)
	wantServer("its heartbeat", polls, promoted)
}

func TestFailedHostIsNotTriedForEachConnection(t *testing.T) {
	t.Parallel()
	failed, err := net.Listen("tcp", "127.0.0.1:0")
	storetest.Must(t, err)
	defer failed.Close()
	var attempts atomic.Int64
	go func() {
		for conn, err := failed.Accept(); err == nil; conn, err = failed.Accept() {
			attempts.Add(1)
			_ = conn.Close()
		}
	}()

	u, err := url.Parse(storetest.EmptyPostgres(t))
	storetest.Must(t, err)
	db := openPool(t, strings.Replace(u.String(), u.Host, failed.Addr().String()+",localhost:"+u.Port(), 1), "connecting")
	polls, err := db.OpenPolls()
	storetest.Must(t, err)
	defer polls.Close()
	storetest.Must(t, db.PingContext(t.Context()))

	before := attempts.Load()
	for _, pool := range []*sql.DB{db.DB, db.DB, db.DB, polls, polls} {
		conn, err := pool.Conn(t.Context())
		storetest.Must(t, err)
		defer conn.Close()
	}
	if more := attempts.Load() - before; before == 0 || more > 0 {
		t.Errorf("the failed host was tried %d times at first, and then %d more times", before, more)
	}
}
