package integration_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"session-manager/bench/testkit/postgres"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// openPool opens a database without the store's tables, as a process with the given incarnation.
func openPool(t *testing.T, url, incarnation string) *database.DB {
	t.Helper()
	db, err := database.Open(t.Context(), database.Config{URL: url, Process: ownership.Process{Node: "n", Incarnation: incarnation}})
	storetest.Must(t, err)
	t.Cleanup(func() { _ = db.Close() })
	return db
}

// countDirectly counts rows over a new connection that doesn't belong to the store.
func countDirectly(t *testing.T, url, from string) (n int) {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), url)
	storetest.Must(t, err)
	defer conn.Close(t.Context())

	storetest.Must(t, conn.QueryRow(t.Context(), "SELECT count(*) FROM "+from).Scan(&n))
	return n
}

// abandon runs a statement, and gives up on it once the server waits for the given event.
func abandon(t *testing.T, db *database.DB, url, statement, event string) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	result := make(chan error, 1)
	go func() { result <- storetest.ErrorOf(db.ExecContext(ctx, statement)) }()

	testwait.Eventually(t, "the statement to wait", func() bool { return countDirectly(t, url, waitingFor(event)) > 0 })
	cancel()
	if err := <-result; !errors.Is(err, context.Canceled) {
		t.Fatalf("the abandoned statement returned %v", err)
	}
}

func waitingFor(event string) string {
	return "pg_stat_activity WHERE datname = current_database() AND wait_event = '" + event + "'"
}

func TestUnreplicatedRowIsNeverRead(t *testing.T) {
	t.Parallel()
	ctx := storetest.Context(t)
	primary, standby := postgres.StartPair(t)
	writer := openPool(t, primary.URL(), "writer")
	reader := openPool(t, primary.URL(), "reader")
	read := func() (rows int, err error) {
		err = reader.QueryRowContext(ctx, "SELECT count(*) FROM items").Scan(&rows)
		return rows, err
	}
	wantHidden := func(when string) {
		t.Helper()
		if rows, err := read(); rows != 0 || err != nil {
			t.Fatalf("%s: read %d rows, %v", when, rows, err)
		}
	}
	storetest.Must(t, storetest.ErrorOf(writer.ExecContext(ctx, "CREATE TABLE items (id int)")))
	wantHidden("at first")

	standby.Stop()
	abandon(t, writer, primary.URL(), "INSERT INTO items VALUES (1)", "SyncRep")
	storetest.Must(t, writer.Close()) // waits until pgx has finished with the connection
	wantHidden("after a timeout")

	if ended, err := reader.EndTransactions(ctx, ownership.Process{Incarnation: "writer"}); ended != 0 || err != nil {
		t.Fatalf("a takeover terminated %d committing backends, %v", ended, err)
	}
	wantHidden("after a takeover")

	storetest.Must(t, primary.Restart(ctx))
	if countDirectly(t, primary.URL(), "items") != 1 {
		t.Fatal("the restart didn't expose the row to other clients")
	}
	testwait.Eventually(t, "an error that names the cause", func() bool {
		rows, err := read()
		if err == nil {
			t.Fatalf("after a restart: read %d rows", rows)
		}
		return strings.Contains(err.Error(), "no synchronous standby")
	})
	testwait.Eventually(t, "the rejected connection to end", func() bool { return countDirectly(t, primary.URL(), waitingFor("SyncRep")) == 0 })

	storetest.Must(t, standby.Run(ctx))
	testwait.Eventually(t, "the replicated row", func() bool {
		rows, _ := read()
		return rows == 1
	})
}

func TestServerAbortsAnAbandonedStatement(t *testing.T) {
	t.Parallel()
	url := storetest.EmptyPostgres(t)
	if countDirectly(t, url, "pg_settings WHERE name = 'client_connection_check_interval'") == 0 {
		t.Skip("needs Postgres 14")
	}

	abandon(t, openPool(t, url, "sleeper"), url, "SELECT pg_sleep(3600)", "PgSleep")
	testwait.Eventually(t, "the statement to end", func() bool { return countDirectly(t, url, waitingFor("PgSleep")) == 0 })
}
