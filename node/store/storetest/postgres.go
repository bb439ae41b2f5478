package storetest

import (
	"fmt"
	"sync/atomic"
	"testing"

	"session-manager/bench/testkit/postgres"
)

// NewPostgres returns the URL of a new Postgres database with the current schema and no rows.
func NewPostgres(t *testing.T) string {
	t.Helper()
	return databases.Prepared(t, func(url string) { migrateURL(t, url) })
}

// EmptyPostgres returns the URL of a new Postgres database that has no tables.
func EmptyPostgres(t *testing.T) string {
	t.Helper()
	return databases.URL(t)
}

var roleCount atomic.Int64

// NewRoleName returns an unused name for a Postgres role. Roles belong to the server, which all tests share.
func NewRoleName() string { return fmt.Sprint("role_", roleCount.Add(1)) }

// StartPrivateServer starts a Postgres server that a test may break, with a database named "own".
func StartPrivateServer(t *testing.T) (server *postgres.Server, url string) {
	t.Helper()
	postgres.Require(t)

	server, err := postgres.Start(Context(t), postgres.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(server.Close)
	if url, err = server.NewDatabase(Context(t), "own"); err != nil {
		t.Fatal(err)
	}
	return server, url
}
