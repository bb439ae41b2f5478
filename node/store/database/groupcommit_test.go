package database

import (
	"context"
	"log/slog"
	"slices"
	"testing"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
)

// A job that fails halfway is rolled back, and one more transaction commits the others.
func TestJobIsAtomic(t *testing.T) {
	for name, fail := range map[string]func(ctx context.Context, db *Client) error{
		"fenced":   func(context.Context, *Client) error { return ownership.ErrFenced },
		"released": func(context.Context, *Client) error { return ownership.ErrReleased },
		"refused": func(ctx context.Context, db *Client) error {
			_, err := db.Exec(ctx, "INSERT INTO timers (cliente, chat) VALUES (5, NULL)")
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			db := openClient(t)
			if _, err := db.Exec(t.Context(), "CREATE TABLE timers (cliente BIGINT NOT NULL, chat TEXT NOT NULL)"); err != nil {
				t.Fatal(err)
			}
			const put = "INSERT INTO timers (cliente, chat) VALUES ($1, $2)"
			runs := 0
			var jobs []*Job
			for c := 4; c <= 6; c++ {
				jobs = append(jobs, &Job{OnDone: func() {}, result: make(chan error, 1), Run: func(ctx context.Context) error {
					runs++
					if _, err := db.Exec(ctx, put, c, "first"); err != nil {
						return err
					}
					if c == 5 {
						if err := fail(ctx, db); err != nil {
							return err
						}
					}
					_, err := db.Exec(ctx, put, c, "second")
					return err
				}})
			}
			db.group.commit(jobs)
			for i, j := range jobs {
				if err := <-j.result; (err != nil) != (i == 1) {
					t.Errorf("job %d: %v", i, err)
				}
			}
			rows, err := db.Query(t.Context(), "SELECT cliente FROM timers ORDER BY cliente")
			stored, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[int], err).AsList()
			if err != nil || !slices.Equal(stored, []int{4, 4, 6, 6}) || runs != 2+3 {
				t.Errorf("stored rows for %v in %d runs, err %v; want [4 4 6 6] in 5 runs", stored, runs, err)
			}
		})
	}
}

// openClient returns a client of an empty SQLite database, with group commit enabled.
func openClient(t *testing.T) *Client {
	t.Helper()
	pool, err := Open(t.Context(), Config{URL: "sqlite:" + t.TempDir() + "/store.db"})
	if err != nil {
		t.Fatal(err)
	}
	db, err := NewClient(pool, ownership.Process{}, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	db.EnableGroupCommit()
	t.Cleanup(func() { _ = db.Close() })
	return db
}
