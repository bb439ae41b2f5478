package app

import (
	"errors"
	"log/slog"
	"testing"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

// pg_restore fails on a database that has tables.
func TestCommandLeavesAnEmptyPostgresDatabaseEmpty(t *testing.T) {
	ctx := t.Context()
	node := store.Config{URL: databases.URL(t), Process: seal.CommandProcess, Log: slog.New(slog.DiscardHandler)}
	command := node
	command.MustBeUsed = true
	expect := func(want error) {
		t.Helper()
		st, err := store.Open(ctx, command)
		if err == nil {
			err = st.Close()
		}
		if !errors.Is(err, want) {
			t.Fatalf("got %v, want %v", err, want)
		}
	}
	expect(database.ErrNeverUsed)

	db, err := database.Open(ctx, database.Config{URL: node.URL, Process: node.Process})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	var tables int
	err = db.QueryRowContext(ctx, "SELECT count(*) FROM pg_tables WHERE schemaname = current_schema()").Scan(&tables)
	if err != nil || tables > 0 {
		t.Fatalf("got %d tables, %v; want none", tables, err)
	}

	st, err := store.Open(ctx, node)
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	expect(database.ErrNeverUsed)
	if err := st.Identity.PutIdentity(ctx, ownership.Identity{UUID: "u", Generation: 1}); err != nil {
		t.Fatal(err)
	}
	expect(nil)
}
