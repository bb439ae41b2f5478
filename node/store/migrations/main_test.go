package migrations_test

import (
	"database/sql"
	"strings"
	"testing"

	"session-manager/node/store"
	"session-manager/node/store/migrations"
	"session-manager/node/store/storetest"
)

func TestMain(m *testing.M) { storetest.Main(m) }

// loadSchema42 fills an empty database with the tables of release 0.5 and runs statements on it.
func loadSchema42(t *testing.T, url, statements string) *sql.DB {
	t.Helper()
	db := storetest.LoadSchema20(t, url)
	kind, _, _ := strings.Cut(url, ":")
	provider, err := migrations.NewProvider(db, kind)
	storetest.Must(t, err)

	storetest.Must(t, storetest.ErrorOf(provider.UpTo(t.Context(), 42)))
	storetest.Must(t, storetest.ErrorOf(db.Exec(statements)))
	return db
}

// open opens and closes a store as a command does.
func open(t *testing.T, cfg store.Config) error {
	cfg.Log = storetest.DiscardLogger
	s, err := store.Open(storetest.Context(t), cfg)
	if err != nil {
		return err
	}
	return s.Close()
}

// wantUsableByRelease05 checks that the upgrade has not begun.
func wantUsableByRelease05(t *testing.T, db *sql.DB) {
	t.Helper()
	var schema int
	err := db.QueryRow("SELECT (SELECT max(version_id) FROM goose_db_version) FROM birth WHERE born AND generation = 1").Scan(&schema)
	if err != nil || schema != 42 {
		t.Fatalf("got schema %d, %v; want an unchanged database", schema, err)
	}
}
