package store_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"session-manager/node/account"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// A new node gives up a migration while a backup reads the table, and succeeds later. If it kept waiting for its lock, the
// queries of the running nodes would queue up behind it.
func TestBlockedMigrationTimesOut(t *testing.T) {
	t.Parallel()
	schema12 := func(t *testing.T, url string) { storetest.LoadRelease(t, url, "700ff08") }
	schema20 := func(t *testing.T, url string) { storetest.LoadSchema20(t, url) }
	for table, load := range map[string]func(*testing.T, string){
		"settings": schema12, "webhooks": schema20, "birth": schema20, "clientes": schema20, "events": schema20,
	} {
		t.Run(table, func(t *testing.T) {
			url := storetest.EmptyPostgres(t)
			load(t, url)
			ctx := storetest.Context(t)
			backup, err := pgx.Connect(ctx, url)
			if err != nil {
				t.Fatal(err)
			}
			defer backup.Close(context.WithoutCancel(ctx))
			if _, err := backup.Exec(ctx, "BEGIN; LOCK TABLE "+table+" IN ACCESS SHARE MODE"); err != nil {
				t.Fatal(err)
			}
			cfg := store.Config{URL: url, Process: storetest.Process(url, "n2"), Log: storetest.DiscardLogger}
			if _, err := store.Open(ctx, cfg); !errors.Is(err, account.ErrStoreUnavailable) || !strings.Contains(err.Error(), "55P03") {
				t.Errorf("got %v, want ErrStoreUnavailable with a lock timeout (SQLSTATE 55P03)", err)
			}
			if _, err := backup.Exec(ctx, "COMMIT"); err != nil {
				t.Fatal(err)
			}
			storetest.Open(t, url, "n2")
		})
	}
}
