package migrations

import (
	"bytes"
	"context"
	"database/sql"
	"embed"
	"io/fs"
	"path"
	"testing/fstest"

	"github.com/pressly/goose/v3"
)

//go:embed shared postgres sqlite
var embedded embed.FS

// filesFor returns the migrations for "postgres" or "sqlite" as one directory.
func filesFor(kind string) (fs.FS, error) {
	files := make(fstest.MapFS)
	for _, dir := range []string{"shared", kind} {
		entries, err := embedded.ReadDir(dir)
		if err != nil {
			return nil, err
		}

		for _, entry := range entries {
			text, err := embedded.ReadFile(path.Join(dir, entry.Name()))
			if err != nil {
				return nil, err
			}
			if kind == "sqlite" {
				text = bytes.ReplaceAll(text, []byte("BYTEA"), []byte("BLOB"))
			}
			files[entry.Name()] = &fstest.MapFile{Data: text}
		}
	}
	return files, nil
}

// NewProvider returns the runner of the SQL files for a database of the kind "postgres" or "sqlite". Tests use it to create old schemas.
func NewProvider(db *sql.DB, kind string) (*goose.Provider, error) {
	files, err := filesFor(kind)
	if err != nil {
		return nil, err
	}
	if kind == "sqlite" {
		return goose.NewProvider(goose.DialectSQLite3, db, files)
	}
	return goose.NewProvider(goose.DialectPostgres, db, files, goose.WithSessionLocker(lockTimeout{}))
}

// lockTimeout makes a migration give up after waiting a second for a table, and the node tries again later. A backup
// may hold a table for hours, and the queries of all running nodes would queue up behind a waiting ALTER TABLE.
//
// It implements goose's SessionLocker only because those hooks run on the migrations' connection. It takes no lock.
type lockTimeout struct{}

func (lockTimeout) SessionLock(ctx context.Context, conn *sql.Conn) error {
	_, err := conn.ExecContext(ctx, "SET lock_timeout = '1s'")
	return err
}

func (lockTimeout) SessionUnlock(ctx context.Context, conn *sql.Conn) error {
	_, err := conn.ExecContext(ctx, "RESET lock_timeout")
	return err
}
