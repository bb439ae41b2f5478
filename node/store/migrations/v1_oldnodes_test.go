package migrations_test

import (
	"context"
	"database/sql"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"session-manager/node/store"
	"session-manager/node/store/migrations"
	"session-manager/node/store/storetest"
)

// sign makes an old node appear to be alive, until end is called.
type sign func(t *testing.T, db *sql.DB, cfg *store.Config) (end func())

func memberKey(_ *testing.T, _ *sql.DB, cfg *store.Config) func() {
	members := []migrations.Member{{Name: "old"}, {Name: "new", Version: migrations.Version}}
	cfg.Members = func(context.Context) ([]migrations.Member, error) { return members, nil }
	return func() { members = members[1:] }
}

func heartbeat(t *testing.T, db *sql.DB, _ *store.Config) func() {
	_, err := db.Exec("INSERT INTO notes (incarnation, node, noted_at, stopped_generation, stopped_revision) VALUES ('i', 'old', $1, 0, 0)",
		time.Now().Add(time.Hour).UnixMicro())
	storetest.Must(t, err)
	return func() { storetest.Must(t, storetest.ErrorOf(db.Exec("UPDATE notes SET noted_at = 1"))) }
}

func connection(t *testing.T, _ *sql.DB, cfg *store.Config) func() {
	conn, err := pgx.Connect(t.Context(), cfg.URL+"&application_name=sm%20i%20old")
	storetest.Must(t, err)
	t.Cleanup(func() { _ = conn.Close(context.Background()) })
	return func() { storetest.Must(t, storetest.ErrorOf(conn.Exec(t.Context(), "SET application_name = 'psql'"))) }
}

func lockOn(name string) sign {
	return func(t *testing.T, _ *sql.DB, cfg *store.Config) func() {
		file, err := os.Create(filepath.Join(filepath.Dir(strings.TrimPrefix(cfg.URL, "sqlite:")), name))
		storetest.Must(t, err)
		t.Cleanup(func() { _ = file.Close() })

		storetest.Must(t, syscall.Flock(int(file.Fd()), syscall.LOCK_SH))
		return func() { storetest.Must(t, syscall.Flock(int(file.Fd()), syscall.LOCK_UN)) }
	}
}

func TestEachSignOfAnOldNodePreventsTheUpgrade(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		db := loadSchema42(t, url, "DELETE FROM notes")
		signs := map[string]sign{"etcd: old)": memberKey, "heartbeats: old)": heartbeat}
		if strings.HasPrefix(url, "sqlite:") {
			signs["/store.db.users)"] = lockOn("store.db.users")
			signs["/lock)"] = lockOn("lock")
		} else {
			signs["Postgres: old)"] = connection
		}

		cfg := store.Config{URL: url}
		for want, show := range signs {
			end := show(t, db, &cfg)
			if err := open(t, cfg); !errors.Is(err, migrations.ErrOldNodes) || !strings.Contains(err.Error(), want) {
				t.Fatalf("got %v, want ErrOldNodes with %q", err, want)
			}
			wantUsableByRelease05(t, db)
			end()
		}

		// Another process of this release neither migrates by looking, nor counts as old.
		other, err := store.Inspect(t.Context(), store.Config{URL: url, Process: storetest.Process(url, "new")})
		storetest.Must(t, err)
		defer other.Close()
		wantUsableByRelease05(t, db)
		storetest.Must(t, open(t, cfg))
	})
}
