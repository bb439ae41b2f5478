package store

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"session-manager/node/account"
)

// A new node gives up a migration while a backup reads the table, and succeeds later. If it kept waiting for its lock, the
// queries of the running nodes would queue up behind it.
func TestBlockedMigrationTimesOut(t *testing.T) {
	t.Parallel()
	schema12 := func(t *testing.T, url string) { loadRelease(t, url, "700ff08") }
	schema20 := func(t *testing.T, url string) { loadSchema20(t, url) }
	for table, load := range map[string]func(*testing.T, string){
		"settings": schema12, "webhooks": schema20, "birth": schema20, "clientes": schema20, "events": schema20,
	} {
		t.Run(table, func(t *testing.T) {
			url := databases.URL(t)
			load(t, url)
			ctx := testContext(t)
			backup, err := pgx.Connect(ctx, url)
			if err != nil {
				t.Fatal(err)
			}
			defer backup.Close(context.WithoutCancel(ctx))
			if _, err := backup.Exec(ctx, "BEGIN; LOCK TABLE "+table+" IN ACCESS SHARE MODE"); err != nil {
				t.Fatal(err)
			}
			cfg := Config{URL: url, Process: testProcess(url, "n2"), Log: discardLogger}
			if _, err := Open(ctx, cfg); !errors.Is(err, account.ErrStoreUnavailable) || !strings.Contains(err.Error(), "55P03") {
				t.Errorf("got %v, want ErrStoreUnavailable with a lock timeout (SQLSTATE 55P03)", err)
			}
			if _, err := backup.Exec(ctx, "COMMIT"); err != nil {
				t.Fatal(err)
			}
			openStore(t, url, "n2")
		})
	}
}
